package io.lynse.streams.remote;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.StoreRetry;
import io.lynse.query.source.ScanWait;
import io.lynse.query.source.SummarizedSegment;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.ChunkLayout;
import io.lynse.streams.segment.ChunkLayout.ChunkPart;
import io.lynse.streams.segment.ChunkLayout.ColumnName;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.HeapSegmentInput;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentIndex.ChunkBytes;
import io.lynse.streams.segment.SegmentInput;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides how one query reads one remote segment. Thread-safe.
 *
 * <p>A cached copy of the segment serves all reads. Otherwise, a query with a {@link LocalIndex}
 * fetches ranges: a lookup for one chunk at a time, and a scan for all chunks in parallel. If a
 * scan's ranges cost too much, it downloads the segment. Without an index, a lookup rebuilds the
 * index, and any other query downloads the segment.
 */
final class SegmentReader implements SegmentIndex.ChunkLocator {
    final RemoteSegment remote;
    final SegmentIndex index;
    private final SegmentCache cache;
    private final ScanPattern pattern;
    private final AtomicBoolean downloaded = new AtomicBoolean();
    private final BitSet visitedChunks = new BitSet(0);
    private final BitSet readChunks = new BitSet(0);
    private @Nullable CompletableFuture<ChunkLayout> sample;
    private long scanCost;
    private volatile boolean skipsRebuild;
    private volatile boolean abandoned;

    SegmentReader(RemoteSegment remote, SegmentIndex index, ScanPattern pattern) {
        this.remote = remote;
        this.index = index;
        this.pattern = pattern;
        cache = remote.cache;
    }

    @Override
    public ChunkBytes locate(int chunk) {
        return retrying(() -> locateOnce(chunk));
    }

    private ChunkBytes locateOnce(int chunk) {
        ChunkBytes copy = remote.copy.pinIfPresent();
        if (copy != null) return copy;
        IndexFile local = remote.localIndex.open(index);
        return local == null ? download(chunk) : visit(chunk, local);
    }

    @Override
    public ChunkBytes locatePartly(int chunk) {
        return retrying(() -> locatePartlyOnce(chunk));
    }

    private ChunkBytes locatePartlyOnce(int chunk) {
        ChunkBytes copy = remote.copy.pinIfPresent();
        if (copy != null) return copy;
        return new RangedChunk(this, chunk, remote.localIndex.open(index), /* partly= */ true);
    }

    @Override
    public @Nullable ChunkBytes locateFilter(int chunk, Predicate<ChunkLayout> isSelective) {
        return retrying(() -> Optional.ofNullable(locateFilterOnce(chunk, isSelective)))
                .orElse(null);
    }

    private @Nullable ChunkBytes locateFilterOnce(int chunk, Predicate<ChunkLayout> isSelective) {
        ChunkBytes copy = remote.copy.pinIfPresent();
        if (copy != null) return copy;
        IndexFile local = remote.localIndex.open(index);
        if (local == null && !skipsRebuild && remote.localIndex.canRebuild()) {
            if (!isSelective.test(ScanWait.await(sampleLayout(chunk)))) skipsRebuild = true;
            local = rebuildIndex();
        }
        return local == null ? null : visit(chunk, local);
    }

    /**
     * Runs a read with retries. If it still fails, the queued requests of the query are dropped.
     */
    <T> T retrying(Supplier<T> read) {
        try {
            return StoreRetry.read(read);
        } catch (RuntimeException queryEnded) {
            abandoned = true;
            throw queryEnded;
        }
    }

    /** Starts to fetch the layout of the first chunk that any thread of the query probes. */
    private synchronized CompletableFuture<ChunkLayout> sampleLayout(int chunk) {
        if (sample == null || sample.isCompletedExceptionally())
            sample = cache.start(() -> fetchLayout(chunk));
        return sample;
    }

    private ChunkLayout fetchLayout(int chunk) {
        try {
            return index.layout(
                    chunk, cache.downloads.read(remote.object(), index.directory(chunk)));
        } catch (CorruptSegmentException corruption) {
            throw cache.downloads.corrupt(remote.object(), corruption);
        }
    }

    /** Returns null if the index cannot be rebuilt. A query then does not try again. */
    @Nullable IndexFile rebuildIndex() {
        if (skipsRebuild) return null;
        IndexFile rebuilt = remote.localIndex.rebuild(index, remote.ranges);
        if (rebuilt == null) skipsRebuild = true;
        return rebuilt;
    }

    @Override
    public ChunkBytes locateLabels() {
        return retrying(this::locateLabelsOnce);
    }

    private ChunkBytes locateLabelsOnce() {
        ChunkBytes copy = remote.copy.pinIfPresent();
        if (copy != null) return copy;
        ByteRange range = index.labels();
        var table = new byte[range.bytes()];
        boolean isRead =
                readLocalLabels(table)
                        || readCached(range, table)
                        || (fetch(List.of(range)) && readCached(range, table));
        if (!isRead) return readUncached(range);
        var input =
                new HeapSegmentInput(
                        remote.location(),
                        remote.object().description().bytes(),
                        range.offset(),
                        table);
        return new UncachedBytes(input, remote, () -> {});
    }

    private boolean readLocalLabels(byte[] into) {
        IndexFile local = remote.localIndex.open(index);
        if (local == null) return false;
        try {
            local.readLabels(into);
            return true;
        } catch (IOException | CorruptSegmentException failure) {
            remote.localIndex.discard(local, failure);
            return false;
        }
    }

    @Override
    public void onSkipped(int chunk) {
        countVisit(chunk);
    }

    private synchronized void countVisit(int chunk) {
        if (!visitedChunks.get(chunk)) pattern.onChunkVisited();
        visitedChunks.set(chunk);
    }

    private RangedChunk visit(int chunk, IndexFile local) {
        countVisit(chunk);
        return new RangedChunk(this, chunk, local, /* partly= */ false);
    }

    /** Records a read of a column that the index does not have, cached or not. */
    synchronized void onRead(int chunk, ColumnName column) {
        if (!readChunks.get(chunk)) pattern.onChunkRead();
        readChunks.set(chunk);
        pattern.onColumnRead(column);
    }

    /**
     * Starts to fetch ranges of a chunk, or the scanned columns of all chunks.
     *
     * @param needed what a lookup fetches
     * @return false if the caller should {@link #download} instead
     */
    synchronized boolean fetchAhead(int chunk, IndexFile local, List<ByteRange> needed) {
        if (remote.ranges.continuesSequence(chunk)) return false;
        Set<ColumnName> columns = pattern.scannedColumns();
        if (columns.isEmpty()) return fetch(needed);
        List<ByteRange> scanned = new ArrayList<>(needed);
        try {
            for (int each = 0; each < index.chunkCount(); each++) {
                for (ChunkPart part : layout(each, local).parts())
                    if (!part.indexed() && columns.contains(part.column()))
                        scanned.add(part.range());
            }
        } catch (CorruptSegmentException | UncheckedIOException failure) {
            remote.localIndex.discard(local, failure);
            return false;
        }
        scanCost += RangeRequests.cost(remote.ranges.plan(scanned, RangeRequests.REQUEST_BYTES));
        return RangeRequests.beatDownload(scanCost, remote.object().description().bytes())
                && fetch(scanned);
    }

    private ChunkLayout layout(int chunk, IndexFile local) {
        return index.layout(
                chunk, input((range, into) -> local.readDirectory(chunk, into, range.bytes())));
    }

    SegmentInput input(ForwardingInput.RangeSource source) {
        return new ForwardingInput(
                cache.downloads.locate(remote.object()), remote.object(), source);
    }

    /** Starts to fetch ranges into the cache. Returns false if the cache has no room. */
    boolean fetch(List<ByteRange> ranges) {
        return remote.ranges.fetch(ranges, RangeRequests.REQUEST_BYTES, () -> abandoned);
    }

    /** Reads and verifies a frame or a page. Returns false if no intact copy is cached. */
    boolean readCached(ByteRange wanted, byte[] into) {
        if (!remote.ranges.read(wanted, into)) return false;
        if (ChunkLayout.endsWithChecksum(into, 0, wanted.bytes())) return true;
        remote.ranges.clear();
        return false;
    }

    /** Returns the whole segment from the cache, or only the chunk if the segment does not fit. */
    ChunkBytes download(int chunk) {
        ChunkBytes copy =
                remote.copy.pin(
                        downloaded,
                        file -> {
                            remote.ranges.clear();
                            remote.localIndex.onDownloaded(file, index);
                        });
        if (copy != null) return copy;
        cache.bypasses.increment();
        return readUncached(index.range(chunk));
    }

    /** Reads a range to the heap, and charges it to the query until it is released. */
    ChunkBytes readUncached(ByteRange range) {
        Runnable releaseMemory = QueryWork.reserveBuffer(range.bytes());
        try {
            HeapSegmentInput bytes =
                    ScanWait.await(cache.start(() -> cache.downloads.read(remote.object(), range)));
            return new UncachedBytes(bytes, remote, releaseMemory);
        } catch (RuntimeException failure) {
            releaseMemory.run();
            throw failure;
        }
    }

    @Override
    public SummarizedSegment segment() {
        return remote;
    }

    private record UncachedBytes(SegmentInput input, RemoteSegment remote, Runnable releaseMemory)
            implements ChunkBytes {
        @Override
        public RuntimeException onCorruption(CorruptSegmentException corruption) {
            return remote.cache.downloads.corrupt(remote.object(), corruption);
        }

        @Override
        public void release() {
            releaseMemory.run();
        }
    }
}
