package io.lynse.streams.remote;

import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.SegmentInput;

/** A remote object whose bytes a function supplies. */
record ForwardingInput(RemoteObject object, RangeSource source) implements SegmentInput {
    /** Fills the start of an array with a range of the object. */
    interface RangeSource {
        void read(ByteRange range, byte[] into);
    }

    @Override
    public String name() {
        return object.location();
    }

    @Override
    public long length() {
        return object.bytes;
    }

    @Override
    public void read(long position, byte[] into, int length) {
        source.read(new ByteRange(position, length), into);
    }

    @Override
    public void close() {}
}
