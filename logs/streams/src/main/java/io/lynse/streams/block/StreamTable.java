package io.lynse.streams.block;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.IdWindowSize;
import io.lynse.events.model.LogEvent;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.model.request.Deadline;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.EventSource;
import io.lynse.query.source.EventView;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.streams.commit.IdRecords;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.DeletedEvents;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.streams.summary.SummaryObject;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The applied state of all streams of a replica. The apply thread appends and expires events, and
 * makes blocks remote. Flushes and merges change only where the events are stored. Thread-safe.
 *
 * <p>The streams are an immutable {@link StreamTree}, so a view copies nothing, and a search for
 * blocks runs outside the lock.
 */
public final class StreamTable implements AutoCloseable {
    public static final long BLOCK_AGE_MILLIS_MAX = Duration.ofHours(24).toMillis();

    /** The source of {@link EventView#version}, which must be unique in the process. */
    private static final AtomicLong VERSIONS = new AtomicLong();

    private final StreamDirectory directory;
    private final SegmentCache cache;
    private final ViewPins pins = new ViewPins();
    // For each stream, the last entry whose expiry was applied ahead of skipped entries.
    private final Map<String, Lsn> expiredAhead = new HashMap<>();
    private final IdWindow ids;
    private final IdWindow contentIds;
    private volatile StreamTree streams = StreamTree.EMPTY;
    private Lsn changed;
    private Lsn erasure;
    private long lastSequence;
    private long version = VERSIONS.incrementAndGet();
    private long revision;
    // No open block is older. This avoids a scan of all streams for each entry.
    private long oldestOpenArrivalMillis;
    private boolean closed;
    private volatile boolean logLayout;
    private volatile boolean blockSummaries;

    /**
     * @param manifest the last commit, or null if there is none
     */
    public StreamTable(
            StreamDirectory directory, SegmentCache cache, @Nullable StreamManifest manifest) {
        this.directory = directory;
        this.cache = cache;
        changed = manifest == null ? Lsn.NONE : manifest.lsn();
        erasure = manifest == null ? Lsn.NONE : manifest.erasureLsn();
        ids = new IdWindow(manifest == null ? IdRecords.EMPTY : manifest.eventIds().records());
        contentIds =
                new IdWindow(manifest == null ? IdRecords.EMPTY : manifest.contentIds().records());
        if (manifest == null) return;
        logLayout = manifest.logLayout();
        blockSummaries = manifest.blockSummaries();
        lastSequence = manifest.lastSequence();
        for (StreamManifest.ListedStream stream : manifest.streams()) {
            streams = streams.with(stream.name(), BlockTree.EMPTY);
            for (StreamManifest.ListedBlock block : stream.blocks())
                put(EventBlock.open(stream.name(), block, directory, cache));
        }
    }

    /**
     * Returns whether files may have the formats of {@link
     * io.lynse.model.version.FormatLevel#LOG_LAYOUT}. The members of a group switch at different
     * entries, so the result must not affect which events a member has. Does not block.
     */
    public boolean usesLogLayout() {
        return logLayout;
    }

    /** Makes {@link #usesLogLayout} true. The next commit makes that permanent. */
    public void enableLogLayout() {
        logLayout = true;
    }

    /** Like {@link #usesLogLayout}, which it implies, for the format level BLOCK_SUMMARIES. */
    public boolean usesBlockSummaries() {
        return blockSummaries;
    }

    public void enableBlockSummaries() {
        logLayout = true;
        blockSummaries = true;
    }

    public synchronized boolean usesContentIds() {
        return contentIds.wasUsed();
    }

    /** Frees the heap of the ids that a commit of this table has in mapped files. */
    public synchronized void onCommitted(StreamManifest manifest) {
        if (closed) return;
        ids.onCommitted(manifest.eventIds().records());
        contentIds.onCommitted(manifest.contentIds().records());
    }

    /** Returns the number of streams. Takes no lock, because a probe must not wait for an entry. */
    public int streamCount() {
        return streams.size();
    }

    /** Returns {@link BlockTotals#newestRemoteEventNanos} of all streams. Takes no lock. */
    public OptionalLong newestRemoteEventNanos() {
        BlockTotals totals = totals();
        return totals.hasRemoteBlocks()
                ? OptionalLong.of(totals.newestRemoteEventNanos())
                : OptionalLong.empty();
    }

    /** Returns the first name that would exceed the limit, or null if all fit. */
    public synchronized @Nullable String firstStreamOverLimit(List<String> names, int streamsMax) {
        var added = new HashSet<String>();
        for (String name : names) {
            if (!streams.contains(name)
                    && added.add(name)
                    && streams.size() + added.size() > streamsMax) return name;
        }
        return null;
    }

    /**
     * The effect of one entry.
     *
     * @param blocks the blocks that received events
     */
    public record Appended(List<EventBlock> blocks, SkippedEvents skipped) {}

    /** Applies the batches of one entry atomically, without the events that repeat an id. */
    public synchronized Appended append(
            Lsn lsn,
            long arrivalMillis,
            long blockBytesMax,
            List<NamedBatch> batches,
            IdKind idKind,
            IdWindowSize idWindow) {
        requireOpen();
        // Only a finalized cluster sends another size.
        if (!idWindow.equals(IdWindowSize.ORIGINAL)) enableBlockSummaries();
        sealBlocksOpenSince(arrivalMillis - BLOCK_AGE_MILLIS_MAX);
        SkippedEvents skipped =
                (idKind == IdKind.CONTENT ? contentIds : ids)
                        .add(batches, arrivalMillis, idWindow.idsMax());
        var appended = new ArrayList<EventBlock>();
        int start = 0;
        for (NamedBatch each : batches) {
            int end = start + each.batch().count();
            EventBatch batch = without(each.batch(), skipped.repeated().get(start, end));
            start = end;
            if (batch.count() == 0) continue;
            EventBlock before = tree(each.stream()).openBlock();
            if (before == null)
                before = EventBlock.empty(each.stream(), lastSequence + 1, arrivalMillis);
            EventBlock after =
                    before.append(
                            new BatchChunk.Numbered(lastSequence + 1, batch),
                            arrivalMillis,
                            blockBytesMax);
            put(after);
            appended.add(after);
            lastSequence += batch.count();
        }
        oldestOpenArrivalMillis = Math.min(oldestOpenArrivalMillis, arrivalMillis);
        onEventsChanged(lsn);
        notifyAll();
        return new Appended(appended, skipped);
    }

    private static EventBatch without(EventBatch batch, BitSet skipped) {
        if (skipped.isEmpty()) return batch;
        var kept = new EventBatchWriter();
        var event = new LogEvent();
        EventBatch.Reader reader = batch.reader();
        for (int i = 0; reader.next(event); i++) {
            if (!skipped.get(i)) kept.add(event);
        }
        return EventBatch.parse(kept.toBytes());
    }

    /** Seals the open blocks whose first event arrived at or before the given time. */
    public synchronized void seal(Lsn lsn, long arrivalMillis) {
        requireOpen();
        if (sealBlocksOpenSince(arrivalMillis)) onEventsChanged(lsn);
    }

    /** Returns whether a block was sealed. */
    private boolean sealBlocksOpenSince(long arrivalMillis) {
        if (oldestOpenArrivalMillis > arrivalMillis) return false;
        boolean sealed = false;
        oldestOpenArrivalMillis = Long.MAX_VALUE;
        for (EventBlock open : blocks(BlockTotals::hasOpenBlocks)) {
            if (open.firstArrivalMillis() <= arrivalMillis) {
                put(open.seal());
                sealed = true;
            } else {
                oldestOpenArrivalMillis =
                        Math.min(oldestOpenArrivalMillis, open.firstArrivalMillis());
            }
        }
        return sealed;
    }

    /** Replaces the segments and the memtable of a local block by objects with the same events. */
    public void makeRemote(
            Lsn lsn,
            EventBlock block,
            List<SegmentObject> objects,
            @Nullable SummaryObject summary) {
        EventBlock local;
        synchronized (this) {
            requireOpen();
            local = currentIfLocal(block); // a flush or a merge may have changed its segments
            if (local == null) return;
            if (summary != null) enableBlockSummaries(); // only a finalized primary writes one
            EventBlock remote = local.withRemote(objects, summary, directory, cache);
            remote.keepIndexes(local.segments(), directory);
            put(remote);
            onEventsChanged(lsn);
        }
        pins.release(local.segments());
    }

    /**
     * Drops the matching blocks, the streams that then have no block, and the ids that arrived
     * before the given time.
     *
     * @param toSeal the first sequence numbers of blocks that the same entry seals
     * @return the first sequence numbers of the dropped blocks
     */
    public Set<Long> expire(
            Lsn lsn, Predicate<EventBlock> isExpired, long idsBeforeMillis, Set<Long> toSeal) {
        List<EventBlock> expired = blocks().stream().filter(isExpired).toList();
        synchronized (this) {
            requireOpen();
            boolean droppedIds = ids.expire(idsBeforeMillis);
            droppedIds |= contentIds.expire(idsBeforeMillis);
            expired = removeBlocks(expired);
            boolean droppedStreams = removeEmptyStreams(lsn);
            List<EventBlock> open =
                    blocks(BlockTotals::hasOpenBlocks).stream()
                            .filter(block -> toSeal.contains(block.firstSequence()))
                            .toList();
            open.forEach(block -> put(block.seal()));
            if (droppedStreams || droppedIds || !expired.isEmpty() || !open.isEmpty())
                onEventsChanged(lsn);
        }
        return release(expired);
    }

    /**
     * Drops a stream, and invalidates the ids of its events.
     *
     * @return the first sequence numbers of its blocks
     */
    public Set<Long> drop(Lsn lsn, String stream) {
        List<EventBlock> dropped;
        synchronized (this) {
            dropped = removeBlocks(tree(stream).select(_ -> true));
            expiredAhead.remove(stream);
            boolean invalidatedIds = ids.invalidate(stream);
            invalidatedIds |= contentIds.invalidate(stream);
            if (removeEmptyStreams(lsn) || invalidatedIds) onEventsChanged(lsn);
            // Also without blocks, because the log can still have events that have expired.
            if (lastSequence > 0) requestErasure(lsn);
        }
        return release(dropped);
    }

    /** Returns whether a stream was removed. */
    private boolean removeEmptyStreams(Lsn lsn) {
        expiredAhead.values().removeIf(ahead -> ahead.compareTo(lsn) <= 0);
        int before = streams.size();
        for (Map.Entry<String, BlockTree> stream : streams.all()) {
            if (stream.getValue().isEmpty() && !expiredAhead.containsKey(stream.getKey()))
                streams = streams.without(stream.getKey());
        }
        return streams.size() < before;
    }

    /**
     * Drops the matching blocks although earlier entries are not applied yet. Their streams remain
     * until {@link #expire} applies the same entry, because the earlier appends must see the same
     * number of streams as on the other members.
     */
    public Set<Long> expireAhead(Lsn lsn, Predicate<EventBlock> isExpired) {
        List<EventBlock> expired = blocks().stream().filter(isExpired).toList();
        synchronized (this) {
            expired = removeBlocks(expired);
            expired.forEach(block ->
                    expiredAhead.merge(block.stream(), lsn, BinaryOperator.maxBy(Lsn::compareTo)));
            if (!expired.isEmpty()) onEventsChanged(changed);
        }
        return release(expired);
    }

    /** Returns the removed blocks as they were last, because a flush or a merge may have run. */
    private List<EventBlock> removeBlocks(List<EventBlock> blocks) {
        requireOpen();
        var removed = new ArrayList<EventBlock>();
        for (EventBlock block : blocks) {
            BlockTree tree = tree(block.stream());
            EventBlock current = tree.find(block.firstSequence());
            if (current == null) continue;
            streams = streams.with(block.stream(), tree.without(block.firstSequence()));
            removed.add(current);
        }
        return removed;
    }

    private Set<Long> release(List<EventBlock> expired) {
        expired.forEach(block -> pins.release(block.segments()));
        expired.forEach(EventBlock::onExpired);
        return expired.stream().map(EventBlock::firstSequence).collect(Collectors.toSet());
    }

    private void onEventsChanged(Lsn lsn) {
        assert lsn.compareTo(changed) >= 0 : "LSN " + lsn + " is applied after " + changed;
        changed = lsn;
        version = VERSIONS.incrementAndGet();
        revision++;
    }

    /** Adds a flushed segment to its block, unless the block has expired or is remote. */
    public synchronized void publishFlush(EventBlock block, StoredSegment segment) {
        EventBlock current = currentIfLocal(block);
        if (current == null) return;
        segment.retain();
        put(current.withFlushed(segment));
    }

    /**
     * Replaces the inputs of a merge, unless the block has expired or is remote. The caller retains
     * the inputs.
     */
    public synchronized void publishMerge(
            EventBlock block, List<StoredSegment> inputs, StoredSegment merged) {
        EventBlock current = currentIfLocal(block);
        if (current == null) return;
        merged.retain();
        put(current.withMerged(inputs, merged));
        pins.release(inputs);
        revision++;
    }

    /** Records that the bytes of the events that an entry has removed must leave all files. */
    private void requestErasure(Lsn lsn) {
        erasure = lsn;
        onEventsChanged(lsn);
    }

    /** Returns the last entry that deleted events or dropped a stream, or {@link Lsn#NONE}. */
    public synchronized Lsn erasureLsn() {
        return erasure;
    }

    /**
     * Hides events, and drops the blocks and the stream that then have none. Expired blocks are
     * skipped.
     *
     * @param byBlock the events, by the first sequence number of their block
     * @return the number of deleted events
     */
    public long delete(Lsn lsn, String stream, Map<Long, DeletedEvents> byBlock) {
        var emptied = new ArrayList<EventBlock>();
        var reduced = new ArrayList<EventBlock>();
        long count = 0;
        synchronized (this) {
            requireOpen();
            for (Map.Entry<Long, DeletedEvents> events : byBlock.entrySet()) {
                EventBlock block = tree(stream).find(events.getKey());
                if (block == null) continue;
                EventBlock after = block.withDeleted(events.getValue());
                count += block.events() - after.events();
                (after.events() == 0 ? emptied : reduced).add(after);
            }
            // Also if all blocks have expired. A suspended replica expires blocks ahead of this
            // entry, and would ignore every later deletion if its erasure LSN differed.
            if (lastSequence > 0) requestErasure(lsn);
            // A push of deleted events must store them. The window cannot identify their ids.
            contentIds.invalidate(stream);
            if (count == 0) return 0;
            reduced.forEach(this::put);
            removeBlocks(emptied);
            if (tree(stream).isEmpty() && !expiredAhead.containsKey(stream))
                streams = streams.without(stream);
        }
        release(emptied);
        return count;
    }

    /**
     * Replaces the segments of a flushed block by ones without its deleted events, unless the block
     * has expired or is remote. No merge of the block may run at the same time.
     */
    public void publishRewrite(EventBlock block, List<StoredSegment> segments) {
        synchronized (this) {
            EventBlock current = currentIfLocal(block);
            if (current == null) return;
            segments.forEach(StoredSegment::retain);
            EventBlock rewritten = current.withRewritten(segments, block.deleted().getLast().lsn());
            assert rewritten.hasEventsOf(current) : "a rewrite would change the remaining events";
            put(rewritten);

            version = VERSIONS.incrementAndGet(); // the time range of the stream may have changed
            revision++;
        }
        pins.release(block.segments());
    }

    /** Replaces the objects of a remote block by ones without the events deleted up to an LSN. */
    public void replaceRemote(
            Lsn lsn,
            EventBlock block,
            List<SegmentObject> objects,
            @Nullable SummaryObject summary,
            Lsn upTo) {
        synchronized (this) {
            requireOpen();
            if (summary != null) enableBlockSummaries();
            put(
                    block.withRewritten(List.of(), upTo)
                            .withObjects(objects, summary, directory, cache));
            onEventsChanged(lsn);
        }
        block.onExpired();
    }

    /** Returns a remote block, or null if it has expired or is local. */
    public synchronized @Nullable EventBlock findRemote(String stream, long firstSequence) {
        requireOpen();
        EventBlock block = tree(stream).find(firstSequence);
        return block != null && block.isRemote() ? block : null;
    }

    private @Nullable EventBlock currentIfLocal(EventBlock block) {
        return findLocal(block.stream(), block.firstSequence());
    }

    /** Returns a block without retaining its segments, or null if it has expired or is remote. */
    public synchronized @Nullable EventBlock findLocal(String stream, long firstSequence) {
        EventBlock block = tree(stream).find(firstSequence);
        return block == null || block.isRemote() ? null : block;
    }

    private BlockTree tree(String stream) {
        return streams.blocksOf(stream);
    }

    private void put(EventBlock block) {
        streams = streams.with(block.stream(), tree(block.stream()).with(block));
    }

    /** Returns the heap size of all memtables. Does not block. */
    public long bufferedBytes() {
        return totals().bufferedBytes();
    }

    public synchronized long lastSequence() {
        return lastSequence;
    }

    public synchronized boolean isClosed() {
        return closed;
    }

    /** Returns the last entry that changed the streams. */
    public synchronized Lsn changedLsn() {
        return changed;
    }

    /** Returns a number that increases with every change that is worth a commit. */
    public synchronized long revision() {
        return revision;
    }

    /** Returns all blocks, without retaining their segments. */
    public List<EventBlock> blocks() {
        return blocks(_ -> true);
    }

    /** Returns the matching blocks, without visiting the others. See {@link BlockTree#select}. */
    public List<EventBlock> blocks(Predicate<BlockTotals> matches) {
        return betweenEntries().select(matches);
    }

    /** Returns the totals of all blocks, possibly with a part of an entry. Takes no lock. */
    public BlockTotals totals() {
        return streams.totals();
    }

    /** Returns the block with the largest memtable, or null if all blocks are flushed. */
    public @Nullable EventBlock largestMemtable() {
        StreamTree current = betweenEntries();
        long bytesMax = current.totals().memtableBytesMax();
        return bytesMax == 0
                ? null
                : current.selectFirst(1, totals -> totals.memtableBytesMax() == bytesMax)
                        .getFirst();
    }

    /** Like {@link #blocks(Predicate)}, but returns at most {@code count} blocks. */
    public List<EventBlock> firstBlocks(int count, Predicate<BlockTotals> matches) {
        return betweenEntries().selectFirst(count, matches);
    }

    private synchronized StreamTree betweenEntries() {
        return streams;
    }

    /**
     * Returns the current state, which the caller must close.
     *
     * @throws LynseException Unavailable if the table is closed
     */
    public synchronized StreamView view() {
        if (closed) {
            throw StreamView.unavailable("the node is stopping, or its data is being replaced");
        }
        return new StreamView(
                streams,
                pins.pin(lastSequence),
                ids.records(),
                contentIds.records(),
                changed,
                erasure,
                lastSequence,
                version,
                revision);
    }

    /** See {@link EventSource#awaitEventsAfter}. An interrupt also ends the wait. */
    public synchronized void awaitEventsAfter(long sequence, Deadline deadline) {
        try {
            while (lastSequence <= sequence && !closed && !deadline.passed()) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new CollectionUnavailableException(
                    "the log streams are unavailable on this node",
                    new IllegalStateException("closed"));
        }
    }

    /** Discards the memtables and releases the segments. Open views stay readable. */
    @Override
    public synchronized void close() {
        closed = true;
        // The cache outlives this table, and would keep segments whose events are deleted later.
        blocks().forEach(EventBlock::onExpired);
        blocks().forEach(block -> pins.release(block.segments()));
        streams = StreamTree.EMPTY;
        notifyAll();
    }
}
