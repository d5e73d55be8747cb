package io.lynse.streams.remote;

import io.lynse.query.source.Pending;
import io.lynse.error.LynseException;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.ScanWait;
import io.lynse.query.source.SegmentSummary;
import io.lynse.query.source.SummarizedSegment;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.CachedIndex;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * A segment of a remote block, and its files in the cache. Its chunk index is read on demand, and
 * can be evicted. Thread-safe.
 */
public final class RemoteSegment implements SummarizedSegment {
    final SegmentCache cache;
    final LocalIndex localIndex;
    final CachedRanges ranges;
    final SegmentCopy copy;
    private final SegmentObject object;
    private final CachedIndex<SegmentIndex> index = new CachedIndex<>(_ -> {});
    private @Nullable CompletableFuture<SegmentIndex> runningRead;

    /**
     * Sends no request.
     *
     * @param directory holds the segment's local index
     * @param arrivalMillis the arrival time of the block's newest event
     */
    public RemoteSegment(
            SegmentCache cache,
            StreamDirectory directory,
            SegmentObject object,
            long arrivalMillis) {
        this.cache = cache;
        this.object = object;
        localIndex = new LocalIndex(cache, directory, object, arrivalMillis);
        ranges = new CachedRanges(cache, object);
        copy = new SegmentCopy(cache, object);
    }

    /** Returns the names of the local indexes that the remote segments of a commit can have. */
    public static Set<String> indexFileNames(StreamManifest manifest) {
        return manifest.streams().stream()
                .flatMap(stream -> stream.blocks().stream())
                .flatMap(block -> block.objects().stream())
                .map(IndexFile::nameOf)
                .collect(Collectors.toSet());
    }

    public SegmentObject object() {
        return object;
    }

    /**
     * Starts to copy the local index from the file that was uploaded.
     *
     * @param onDone runs when the file is no longer needed
     */
    public void keepIndex(Path file, Runnable onDone) {
        localIndex.keep(file, onDone);
    }

    /** Starts to read the chunk index for one query, unless the index is cached. */
    public Pending<List<EventChunk>> startListing(ScanPattern pattern) {
        Future<SegmentIndex> read = index();
        return () -> chunks(ScanWait.await(read, this::index), pattern);
    }

    /** Returns the segments whose chunk index is missing or corrupt in the store. */
    public static Set<RemoteSegment> findLost(List<RemoteSegment> segments) {
        var lost = new HashSet<RemoteSegment>();
        var probes = new ArrayList<Future<Boolean>>();
        for (int next = 0; next < segments.size(); next++) {
            while (probes.size() < Math.min(segments.size(), next + 16))
                probes.add(segments.get(probes.size()).startProbe());
            RemoteSegment segment = segments.get(next);
            if (ScanWait.await(probes.get(next), segment::startProbe)) lost.add(segment);
        }
        return lost;
    }

    private Future<Boolean> startProbe() {
        return cache.start(this::isLost);
    }

    private boolean isLost() {
        try {
            var _ = fetchIndex();
            return false;
        } catch (LynseException failure) {
            if (isReportedLostBy(failure)) return true;
            throw failure;
        }
    }

    /**
     * Returns whether a read has failed because this segment is missing or corrupt in the store.
     */
    public boolean isReportedLostBy(LynseException failure) {
        return failure.getCause() instanceof LostSegmentException lost && lost.concerns(object);
    }

    /** Returns the full location of the object, for messages. */
    public String location() {
        return cache.downloads.locate(object);
    }

    private List<EventChunk> chunks(SegmentIndex loaded, ScanPattern pattern) {
        return loaded.chunks(new SegmentReader(this, loaded, pattern));
    }

    @Override
    public int chunkCount() {
        return object.description().chunks();
    }

    @Override
    public Future<Optional<SegmentSummary>> summary() {
        return cache.summaries.get(
                object, () -> chunks(ScanWait.await(index()), new ScanPattern()));
    }

    private synchronized CompletableFuture<SegmentIndex> index() {
        SegmentIndex cached = index.get();
        if (cached != null) return CompletableFuture.completedFuture(cached);
        if (runningRead == null || runningRead.isDone()) runningRead = cache.start(this::readIndex);
        return runningRead;
    }

    private SegmentIndex readIndex() {
        SegmentIndex local = localIndex.readSegmentIndex();
        SegmentIndex loaded =
                index.putIfAbsent(
                        local != null ? local : fetchIndex(),
                        CachedIndex.CHUNK_BYTES * chunkCount());
        synchronized (this) {
            runningRead = null; // its result would keep an evicted index on the heap
        }
        return loaded;
    }

    private SegmentIndex fetchIndex() {
        int bytes = SegmentIndex.tailBytes(object.description());
        var tail = new ByteRange(object.description().bytes() - bytes, bytes);
        try {
            return SegmentIndex.read(cache.downloads.read(object, tail), object.description());
        } catch (CorruptSegmentException corruption) {
            throw cache.downloads.corrupt(object, corruption);
        }
    }

    /**
     * Downloads the segment to a file outside the cache, and verifies it.
     *
     * @throws LynseException Unavailable if the store fails
     */
    public void copyTo(Path file) {
        cache.downloads.copy(object, file);
    }

    /**
     * Removes the segment from the cache. A query that started earlier reads from the store, so it
     * leaves no deleted events on the disk. The object stays in the store.
     */
    public void onExpired() {
        index.evict();
        copy.close();
        ranges.close();
        localIndex.close();
    }
}
