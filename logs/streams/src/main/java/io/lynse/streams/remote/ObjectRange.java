package io.lynse.streams.remote;

import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentInput;

/** A part of a remote segment on the heap. */
final class ObjectRange implements SegmentInput {
    private final String location;
    private final long objectBytes;
    private final long offset;
    private final byte[] bytes;

    ObjectRange(String location, long objectBytes, long offset, byte[] bytes) {
        this.location = location;
        this.objectBytes = objectBytes;
        this.offset = offset;
        this.bytes = bytes;
    }

    @Override
    public String name() {
        return location;
    }

    @Override
    public long length() {
        return objectBytes;
    }

    @Override
    public void read(long position, byte[] into, int length) {
        if (position < offset || position + length > offset + bytes.length)
            throw new CorruptSegmentException(location, "invalid frame offset " + position);
        System.arraycopy(bytes, (int) (position - offset), into, 0, length);
    }

    @Override
    public void close() {}
}
