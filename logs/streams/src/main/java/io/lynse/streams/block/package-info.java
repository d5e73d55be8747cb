/** The applied state of the log streams: blocks, their memtables and segments, and views. */
@NullMarked
package io.lynse.streams.block;

import org.jspecify.annotations.NullMarked;
