package io.lynse.streams.remote;

import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentInput;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;
import java.util.function.Supplier;

/** A remote chunk whose frames are fetched one by one, with ranged reads. Not thread-safe. */
final class RangedChunk implements SegmentIndex.ChunkBytes, SegmentInput {
    /** After this many frames, one read of the whole chunk is cheaper than further round trips. */
    private static final int FRAMES_MAX = 8;

    /** Fetches a range of the segment. Blocks. */
    interface RangeReader {
        ObjectRange read(long offset, int bytes);
    }

    private final String name;
    private final long segmentBytes;
    private final RangeReader ranges;
    private final Supplier<ObjectRange> readWhole;
    private final Function<CorruptSegmentException, RuntimeException> onCorruption;
    private int frames;
    private @Nullable ObjectRange whole;

    RangedChunk(
            String name,
            long segmentBytes,
            RangeReader ranges,
            Supplier<ObjectRange> readWhole,
            Function<CorruptSegmentException, RuntimeException> onCorruption) {
        this.name = name;
        this.segmentBytes = segmentBytes;
        this.ranges = ranges;
        this.readWhole = readWhole;
        this.onCorruption = onCorruption;
    }

    @Override
    public void read(long position, byte[] into, int length) {
        if (whole == null && ++frames > FRAMES_MAX) whole = readWhole.get();
        (whole != null ? whole : ranges.read(position, length)).read(position, into, length);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long length() {
        return segmentBytes;
    }

    @Override
    public SegmentInput input() {
        return this;
    }

    @Override
    public RuntimeException onCorruption(CorruptSegmentException corruption) {
        return onCorruption.apply(corruption);
    }

    @Override
    public void release() {}

    @Override
    public void close() {}
}
