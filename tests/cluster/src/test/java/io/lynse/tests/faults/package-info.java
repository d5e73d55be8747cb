/**
 * Fault injection tests. They check the guarantees of a cluster of real processes while nodes,
 * networks, disks and clocks fail.
 */
@NullMarked
package io.lynse.tests.faults;

import org.jspecify.annotations.NullMarked;
