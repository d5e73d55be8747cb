/**
 * Groups log lines by template. {@link io.lynse.query.pattern.LineMask} hides the variable parts of
 * one line, and {@link io.lynse.query.pattern.PatternMiner} merges similar masks.
 */
@NullMarked
package io.lynse.query.pattern;

import org.jspecify.annotations.NullMarked;
