/** Tests recovery from killed processes, failed disks and corrupt replicas. */
@NullMarked
package io.lynse.tests.processes.recovery;

import org.jspecify.annotations.NullMarked;
