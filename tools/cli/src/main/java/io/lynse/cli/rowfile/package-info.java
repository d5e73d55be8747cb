/** Reads and writes the rows of a collection as JSON Lines and NumPy files. */
@NullMarked
package io.lynse.cli.rowfile;

import org.jspecify.annotations.NullMarked;
