/** The format of the object that summarizes a remote block, and its id index. */
@NullMarked
package io.lynse.streams.summary;

import org.jspecify.annotations.NullMarked;
