/**
 * Simulates how equal nodes form a cluster, move their votes and replicas, and leave it, while an
 * operator makes mistakes. Raft and replication are reduced to their guarantees.
 */
@NullMarked
package io.lynse.tests.simulation.membership;

import org.jspecify.annotations.NullMarked;
