/** Loads and compiles the code of log queries before a client needs it. */
@NullMarked
package io.lynse.streams.warmup;

import org.jspecify.annotations.NullMarked;
