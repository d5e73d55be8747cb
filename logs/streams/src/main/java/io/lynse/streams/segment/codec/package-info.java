/** The encodings of numbers, byte strings and Bloom filters that segment files use. */
@NullMarked
package io.lynse.streams.segment.codec;

import org.jspecify.annotations.NullMarked;
