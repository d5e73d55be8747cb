package io.lynse.streams.segment;

/** A segment, or a contiguous part of one, on the heap. */
public final class HeapSegmentInput implements SegmentInput {
    private final String location;
    private final long segmentBytes;
    private final long offset;
    private final byte[] bytes;

    public HeapSegmentInput(String location, long segmentBytes, long offset, byte[] bytes) {
        this.location = location;
        this.segmentBytes = segmentBytes;
        this.offset = offset;
        this.bytes = bytes;
    }

    @Override
    public String name() {
        return location;
    }

    @Override
    public long length() {
        return segmentBytes;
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
