/** Implements {@code lynse collections} and {@code lynse search}. */
@NullMarked
package io.lynse.cli.vectors;

import org.jspecify.annotations.NullMarked;
