/**
 * Simulates coordinators that create, drop and re-create collections while shard groups are
 * unavailable.
 */
@NullMarked
package io.lynse.tests.simulation.catalog;

import org.jspecify.annotations.NullMarked;
