/** Keeps log entries, calls and metadata commands away from processes whose version lacks them. */
@NullMarked
package io.lynse.coordinator.format;

import org.jspecify.annotations.NullMarked;
