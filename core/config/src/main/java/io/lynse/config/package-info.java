/** The settings of all services. */
@NullMarked
package io.lynse.config;

import org.jspecify.annotations.NullMarked;
