/** Reads rows from CSV files as spreadsheets save them, and writes CSV that loses no value. */
@NullMarked
package io.lynse.cli.csv;

import org.jspecify.annotations.NullMarked;
