/** Schedules, verifies, retries and stops the work on all derived indexes of segments. */
@NullMarked
package io.lynse.engine.derived.lifecycle;

import org.jspecify.annotations.NullMarked;
