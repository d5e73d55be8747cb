/**
 * Benchmarks of replication cost and recovery time. They run real processes with default settings
 * and compare the results with their targets.
 */
@NullMarked
package io.lynse.tests.costs;

import org.jspecify.annotations.NullMarked;
