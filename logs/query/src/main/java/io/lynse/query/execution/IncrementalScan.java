package io.lynse.query.execution;

import io.lynse.query.aggregate.Panes;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamFilter;
import io.lynse.query.transform.EventSelection;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * A scan that reads only the events for which the {@link PartialResultCache} has no result. It
 * consults the cache when it reaches a block or a segment, before any I/O.
 *
 * <p>Each block and segment in progress has a {@link Part}, which passes its result to the
 * enclosing part when it is complete. A segment's result is cached only if its block's result is
 * not. A scan that fails keeps the parts that it has completed.
 *
 * @param <T> a table of partial states, which one thread uses at a time
 */
abstract class IncrementalScan<T> implements ScanVisitor<Object> {
    private static final long TABLE_BYTES_MAX = 16 << 20;

    // With more groups than both limits allow, merging is about as slow as reading the events.
    static final int SMALL_TABLE_GROUPS = 2048;
    private static final int EVENTS_PER_GROUP_MIN = 16;

    private final PartialResultCache cache;
    private final @Nullable ReusableQuery query;
    private final QueryBudget budget;
    private final Part total;
    private final Map<ChunkTree, Part> parts = Collections.synchronizedMap(new IdentityHashMap<>());

    /** The parts of the blocks in progress. The scan's window bounds their number. */
    private final Queue<Part> blocks = new ConcurrentLinkedQueue<>();

    /** The streams of the blocks in progress of which a shortcut has added some chunks. */
    private final Map<ChunkTree.Extent, String> partlyAnswered = new ConcurrentHashMap<>();

    /**
     * @param query null to bypass the cache
     */
    IncrementalScan(
            PartialResultCache cache,
            @Nullable ReusableQuery query,
            EventRange range,
            QueryBudget budget) {
        this.cache = cache;
        this.query =
                range.afterSequence() == 0 && range.lastSequence() == Long.MAX_VALUE ? query : null;
        this.budget = budget;
        total = new Part(null, null, range);
    }

    /** Returns an empty table, either for the response or for a result that can be cached. */
    abstract T newTable(boolean isReusable);

    abstract boolean exceeds(T table, long groups, long heapBytes);

    /** Encodes a reusable table, and releases its memory. */
    abstract byte[] drain(T table);

    /** Adds the result of {@link #drain} to a table, without the panes outside the range. */
    abstract void merge(T table, ValueInput encoded, EventRange range);

    /** Returns the tables of the response, after the scan. */
    final List<T> tables() {
        return List.copyOf(total.idleTables);
    }

    /** Returns the part of the whole request. */
    final Part total() {
        return total;
    }

    final long scanned() {
        return total.scanned.get();
    }

    /** Returns the part that receives the events of a block or a leaf. */
    final Part partOf(ChunkTree node) {
        return parts.getOrDefault(node, total);
    }

    /** A thread has no state of its own, because it borrows its tables from the parts. */
    @Override
    public final Object newWorker() {
        return this;
    }

    @Override
    public boolean trySkip(String stream, ChunkTree node) {
        OptionalLong hash =
                switch (node) {
                    case ChunkTree.Branch _ -> OptionalLong.empty();
                    case ChunkTree.Block block -> block.contentHash();
                    case ChunkTree.Leaf leaf -> leaf.contentHash();
                };
        if (query == null || hash.isEmpty()) return false;
        var key = new PartialResultCache.Key(query, stream, node.extent(), hash.getAsLong());
        Part parent = node instanceof ChunkTree.Leaf ? blockOf(key) : total;
        EventRange range =
                parent.unread.between(node.extent().minTimeNanos(), node.extent().maxTimeNanos());
        if (range.minTimeNanos() > range.maxTimeNanos()) return true;
        if (isPartlyAnswered(key)) {
            parts.put(node, new Part(parent, key, range));
            return false;
        }
        CachedPartial cached = cache.get(key);
        if (cached != null && cached.covers(range) && cached.answersStartOf(range, query.grid())) {
            parent.add(cached, range);
            return true;
        }
        open(node, new Part(parent, key, range), key, cached);
        return false;
    }

    private void open(
            ChunkTree node, Part part, PartialResultCache.Key key, @Nullable CachedPartial cached) {
        EventRange range = part.covered;
        Panes.Grid grid = key.query().grid();
        boolean isTooLarge = CachedPartial.TOO_LARGE.equals(cached);
        // A wider result serves more queries, so a narrower one does not replace it.
        part.isStored =
                total.equals(part.parent)
                        && !isTooLarge
                        && (cached == null || !cached.covers(range));
        if (node instanceof ChunkTree.Block) {
            // Otherwise the next refresh starts elsewhere in the block, and can reuse only
            // segments.
            boolean isReusable =
                    range.minTimeNanos() == node.extent().minTimeNanos()
                            || CachedPartial.startsPane(grid, range.minTimeNanos());
            if (!part.isStored || !isReusable) return;
            blocks.add(part);
        }
        parts.put(node, part);
        part.isBypassed = isTooLarge;
        if (cached == null || !cached.answersStartOf(range, grid)) return;
        part.add(cached, range);
        part.unread = range.between(cached.maxTimeNanos() + 1, Long.MAX_VALUE);
    }

    /**
     * Makes the segments of a block bypass the cache. A cached result would repeat the chunks that
     * a shortcut has added, and a new result would lack them.
     */
    final void markPartlyAnswered(String stream, ChunkTree.Block block) {
        partlyAnswered.put(block.extent(), stream);
    }

    private boolean isPartlyAnswered(PartialResultCache.Key leaf) {
        return partlyAnswered.entrySet().stream()
                .anyMatch(block -> isInBlock(leaf, block.getValue(), block.getKey()));
    }

    private static boolean isInBlock(
            PartialResultCache.Key leaf, String stream, ChunkTree.Extent block) {
        return stream.equals(leaf.stream())
                && block.firstSequence() <= leaf.extent().firstSequence()
                && block.lastSequence() >= leaf.extent().lastSequence();
    }

    private Part blockOf(PartialResultCache.Key leaf) {
        for (Part part : blocks) {
            PartialResultCache.Key block = Objects.requireNonNull(part.key);
            if (isInBlock(leaf, block.stream(), block.extent())) return part;
        }
        return total;
    }

    @Override
    public final void onPruned(String stream, ChunkTree node, ToLongFunction<EventRange> events) {
        Part part = partOf(node);
        part.addScanned(events.applyAsLong(part.unread));
    }

    @Override
    public final void onLeafDone(String stream, ChunkTree.Leaf leaf) {
        finish(leaf);
    }

    @Override
    public final void onBlockDone(String stream, ChunkTree.Block block) {
        partlyAnswered.remove(block.extent());
        finish(block);
    }

    /** Completes a node's part. A shortcut that has answered the node must call this. */
    final void finish(ChunkTree node) {
        Part part = parts.remove(node);
        if (part == null) return;
        blocks.remove(part);
        part.finish();
    }

    /** Runs the scan. */
    final void scan(
            EventView view, StreamFilter streams, EventSelection selection, ScanThreads threads) {
        new ChunkScan<>(view, streams, total.covered, selection, this).run(threads, budget);
        if (!parts.isEmpty())
            throw new IllegalStateException(
                    "the scan has not completed " + parts.size() + " blocks or segments");
    }

    /** Collects the result of a segment, a block or the whole request. Thread-safe. */
    final class Part {
        // Both are null for the whole request.
        private final @Nullable Part parent;
        private final PartialResultCache.@Nullable Key key;

        private final EventRange covered;
        private final Deque<T> idleTables = new ConcurrentLinkedDeque<>();
        private final AtomicLong scanned = new AtomicLong();

        // These do not change after the part is opened.
        private EventRange unread;
        private boolean isStored;

        /** Whether further events go directly to the parent, so that this result is incomplete. */
        private volatile boolean isBypassed;

        private Part(
                @Nullable Part parent, PartialResultCache.@Nullable Key key, EventRange covered) {
            this.parent = parent;
            this.key = key;
            this.covered = covered;
            unread = covered;
        }

        /** Returns the events to add. After a cache hit, these are fewer than the request has. */
        EventRange range() {
            return unread;
        }

        void addScanned(long events) {
            scanned.addAndGet(events);
        }

        /** Lends a table to the action. */
        void update(Consumer<T> action) {
            if (isBypassed) {
                Objects.requireNonNull(parent).update(action);
                return;
            }
            T idle = idleTables.poll();
            T table = idle == null ? newTable(key != null) : idle;
            action.accept(table);
            if (key != null) {
                long groupsMax =
                        Math.max(SMALL_TABLE_GROUPS, key.extent().events() / EVENTS_PER_GROUP_MIN);
                if (exceeds(table, groupsMax, Math.min(TABLE_BYTES_MAX, budget.bytesMax() / 16)))
                    markTooLarge();
                // Caching must not take the memory that queries need.
                else if (budget.freeBytes() < budget.bytesMax() / 4) isBypassed = true;
            }
            if (isBypassed) Objects.requireNonNull(parent).add(drain(table), covered);
            else idleTables.push(table);
        }

        /** Stops collecting the results of this part and of its block, also in later scans. */
        void markTooLarge() {
            if (key == null) return;
            if (isStored) cache.offer(key, CachedPartial.TOO_LARGE);
            isBypassed = true;
            Objects.requireNonNull(parent).markTooLarge();
        }

        private void add(CachedPartial cached, EventRange range) {
            add(cached.encoded(), range);
            addScanned(cached.scanned(range));
        }

        private void add(byte[] encoded, EventRange range) {
            budget.reserve(encoded.length);
            update(table -> merge(table, new ValueInput(encoded), range));
            budget.release(encoded.length);
        }

        private void finish() {
            Objects.requireNonNull(parent);
            Objects.requireNonNull(key);
            // The estimates for the parts of a chunk can add up to more than its events.
            long events = Math.min(scanned.get(), key.extent().events());
            parent.addScanned(events);
            while (idleTables.size() > 1) add(drain(idleTables.pop()), covered);
            byte[] encoded = drain(idleTables.isEmpty() ? newTable(true) : idleTables.pop());
            if (isStored && !isBypassed)
                cache.offer(
                        key,
                        new CachedPartial(
                                covered.minTimeNanos(), covered.maxTimeNanos(), events, encoded));
            parent.add(encoded, covered);
        }
    }
}
