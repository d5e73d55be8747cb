/** The limits and counters that all kinds of indexes share. */
@NullMarked
package io.lynse.engine.resources;

import org.jspecify.annotations.NullMarked;
