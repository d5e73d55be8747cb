/** Extracts the time and the fields of a log line. All input is valid UTF-8. */
@NullMarked
package io.lynse.events.extract;

import org.jspecify.annotations.NullMarked;
