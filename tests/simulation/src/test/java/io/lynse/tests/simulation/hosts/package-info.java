/**
 * Simulates a cluster of equal nodes: hosts that run members of several shard groups, and the
 * placement of those members.
 */
@NullMarked
package io.lynse.tests.simulation.hosts;

import org.jspecify.annotations.NullMarked;
