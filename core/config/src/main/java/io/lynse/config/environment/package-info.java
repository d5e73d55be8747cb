/** Mistakes in environment variables. */
@NullMarked
package io.lynse.config.environment;

import org.jspecify.annotations.NullMarked;
