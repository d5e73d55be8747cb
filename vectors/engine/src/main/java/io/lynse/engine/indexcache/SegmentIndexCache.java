package io.lynse.engine.indexcache;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.compute.ComputePool;
import io.lynse.engine.derived.lifecycle.DerivedIndexes;
import io.lynse.engine.derived.lifecycle.IndexKind;
import io.lynse.engine.resources.BudgetUsage;
import io.lynse.engine.view.SegmentView;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.UnindexedScans;

import org.apache.lucene.index.IndexReader.CacheHelper;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.util.Accountable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The indexes and copies that requests derive from segments, within one heap budget. Every index is
 * optional: a caller that receives null scans the segment instead. Thread-safe.
 *
 * <p>The field, text and sparse indexes of a large segment are not in this budget. They come from
 * the segment's {@link StoredIndexSource}, and no caller builds them or waits for them.
 *
 * <p>An entry belongs to a Lucene <em>core</em>, which all views of a segment share, and is removed
 * when the core closes. That cannot happen during a build: a caller retains its view, and a
 * background build retains the segment. The collection runs such builds as {@link QueuedBuilds}.
 *
 * <p>Plain LRU eviction thrashes if a repeated query needs more than the budget, because each build
 * evicts the index that the query needs next. An index is therefore evicted only if it has been
 * idle for {@link #IDLE_MIN}. Otherwise the build is refused, and is not retried for the same
 * period. Background builds are speculative: they evict nothing, use at most half of the budget,
 * and their results can be evicted at any time until their first use.
 *
 * <p>The indexes borrow their memory from the pool. When other uses need it, the pool evicts the
 * least recently used indexes, whether they are idle or not.
 */
public final class SegmentIndexCache {

    private static final Logger log = LoggerFactory.getLogger(SegmentIndexCache.class);

    static final Duration IDLE_MIN = Duration.ofMinutes(1);

    /** The size of an entry without its key's parameters. It limits the number of entries. */
    static final long ENTRY_BYTES = 512;

    /** Reading fewer rows is too fast to need an index. */
    private static final int SCAN_ROWS_MIN = 128;

    private static final int QUEUE_MAX = 1_024;
    private static final long DEADLINE_CHECK_MILLIS = 20;

    private record EntryId(Object core, SegmentIndexKey<?> key) {}

    /** One index, or the record of a build without a result. Guarded by the cache's lock. */
    private static final class IndexEntry {
        final EntryId id;
        final long fixedBytes;
        final boolean background;
        final CountDownLatch finished = new CountDownLatch(1);
        @Nullable Accountable index;
        boolean retryable = true;
        long bytes;
        long usedNanos;
        volatile boolean cancelled; // A waiting request reads it without the lock.

        IndexEntry(EntryId id, boolean background) {
            this.id = id;
            this.fixedBytes = ENTRY_BYTES + id.key.parameterBytes();
            this.background = background;
        }

        boolean isBuilding() {
            return finished.getCount() > 0;
        }
    }

    private final MemoryAccount memory;
    private final LongSupplier nanoClock;
    private final Set<EntryId> queued = ConcurrentHashMap.newKeySet();

    private final LongAdder scannedRows = new LongAdder();

    @GuardedBy("this")
    private final Map<Object, Map<SegmentIndexKey<?>, IndexEntry>> byCore = new HashMap<>();

    /** The entries that are not being built, in the order of their eviction. */
    @GuardedBy("this")
    private final SequencedSet<IndexEntry> lru = new LinkedHashSet<>();

    @GuardedBy("this")
    private long refusals;

    /**
     * @param bytesMax the heap limit for all indexes and running builds. With 0, nothing is built.
     */
    public SegmentIndexCache(long bytesMax) {
        this(MemoryUse.FIELD_INDEXES, bytesMax);
    }

    /** Creates a cache that counts toward the given share of the memory plan. */
    public SegmentIndexCache(MemoryUse use, long bytesMax) {
        this(MemoryPool.ofThisProcess(), use, bytesMax, System::nanoTime);
    }

    SegmentIndexCache(MemoryPool pool, MemoryUse use, long bytesMax, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        memory = pool.openEvictable(use, bytesMax, this::evict);
    }

    /** Returns the index if it is ready, and otherwise null. Neither builds nor waits. */
    public <T extends Accountable> @Nullable T find(SegmentView segment, SegmentIndexKey<T> key) {
        if (StoredIndexSource.of(segment, key) instanceof StoredIndexSource stored)
            return stored.find(segment.reader(), key);
        CacheHelper core = segment.reader().getCoreCacheHelper();
        return core == null ? null : use(lookUp(new EntryId(core.getKey(), key)), key);
    }

    /**
     * Adds a result that the caller has computed. It costs no extra build, so it evicts the least
     * recently used entries, whether they are idle or not. The caller must keep the view retained.
     */
    public <T extends Accountable> void put(SegmentView segment, SegmentIndexKey<T> key, T result) {
        CacheHelper core = segment.reader().getCoreCacheHelper();
        if (core == null) return;
        addCore(core);
        var entry = new IndexEntry(new EntryId(core.getKey(), key), false);
        long size = entry.fixedBytes + result.ramBytesUsed();
        synchronized (this) {
            Map<SegmentIndexKey<?>, IndexEntry> entries = byCore.get(core.getKey());
            long capacity = memory.capacity();
            if (entries == null || entries.containsKey(key) || size > capacity) return;
            evict(bytes() + size - capacity);
            if (!memory.tryReserve(size)) return;
            entry.bytes = size;
            entry.index = result;
            entry.usedNanos = nanoClock.getAsLong();
            entry.finished.countDown();
            entries.put(key, entry);
            lru.add(entry);
        }
    }

    /**
     * Returns the index. If it is missing, this builds it on the calling thread, or waits for the
     * thread that is building it. The caller must keep the view retained.
     *
     * @param deadline limits the wait. A build that the {@link ComputePool} stops is repeated in
     *     the background, because requests with a short timeout would otherwise never get an index.
     * @return null if the index does not fit, cannot be built, or is a file that is not ready
     * @throws LynseException DeadlineExceeded, or Unavailable if the thread is interrupted
     */
    public <T extends Accountable> @Nullable T getOrBuild(
            SegmentView segment, SegmentIndexKey<T> key, Deadline deadline) {
        if (StoredIndexSource.of(segment, key) instanceof StoredIndexSource stored)
            return stored.find(segment.reader(), key);
        CacheHelper core = segment.reader().getCoreCacheHelper();
        if (core == null) return null;
        var id = new EntryId(core.getKey(), key);
        while (true) {
            T ready = use(lookUp(id), key);
            if (ready != null) return ready;
            checkDeadline(deadline);
            IndexEntry claimed = claim(core, id, false);
            if (claimed != null) {
                try {
                    build(claimed, segment, () -> false);
                } catch (LynseException stopped) {
                    buildRequired(segment, key);
                    throw stopped;
                }
                return use(claimed, key);
            }
            IndexEntry existing = lookUp(id);
            if (existing == null) return null;
            await(existing, deadline);
            if (existing.cancelled) continue;
            // A background build has less memory, so its refusal is not final.
            if (!existing.background || !isRefused(existing)) return use(existing, key);
        }
    }

    /**
     * Like {@link #getOrBuild}, for a caller that reads the given number of rows if it gets null.
     */
    public <T extends Accountable> @Nullable T getOrScan(
            SegmentView segment, SegmentIndexKey<T> key, int rows, Deadline deadline) {
        T index = getOrBuild(segment, key, deadline);
        if (index == null) recordScan(segment, List.of(key), rows, deadline);
        return index;
    }

    /** Records that a query reads rows of a large segment, because the segment lacks indexes. */
    public void recordScan(
            SegmentView segment, List<SegmentIndexKey<?>> missing, int rows, Deadline deadline) {
        if (missing.isEmpty() || !isScan(segment, rows)) return;
        StoredIndexSource stored = StoredIndexSource.of(segment, missing.getFirst());
        if (stored == null) return;
        reportScan(rows, missing.stream().map(SegmentIndexKey::label).toList(), deadline);
        for (SegmentIndexKey<?> key : missing) stored.recordScan(key, rows);
    }

    /**
     * Records that a query reads rows of a large segment for a condition that no index can answer.
     */
    public void recordUnindexableScan(SegmentView segment, int rows, Deadline deadline) {
        if (!isScan(segment, rows)) return;
        StoredIndexSource stored = StoredIndexSource.of(segment);
        if (stored != null && stored.isLarge(segment.reader()))
            reportScan(rows, List.of(UnindexedScans.UNINDEXABLE), deadline);
    }

    /** A large segment can consist of a few large rows. */
    private static boolean isScan(SegmentView segment, int rows) {
        return rows >= SCAN_ROWS_MIN || rows > segment.size() / 2;
    }

    private void reportScan(int rows, List<String> labels, Deadline deadline) {
        scannedRows.add(rows);
        deadline.control().addUnindexedScans(new UnindexedScans(rows, labels));
    }

    /** Returns the number of rows that queries have read for lack of an index. */
    public long scannedRows() {
        return scannedRows.sum();
    }

    /**
     * Queues a low-priority build unless the index exists. Does not block. The request is dropped
     * if the queue is full or the segment's reader closes first.
     */
    public void buildInBackground(SegmentView segment, SegmentIndexKey<?> key) {
        enqueue(segment, key, true);
    }

    /**
     * Like {@link #buildInBackground}, but the build is not speculative and has the full budget.
     */
    public void buildRequired(SegmentView segment, SegmentIndexKey<?> key) {
        enqueue(segment, key, false);
    }

    /** Returns the size of each index of a segment on the heap. This does not count as a use. */
    public synchronized Map<SegmentIndexKey<?>, Long> sizes(SegmentView segment) {
        var sizes = new HashMap<SegmentIndexKey<?>, Long>();
        CacheHelper core = segment.reader().getCoreCacheHelper();
        if (core == null) return sizes;
        for (IndexEntry entry : byCore.getOrDefault(core.getKey(), Map.of()).values()) {
            if (entry.index != null) sizes.put(entry.id.key, entry.bytes);
        }
        return sizes;
    }

    public long bytesMax() {
        return memory.bytesMax();
    }

    private void enqueue(SegmentView segment, SegmentIndexKey<?> key, boolean background) {
        LeafReader reader = segment.reader();
        CacheHelper core = reader.getCoreCacheHelper();
        if (core == null
                || !(DerivedIndexes.find(reader, IndexKind.CACHED) instanceof QueuedBuilds builds))
            return;
        var id = new EntryId(core.getKey(), key);
        if (!needsBuild(lookUp(id), background) || pending() >= QUEUE_MAX || !queued.add(id))
            return;
        builds.add(
                work -> {
                    // After a deletion, the work retains a newer reader than the view has.
                    if (!reader.tryIncRef()) return;
                    try (Closeable _ = reader::decRef) {
                        IndexEntry claimed = claim(core, id, background);
                        if (claimed != null) build(claimed, segment, work.isCancelled());
                    }
                },
                () -> queued.remove(id));
    }

    /** Returns the size of all indexes and running builds. */
    public synchronized long bytes() {
        return memory.usedBytes();
    }

    /** Returns the use of the budget. Speculative builds do not count as refusals. */
    public synchronized BudgetUsage usage() {
        return new BudgetUsage(bytes(), bytesMax(), refusals);
    }

    /** Returns the number of background builds that are queued or running. */
    public int pending() {
        return queued.size();
    }

    private synchronized @Nullable IndexEntry lookUp(EntryId id) {
        Map<SegmentIndexKey<?>, IndexEntry> entries = byCore.get(id.core);
        return entries == null ? null : entries.get(id.key);
    }

    @SuppressWarnings({
        "unchecked",
        "unused"
    }) // The key built the index, so the key gives its type.
    private synchronized <T extends Accountable> @Nullable T use(
            @Nullable IndexEntry entry, SegmentIndexKey<T> key) {
        if (entry == null || entry.index == null) return null;
        entry.usedNanos = nanoClock.getAsLong();
        if (lru.remove(entry)) lru.add(entry);
        return (T) entry.index;
    }

    private synchronized boolean isRefused(IndexEntry entry) {
        return !entry.isBuilding() && entry.index == null && entry.retryable;
    }

    private synchronized boolean needsBuild(@Nullable IndexEntry entry, boolean background) {
        return entry == null
                || (isRefused(entry) && (isIdle(entry) || (entry.background && !background)));
    }

    private boolean isIdle(IndexEntry entry) {
        return nanoClock.getAsLong() - entry.usedNanos >= IDLE_MIN.toNanos();
    }

    /** Returns an entry that the caller must build, or null if no build is needed or possible. */
    private @Nullable IndexEntry claim(CacheHelper core, EntryId id, boolean background) {
        addCore(core);
        synchronized (this) {
            IndexEntry previous = lookUp(id);
            if (!needsBuild(previous, background)) return null;
            if (previous != null) remove(previous);
            var entry = new IndexEntry(id, background);
            Map<SegmentIndexKey<?>, IndexEntry> entries = byCore.get(id.core);
            if (entries == null || !tryReserve(entry, entry.fixedBytes)) return null;
            entries.put(id.key, entry);
            return entry;
        }
    }

    private void addCore(CacheHelper core) {
        synchronized (this) {
            if (byCore.putIfAbsent(core.getKey(), new HashMap<>()) != null) return;
        }
        // Lucene holds a lock while it calls listeners, so this call must not hold the cache's.
        core.addClosedListener(this::removeCore);
    }

    private void build(IndexEntry entry, SegmentView segment, BooleanSupplier isCancelled) {
        Accountable index = null;
        boolean retryable = true;
        try {
            index =
                    entry.id.key.build(
                            segment,
                            more -> {
                                checkpoint(entry);
                                if (isCancelled.getAsBoolean()
                                        || (more > 0 && !tryReserve(entry, more))) {
                                    throw new CancellationException("index build cancelled");
                                }
                            });
            retryable = index != null;
        } catch (CancellationException refused) {
            log.atDebug().addKeyValue("segment", segment.reader()).log("index does not fit");
        } catch (IOException | RuntimeException | InternalError failure) {
            if (entry.cancelled && failure instanceof LynseException stopped) throw stopped;
            // A failed read of a mapped file is an InternalError. The scan will report corruption.
            log.atWarn()
                    .addKeyValue("segment", segment.reader())
                    .setCause(failure)
                    .log("failed to index segment; it will be scanned");
        } finally {
            finish(entry, index, retryable);
        }
    }

    /** Pauses or stops a build that runs for a request. */
    private static void checkpoint(IndexEntry entry) {
        try {
            ComputePool.checkpoint();
        } catch (LynseException stopped) {
            entry.cancelled = true;
            throw stopped;
        }
    }

    private synchronized void finish(
            IndexEntry entry, @Nullable Accountable index, boolean retryable) {
        memory.release(entry.bytes - entry.fixedBytes);
        entry.bytes = entry.fixedBytes;
        if (index != null && tryReserve(entry, index.ramBytesUsed())) entry.index = index;
        entry.retryable = retryable;
        boolean unused = entry.background && entry.index != null;
        entry.usedNanos = nanoClock.getAsLong() - (unused ? IDLE_MIN.toNanos() : 0);
        if (unused) lru.addFirst(entry);
        else lru.add(entry);
        if (entry.cancelled && entry.index == null) remove(entry);
        entry.finished.countDown();
    }

    private synchronized boolean tryReserve(IndexEntry entry, long more) {
        long excess = bytes() + more - (entry.background ? bytesMax() / 2 : bytesMax());
        if (excess > 0 && !entry.background && evictIdle(excess)) excess = 0;
        if (excess <= 0 && reserveInPool(entry, more)) {
            entry.bytes += more;
            return true;
        }
        if (!entry.background) {
            refusals++;
            memory.countRefusal();
        }
        return false;
    }

    @GuardedBy("this")
    private boolean reserveInPool(IndexEntry entry, long more) {
        return memory.tryReserve(more)
                || (!entry.background
                        && evictIdle(bytes() + more - memory.capacity())
                        && memory.tryReserve(more));
    }

    /** Frees at least the given size from the least recently used idle entries, or nothing. */
    @GuardedBy("this")
    private boolean evictIdle(long size) {
        long idleBytes = 0;
        for (IndexEntry entry : lru) {
            if (idleBytes >= size || !isIdle(entry)) break;
            idleBytes += entry.bytes;
        }
        if (idleBytes >= size) evict(size);
        return idleBytes >= size;
    }

    /** Frees at least the given size, or all that it can, from the least recently used entries. */
    public synchronized void evict(long size) {
        long target = bytes() - size;
        while (bytes() > target && !lru.isEmpty()) remove(lru.getFirst());
    }

    @GuardedBy("this")
    private void remove(IndexEntry entry) {
        lru.remove(entry);
        Map<SegmentIndexKey<?>, IndexEntry> entries = byCore.get(entry.id.core);
        if (entries != null && entries.remove(entry.id.key, entry)) memory.release(entry.bytes);
    }

    private synchronized void removeCore(Object core) {
        Map<SegmentIndexKey<?>, IndexEntry> entries = byCore.remove(core);
        if (entries == null) return;
        for (IndexEntry entry : entries.values()) {
            assert !entry.isBuilding() : "a segment closed during its build";
            lru.remove(entry);
            memory.release(entry.bytes);
        }
        assert !byCore.isEmpty() || bytes() == 0 : bytes() + " bytes belong to no entry";
    }

    private static void await(IndexEntry entry, Deadline deadline) {
        try {
            // The builder may be paused, and then needs this core.
            while (entry.isBuilding()
                    && !ComputePool.whileBlocked(() ->
                            entry.finished.await(DEADLINE_CHECK_MILLIS, TimeUnit.MILLISECONDS))) {
                checkDeadline(deadline);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new LynseException(
                    new LynseError.Unavailable("the read was interrupted", Duration.ofSeconds(1)),
                    interrupted);
        }
    }

    private static void checkDeadline(Deadline deadline) {
        if (deadline.passed()) {
            throw new LynseException(
                    new LynseError.DeadlineExceeded(
                            "the request timed out before an index was ready: retry, or increase"
                                    + " the timeout"));
        }
    }
}
