/** Simulates the resharding of a collection under writes, faults, backups and restores. */
@NullMarked
package io.lynse.tests.simulation.reshard;

import org.jspecify.annotations.NullMarked;
