/** Runs a cluster on the local machine, with one process per node, and guarantees cleanup. */
@NullMarked
package io.lynse.cli.cluster;

import org.jspecify.annotations.NullMarked;
