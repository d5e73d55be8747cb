/**
 * Crash tests. A deterministic workload is interrupted at arbitrary disk operations, and the
 * recovered engine is compared row by row with a model. {@link io.lynse.engine.crash.CrashIT} kills
 * a child process. {@code PowerCutIT} also discards data that was not fsynced.
 */
@NullMarked
package io.lynse.engine.crash;

import org.jspecify.annotations.NullMarked;
