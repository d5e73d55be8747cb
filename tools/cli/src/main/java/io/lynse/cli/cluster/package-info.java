/**
 * Runs a cluster on the local machine, with one process per node, and stops the processes on exit.
 */
@NullMarked
package io.lynse.cli.cluster;

import org.jspecify.annotations.NullMarked;
