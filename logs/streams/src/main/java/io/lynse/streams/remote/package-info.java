/** Segments in the object store: their downloads, and the disk cache through which queries read. */
@NullMarked
package io.lynse.streams.remote;

import org.jspecify.annotations.NullMarked;
