package io.lynse.streams.remote;

import io.lynse.streams.segment.ByteRange;

import java.nio.ByteBuffer;

/** A range of an object on the heap. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record RangeBuffer(ByteRange range, byte[] bytes) {
    ByteBuffer slice(ByteRange part) {
        return ByteBuffer.wrap(bytes, (int) (part.offset() - range.offset()), part.bytes());
    }

    void copy(ByteRange part, byte[] into) {
        slice(part).get(into, 0, part.bytes());
    }
}
