/** Periodic background work that survives an exception and reports it. */
@NullMarked
package io.lynse.task;

import org.jspecify.annotations.NullMarked;
