/** Implements {@code lynse query} and {@code lynse tail}, and their output formats. */
@NullMarked
package io.lynse.cli.query;

import org.jspecify.annotations.NullMarked;
