package io.lynse.streams.remote;

import io.lynse.events.model.LogEvent;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.Pending;
import io.lynse.query.source.SegmentKey;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.ChunkLayout;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentInput;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Maps one request's reads of a remote segment to ranges of its object. Thread-safe. */
final class SegmentReader implements SegmentIndex.ChunkSource {
    // A smaller chunk costs less than the additional requests for its parts.
    private static final int SPLIT_CHUNK_BYTES_MIN = 32 << 10;

    /** Ends a test of the index. It is frequent, and therefore has no stack trace. */
    private static final class NotIndexedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        NotIndexedException() {
            super(null, null, false, false);
        }
    }

    private final RemoteSegment segment;
    private final RemoteObject object;
    private final SegmentIndex index;
    private volatile boolean readsColumns;
    private final Set<Integer> missedChunks = ConcurrentHashMap.newKeySet();

    SegmentReader(RemoteSegment segment, SegmentIndex index) {
        this.segment = segment;
        this.index = index;
        object = segment.remote;
    }

    @Override
    public Pending<Boolean> prefetch(List<EventChunk> chunks, Part part) {
        readsColumns = part instanceof Part.Columns;
        IntStream numbers = chunks.stream().mapToInt(SegmentIndex::numberOf);
        return switch (part) {
            case Part.Tail _ -> segment.verifyTail();
            case Part.LabelTable _ ->
                    object.prefetch(
                            index.labels().bytes() == 0 ? List.of() : List.of(index.labels()),
                            segment.indexKind());
            case Part.Directories(Part next) ->
                    prefetchDirectories(
                            numbers.filter(chunk -> isWorthSplitting(chunk, next))
                                    .boxed()
                                    .toList());
            case Part.Filters _ ->
                    prefetchFilters(numbers.filter(chunk -> isWorthSplitting(chunk, part)));
            case Part.Columns(Set<String> fields) ->
                    object.prefetch(
                            numbers.boxed()
                                    .flatMap(chunk -> columns(chunk, fields).stream())
                                    .toList(),
                            RangeKind.DATA);
            case Part.Whole _ ->
                    object.prefetch(numbers.mapToObj(index::range).toList(), RangeKind.DATA);
        };
    }

    private boolean isWorthSplitting(int chunk, Part part) {
        boolean needsRoom = part instanceof Part.Filters(boolean onlyIfKept) && onlyIfKept;
        return index.range(chunk).bytes() >= SPLIT_CHUNK_BYTES_MIN
                && (!needsRoom || segment.hasRoomForFilters());
    }

    /** Decodes the directories to the heap, because the disk cache may have no room for them. */
    private Pending<Boolean> prefetchDirectories(List<Integer> chunks) {
        return object.prefetch(chunks.stream().map(index::directory).toList(), segment.indexKind())
                .map(fetched -> {
                    if (fetched) for (int chunk : chunks) index.layout(chunk, openIndex());
                    return fetched;
                });
    }

    private Pending<Boolean> prefetchFilters(IntStream chunks) {
        var ranges = new ArrayList<ByteRange>();
        chunks.forEach(chunk -> {
            ChunkLayout layout = findLayout(chunk);
            if (layout != null) ranges.addAll(layout.indexedRanges());
        });
        return object.prefetch(ranges, segment.indexKind())
                .map(fetched -> {
                    if (fetched) object.cache.filterFetches.increment();
                    return fetched;
                });
    }

    private List<ByteRange> columns(int chunk, Set<String> fields) {
        ChunkLayout layout = findLayout(chunk);
        List<ByteRange> whole = List.of(index.range(chunk));
        if (layout == null) return whole;
        List<ByteRange> ranges = layout.rangesOf(fields);
        // Whole chunks coalesce into fewer requests, and serve every later query.
        return 2 * ranges.stream().mapToLong(ByteRange::bytes).sum() > index.range(chunk).bytes()
                ? whole
                : ranges;
    }

    /** Returns null if the directory is not cached. Does not wait for the store. */
    private @Nullable ChunkLayout findLayout(int chunk) {
        try {
            return index.layout(
                    chunk,
                    new ForwardingInput(
                            object,
                            (frame, into) -> {
                                if (!object.cached.read(frame, into))
                                    throw new NotIndexedException();
                            }));
        } catch (NotIndexedException | CorruptSegmentException unusable) {
            return null;
        }
    }

    @Override
    public int storedBytes(EventChunk chunk) {
        return index.range(SegmentIndex.numberOf(chunk)).bytes();
    }

    @Override
    public boolean testIndex(EventChunk chunk, Predicate<EventChunk> test) {
        int number = SegmentIndex.numberOf(chunk);
        loadEscapes(number);
        var reader =
                new ObjectReader(
                        object,
                        RangeKind.INDEX,
                        List.of(),
                        () -> {
                            throw new NotIndexedException();
                        });
        var input =
                new ForwardingInput(
                        object,
                        (frame, into) -> {
                            // A cached column is not searched here, because the task would search
                            // it again.
                            if (frame.bytes() > ChunkLayout.INDEXED_VALUES_BYTES_MAX
                                    && !frame.equals(index.directory(number)))
                                throw new NotIndexedException();
                            reader.readFrame(frame, into);
                        });
        try {
            return test.test(index.chunk(number, input));
        } catch (NotIndexedException undecided) {
            return false;
        }
    }

    private void loadEscapes(int chunk) {
        if (index.escapes(chunk).toBits() == 0)
            KnownEscapes.load(object, chunk, index.escapes(chunk));
    }

    @Override
    public boolean hasMissedReadAhead(EventChunk chunk) {
        return missedChunks.contains(SegmentIndex.numberOf(chunk));
    }

    @Override
    public SegmentInput open(int chunk) {
        loadEscapes(chunk);
        // The times alone do not suggest that the reader needs the rest of the chunk.
        ChunkLayout layout = readsColumns ? findLayout(chunk) : null;
        var units = new ArrayList<ByteRange>();
        if (layout != null) units.addAll(layout.rangesOf(Set.of(LogEvent.TIME)));
        units.add(index.range(chunk));
        var reader = new ObjectReader(object, RangeKind.DATA, units, () -> missedChunks.add(chunk));
        return new ForwardingInput(object, reader::readFrame);
    }

    @Override
    public SegmentInput openIndex() {
        return new ForwardingInput(
                object,
                new ObjectReader(object, segment.indexKind(), List.of(), () -> {})::readFrame);
    }

    @Override
    public void onEscapesFound(int chunk) {
        if (object.cached.isIndexed(index.directory(chunk)))
            KnownEscapes.save(object, chunk, index.escapes(chunk));
    }

    @Override
    public SegmentKey key() {
        return segment.key;
    }

    @Override
    public RuntimeException onCorruption(CorruptSegmentException corruption) {
        return object.lost(corruption);
    }
}
