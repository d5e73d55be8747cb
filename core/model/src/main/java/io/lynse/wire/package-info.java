/**
 * Conversions between generated protobuf messages and model records. This is the only code that
 * uses both.
 */
@NullMarked
package io.lynse.wire;

import org.jspecify.annotations.NullMarked;
