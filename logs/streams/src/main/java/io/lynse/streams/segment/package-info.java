/** The segment file: an immutable, columnar file with the events of one stream. */
@NullMarked
package io.lynse.streams.segment;

import org.jspecify.annotations.NullMarked;
