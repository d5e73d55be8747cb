package io.lynse.streams.remote;

import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.SegmentInput;
import io.lynse.streams.segment.SegmentObject;

import java.io.IOException;

/** A remote segment whose bytes a function supplies. */
record ForwardingInput(String name, SegmentObject object, RangeSource source)
        implements SegmentInput {
    /** Fills the start of an array with a range of the segment. */
    interface RangeSource {
        void read(ByteRange range, byte[] into) throws IOException;
    }

    @Override
    public long length() {
        return object.description().bytes();
    }

    @Override
    public void read(long position, byte[] into, int length) throws IOException {
        source.read(new ByteRange(position, length), into);
    }

    @Override
    public void close() {}
}
