/** Reads configuration files. */
@NullMarked
package io.lynse.config.file;

import org.jspecify.annotations.NullMarked;
