/** The encodings of numbers, byte strings and Bloom filters that segment files use. */
@NullMarked
package io.lynse.streams.codec;

import org.jspecify.annotations.NullMarked;
