/** Reads a dataset: half-float vectors, their metadata, queries and ground truth. */
@NullMarked
package io.lynse.cli.dataset;

import org.jspecify.annotations.NullMarked;
