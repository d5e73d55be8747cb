/**
 * Deterministic simulation of whole clusters, on one thread and in virtual time. It runs the
 * production state machines on a simulated network, disks, metadata and processes, which fail as
 * the seed dictates. The same seed always produces exactly the same run.
 */
@NullMarked
package io.lynse.tests.simulation;

import org.jspecify.annotations.NullMarked;
