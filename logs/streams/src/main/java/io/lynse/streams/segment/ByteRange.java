package io.lynse.streams.segment;

/** Consecutive bytes of a segment. */
public record ByteRange(long offset, int bytes) {
    /** Returns the offset after the last byte. */
    public long end() {
        return offset + bytes;
    }

    public boolean contains(ByteRange other) {
        return offset <= other.offset && other.end() <= end();
    }
}
