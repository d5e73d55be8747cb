package io.lynse.streams.flush;

import io.lynse.storage.resource.TaskGroup;
import io.lynse.streams.block.BlockTotals;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.block.StreamTable;
import io.lynse.streams.segment.DeletedEvents;
import io.lynse.streams.segment.SegmentDescription;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Merges the small segments of one replica's blocks, and rewrites the segments that have deleted
 * events. When neither is due, it builds missing id indexes. One task runs at a time, in the
 * background.
 */
public final class StreamMerger implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StreamMerger.class);

    private static final int OPEN_BLOCK_DIVISOR = 4;

    private final StreamTable table;
    private final SegmentOutput output;
    private final long smallBytes;
    private final TaskGroup tasks;
    private final StreamCounters counters;
    private final IdIndexQueue idIndexes;
    // Positive while a task is queued or running. Two tasks would merge the same segments.
    private final AtomicLong requests = new AtomicLong();
    // The streams of the blocks that may have a due merge, by the blocks' first sequence numbers.
    private final NavigableMap<Long, String> candidates = new ConcurrentSkipListMap<>();
    private final AtomicBoolean searchRequested = new AtomicBoolean();
    // Log replay may expire segments whose files are already deleted, so merges wait for it.
    private volatile BooleanSupplier paused = () -> true;
    private volatile BooleanSupplier skipsIdIndexes = () -> true;
    private volatile Runnable onRewritten = () -> {};

    /**
     * @param smallBytes segments with fewer raw bytes are merged
     */
    public StreamMerger(
            StreamTable table,
            SegmentOutput output,
            long smallBytes,
            TaskGroup tasks,
            StreamCounters counters) {
        this.table = table;
        this.output = output;
        this.smallBytes = smallBytes;
        this.tasks = tasks;
        this.counters = counters;
        idIndexes = new IdIndexQueue(table);
    }

    /**
     * Allows merges and rewrites.
     *
     * @param diskLow postpones id indexes, so that they cannot take the space of writes
     * @param rewritten runs when no block is left that can be rewritten
     */
    public void start(BooleanSupplier diskExhausted, BooleanSupplier diskLow, Runnable rewritten) {
        skipsIdIndexes = diskLow;
        onRewritten = rewritten;
        paused = diskExhausted;
        idIndexes.addAll();
        request();
    }

    /** Looks for due merges in all blocks, in the background. */
    public void request() {
        searchRequested.set(true);
        schedule();
    }

    /** Looks for missing id indexes in all blocks, in the background. */
    public void requestIdIndexes() {
        idIndexes.addAll();
        schedule();
    }

    /** Looks for due merges and missing id indexes in one block, in the background. */
    public void requestFor(EventBlock block) {
        idIndexes.add(block);
        addCandidate(block);
        schedule();
    }

    private void addCandidate(EventBlock block) {
        candidates.put(block.firstSequence(), block.stream());
    }

    private void schedule() {
        if (requests.getAndIncrement() == 0) tasks.execute(this::serveRequests);
    }

    private void serveRequests() {
        long served = requests.get();
        try {
            mergeNext();
        } finally {
            if (requests.addAndGet(-served) > 0) tasks.execute(this::serveRequests);
        }
    }

    /** Returns whether the block has no merge ahead. No merge runs while the disk is full. */
    public boolean isDone(EventBlock block) {
        return paused.getAsBoolean() || choose(block) == null;
    }

    private @Nullable MergeChoice choose(EventBlock block) {
        long[] sizes = block.segments().stream().mapToLong(this::size).toArray();
        boolean isFinal = block.sealed() && block.buffer().isEmpty();
        // A merge would only copy the chunks of a larger segment, so that waits for the end of the
        // block.
        long limit =
                table.usesLogLayout() && !isFinal ? smallBytes / OPEN_BLOCK_DIVISOR : smallBytes;
        return MergeChoice.choose(sizes, limit, isFinal);
    }

    private void mergeNext() {
        if (paused.getAsBoolean()) return;
        for (EventBlock block : table.blocks(BlockTotals::hasDeletions)) {
            if (!needsRewrite(block) || !rewrite(block)) continue;
            if (table.blocks(BlockTotals::hasDeletions).stream()
                    .noneMatch(StreamMerger::needsRewrite)) onRewritten.run();
            requestFor(block);
            return;
        }
        if (searchRequested.getAndSet(false))
            table.blocks(totals -> totals.pairBytesMin() < smallBytes).forEach(this::addCandidate);
        Map.Entry<Long, String> next;
        while ((next = candidates.pollFirstEntry()) != null) {
            EventBlock block = table.findLocal(next.getValue(), next.getKey());
            if (block == null) continue;
            MergeChoice choice = choose(block);
            if (choice == null) continue;
            if (merge(block, block.segments().subList(choice.from(), choice.to())))
                requestFor(block);
            else addCandidate(block);
            return;
        }
        if (skipsIdIndexes.getAsBoolean()) idIndexes.clear();
        else if (idIndexes.buildNext()) schedule();
    }

    /**
     * A corrupt segment counts as large, so it is never an input. Empty lines count as one byte.
     */
    private long size(StoredSegment segment) {
        SegmentDescription file = segment.description();
        return segment.corruption() != null ? Long.MAX_VALUE : file.rawBytes() + file.events();
    }

    /** Returns false if the next merge should wait for the next flush. */
    private boolean merge(EventBlock block, List<StoredSegment> inputs) {
        List<StoredSegment> retained = inputs.stream().filter(StoredSegment::retain).toList();
        try {
            if (retained.size() < inputs.size()) return true; // expired or remote
            StoredSegment merged =
                    output.write(writer -> {
                        for (StoredSegment input : inputs) writer.addAll(input.file());
                    });
            table.publishMerge(block, inputs, merged);
            merged.release();
            counters.merges().increment();
            counters.mergedBytes().add(merged.description().bytes());
            return true;
        } catch (IOException | RuntimeException failure) {
            log.atWarn()
                    .addKeyValue("stream", block.stream())
                    .setCause(failure)
                    .log("failed to merge stream segments; the inputs are kept");
            return inputs.stream().anyMatch(input -> input.corruption() != null);
        } finally {
            retained.forEach(StoredSegment::release);
        }
    }

    /** Returns whether a local block has deleted events, and is flushed. */
    public static boolean needsRewrite(EventBlock block) {
        return !block.deleted().isEmpty()
                && !block.isRemote()
                && block.buffer().isEmpty()
                && block.segments().stream()
                        .noneMatch(segment ->
                                segment.corruption() != null && deletedIn(block, segment) > 0);
    }

    private static long deletedIn(EventBlock block, StoredSegment segment) {
        SegmentDescription file = segment.description();
        return DeletedEvents.count(block.deleted(), file.firstSequence(), file.lastSequence());
    }

    /** Returns false if the rewrite has failed. */
    private boolean rewrite(EventBlock block) {
        List<StoredSegment> retained =
                block.segments().stream().filter(StoredSegment::retain).toList();
        var written = new ArrayList<StoredSegment>();
        try {
            if (retained.size() < block.segments().size()) return true; // expired or remote
            var segments = new ArrayList<StoredSegment>();
            for (StoredSegment input : retained) {
                long deleted = deletedIn(block, input);
                if (deleted == 0) {
                    segments.add(input);
                } else if (deleted < input.description().events()) {
                    written.add(output.writeWithout(input.file(), block.deleted()));
                    segments.add(written.getLast());
                }
            }
            table.publishRewrite(block, segments);
            return true;
        } catch (IOException | RuntimeException failure) {
            log.atWarn()
                    .addKeyValue("stream", block.stream())
                    .setCause(failure)
                    .log("failed to rewrite segments without their deleted events; retrying");
            return false;
        } finally {
            written.forEach(StoredSegment::release);
            retained.forEach(StoredSegment::release);
        }
    }

    /** Waits for the running merge. */
    @Override
    public void close() {
        tasks.closeAndWait();
    }
}
