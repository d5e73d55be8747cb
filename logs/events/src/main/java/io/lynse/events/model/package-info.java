/** Log events, and the binary batch format in which they are sent and logged. */
@NullMarked
package io.lynse.events.model;

import org.jspecify.annotations.NullMarked;
