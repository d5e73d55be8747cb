package io.lynse.streams.remote;

import io.lynse.error.LynseException;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.Pending;
import io.lynse.query.source.SegmentKey;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.CachedIndex;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.HeapSegmentInput;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentInput;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.streams.summary.SummaryObject;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A segment of a remote block. Its chunk index is read on demand, and can be evicted. Thread-safe.
 */
public final class RemoteSegment {
    private static final int PARALLEL_PROBES = 16;

    /** A segment up to this size is not worth an index file. */
    private static final int SMALL_BYTES_MAX = 128 << 10;

    /** The position of the segment's tail in its block's summary. */
    private record IndexCopy(RemoteObject summary, ByteRange section, long offset) {}

    final RemoteObject remote;
    final SegmentKey key;
    private final SegmentObject object;
    private final CachedIndex<SegmentIndex> index = new CachedIndex<>(_ -> {});
    private volatile @Nullable IndexCopy indexCopy;

    /**
     * Sends no request.
     *
     * @param directory holds the segment's index file
     * @param arrivalMillis the arrival time of the block's newest event
     */
    public RemoteSegment(
            SegmentCache cache,
            StreamDirectory directory,
            SegmentObject object,
            long arrivalMillis) {
        this.object = object;
        remote =
                new RemoteObject(
                        cache,
                        directory,
                        object.key(),
                        object.description().bytes(),
                        arrivalMillis);
        key = new SegmentKey();
    }

    /** Returns the names of the index files that the remote objects of a commit can have. */
    public static Set<String> indexFileNames(StreamManifest manifest) {
        return manifest.streams().stream()
                .flatMap(stream -> stream.blocks().stream())
                .flatMap(block ->
                        Stream.concat(
                                block.objects().stream().map(SegmentObject::key),
                                Stream.ofNullable(block.summary()).map(SummaryObject::key)))
                .map(RemoteObject::cacheFileName)
                .collect(Collectors.toSet());
    }

    /** Returns the position of a remote chunk in its segment. */
    public static int numberOf(EventChunk chunk) {
        return SegmentIndex.numberOf(chunk);
    }

    public SegmentObject object() {
        return object;
    }

    /**
     * Reads the chunk index from the block's summary, so that one request serves all its segments.
     *
     * @param offset the position in the summary of this segment's {@link SegmentIndex#tailBytes}
     */
    public void useIndexCopy(RemoteObject summary, ByteRange section, long offset) {
        indexCopy = new IndexCopy(summary, section, offset);
    }

    RangeKind indexKind() {
        return remote.bytes > SMALL_BYTES_MAX ? RangeKind.INDEX : RangeKind.DATA;
    }

    /** Assumes that the filters have their typical size. */
    boolean hasRoomForFilters() {
        return indexKind() == RangeKind.INDEX && remote.cached.hasRoomForIndex(remote.bytes / 8);
    }

    /**
     * Starts to copy the ranges that lookups need from the uploaded file into the cache.
     *
     * @param onDone runs when the file is no longer needed
     */
    public void keepIndex(Path file, Runnable onDone) {
        if (hasRoomForFilters()) {
            var _ =
                    remote.cache
                            .startIndexing(() -> IndexPreload.run(this, file))
                            .whenComplete((_, _) -> onDone.run());
        } else {
            onDone.run();
        }
    }

    /** Starts to read the chunk index for one request, unless the index is cached. */
    public Pending<List<EventChunk>> startListing() {
        SegmentIndex cached = index.get();
        if (cached != null) return () -> chunks(cached);
        IndexCopy copy = indexCopy;
        return (copy == null || remote.cached.isIndexed(tail()) ? startTail() : startCopy(copy))
                .map(loaded ->
                        chunks(
                                index.putIfAbsent(
                                        loaded, CachedIndex.CHUNK_BYTES * loaded.chunkCount())));
    }

    private List<EventChunk> chunks(SegmentIndex loaded) {
        return loaded.chunks(new SegmentReader(this, loaded));
    }

    ByteRange tail() {
        int bytes = SegmentIndex.tailBytes(object.description());
        return new ByteRange(remote.bytes - bytes, bytes);
    }

    /**
     * Reads the segment's own chunk index, unless a listing does that. Returns whether it was read.
     */
    Pending<Boolean> verifyTail() {
        return indexCopy == null ? () -> false : startTail().map(_ -> true);
    }

    private Pending<SegmentIndex> startTail() {
        return remote.start(
                List.of(tail()), indexKind(), input -> readIndex(input, tail().offset()));
    }

    private Pending<SegmentIndex> startCopy(IndexCopy copy) {
        Pending<SegmentIndex> started =
                copy.summary.start(List.of(copy.section), input -> readIndex(input, copy.offset));
        return Pending.of(
                () -> {
                    try {
                        return started.await();
                    } catch (LynseException failure) {
                        if (!copy.summary.isReportedLostBy(failure)) throw failure;
                    }
                    indexCopy = null;
                    try (Pending<SegmentIndex> original = startTail()) {
                        return original.await();
                    }
                },
                started::close);
    }

    private SegmentIndex readIndex(SegmentInput input, long offset) {
        var tail = new byte[tail().bytes()];
        try {
            input.read(offset, tail, tail.length);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return decodeIndex(input.name(), tail);
    }

    private SegmentIndex decodeIndex(String source, byte[] tail) {
        return SegmentIndex.read(
                new HeapSegmentInput(source, remote.bytes, tail().offset(), tail),
                object.description());
    }

    /** Returns the segments whose chunk index is missing or corrupt in the store. */
    public static Set<RemoteSegment> findLost(List<RemoteSegment> segments) {
        var lost = new HashSet<RemoteSegment>();
        var probes = new ArrayDeque<Pending<Boolean>>();
        Iterator<RemoteSegment> unstarted = segments.iterator();
        for (RemoteSegment segment : segments) {
            while (probes.size() < PARALLEL_PROBES && unstarted.hasNext())
                probes.add(segment.remote.cache.startRead(unstarted.next()::isLost));
            if (probes.remove().await()) lost.add(segment);
        }
        return lost;
    }

    private boolean isLost() {
        try {
            RangeBuffer tail =
                    remote.cache.downloads.read(
                            object.key(), tail(), Requester.current().control());
            var _ = decodeIndex(location(), tail.bytes());
            return false;
        } catch (CorruptSegmentException corruption) {
            return true;
        } catch (LynseException failure) {
            if (isReportedLostBy(failure)) return true;
            throw failure;
        }
    }

    /** See {@link RemoteObject#isReportedLostBy}. */
    public boolean isReportedLostBy(LynseException failure) {
        return remote.isReportedLostBy(failure);
    }

    /** Returns the full location of the object, for messages. */
    public String location() {
        return remote.location();
    }

    /**
     * Downloads the segment to a file outside the cache, and verifies it.
     *
     * @throws LynseException Unavailable if the store fails
     */
    public void copyTo(Path file) {
        remote.cache.downloads.copy(object, file);
    }

    /** See {@link RemoteObject#close}. The object stays in the store. */
    public void onExpired() {
        index.evict();
        remote.close();
    }
}
