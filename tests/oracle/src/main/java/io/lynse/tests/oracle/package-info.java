/**
 * Compares a restored cluster with the acknowledged writes and with the restore's report. The
 * resharding simulation and {@code RestoreOracleRun} share the model and the checker.
 */
@NullMarked
package io.lynse.tests.oracle;

import org.jspecify.annotations.NullMarked;
