package io.lynse.query.execution;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.source.ChunkMatches;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamFilter;
import io.lynse.query.source.StreamSummary;
import io.lynse.wire.v1.DeleteEvents;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Finds the next events that a deletion selects on one replica. It reads the streams in the order
 * of their names, and each stream in the order of its sequence numbers.
 */
final class DeletionScan {

    // A page ends after the chunks that reach one of these. They bound the size of the log entry,
    // and the time to build it.
    private static final int PAGE_CHUNKS = 64;
    private static final int PAGE_EVENTS = 100_000;

    private static final int PRUNED_NODES_MAX = 4096;

    /** A match is held in several arrays while the entry is built. */
    private static final int MATCH_BYTES = 48;

    /**
     * A position in the scan.
     *
     * @param stream the streams with a lower name are done
     * @param afterSequence the events of {@code stream} up to this number are done
     * @param lastSequence later events are ignored. The first page replaces Long.MAX_VALUE.
     */
    record Cursor(String stream, long afterSequence, long lastSequence) {
        static final Cursor START = new Cursor("", 0, Long.MAX_VALUE);

        static Cursor read(ValueInput in) {
            return new Cursor(in.readString(), in.readLong(), in.readLong());
        }

        ValueOutput write(ValueOutput out) {
            return out.writeString(stream).writeLong(afterSequence).writeLong(lastSequence);
        }
    }

    /**
     * The response. Without matches, the scan is complete.
     *
     * @param next the end of this page. All matches are in its stream.
     * @param busy whether the replica has too many unfinished deletions, so the page must be
     *     requested again
     * @param entry deletes the matches; empty in a dry run
     */
    record Page(Cursor next, boolean busy, long scanned, long matches, DeleteEvents entry) {
        static Page read(ValueInput in) {
            try {
                return new Page(
                        Cursor.read(in),
                        in.readBoolean(),
                        in.readLong(),
                        in.readLong(),
                        DeleteEvents.parseFrom(in.readBytes()));
            } catch (InvalidProtocolBufferException malformed) {
                throw new IllegalArgumentException("malformed deletion entry", malformed);
            }
        }

        byte[] encode() {
            return next.write(ShardResponse.success())
                    .writeBoolean(busy)
                    .writeLong(scanned)
                    .writeLong(matches)
                    .writeBytes(entry.toByteArray())
                    .take();
        }
    }

    private static final DeleteEvents NO_ENTRY = DeleteEvents.getDefaultInstance();

    private final ShardRequest.FindDeletion request;
    private final QueryPlan plan;
    private final EventView view;
    private final ScanThreads threads;
    private final QueryBudget budget;

    // The scan threads change these under this monitor, and the caller reads them between scans.
    private final List<ChunkMatches> found = new ArrayList<>();
    private long scanned;
    private long matches;

    DeletionScan(
            ShardRequest.FindDeletion request,
            EventView view,
            ScanThreads threads,
            QueryBudget budget) {
        this.request = request;
        this.view = view;
        this.threads = threads;
        this.budget = budget;
        plan = request.scope().plan();
        if (plan.selection().needsTransforms(List.of()))
            throw new IllegalStateException("a filter before delete does not run on whole chunks");
    }

    Page run() {
        Cursor start = request.cursor();
        long last = Math.min(start.lastSequence, view.lastSequence());
        var unmoved = new Cursor(start.stream, start.afterSequence, last);
        for (StreamSummary summary : plan.streams().select(view)) {
            String stream = summary.name();
            if (stream.compareTo(start.stream) < 0) continue;
            var range =
                    new EventRange(
                            request.scope().minTimeNanos(),
                            request.scope().maxTimeNanos(),
                            stream.equals(start.stream) ? start.afterSequence : 0,
                            last);
            var end = new Cursor(stream, scan(stream, range), last);
            if (matches == 0) continue;
            if (request.dryRun()) return new Page(end, false, scanned, matches, NO_ENTRY);
            if (!view.acceptsDeletion()) break;
            return new Page(
                    end,
                    false,
                    scanned,
                    matches,
                    threads.call(budget, () -> view.describeDeletion(stream, found)));
        }
        return new Page(unmoved, matches > 0, scanned, 0, NO_ENTRY);
    }

    /** Returns the sequence number up to which the stream was read. */
    private long scan(String stream, EventRange range) {
        var visitor = new StreamVisitor(range);
        new ChunkScan<>(view, StreamFilter.of(stream), range, plan.selection(), visitor)
                .run(threads, budget);
        long end = isFull() ? visitor.startedSequence : range.lastSequence();
        visitor.countPruned(end);
        return end;
    }

    private synchronized boolean isFull() {
        return !request.dryRun() && (found.size() >= PAGE_CHUNKS || matches >= PAGE_EVENTS);
    }

    /**
     * The next page resumes after a sequence number, so a page includes all chunks that overlap
     * each other, or none of them.
     */
    private final class StreamVisitor implements ScanVisitor<EventRange> {
        private final EventRange range;

        /**
         * The pruned events that may be beyond this page, by the first sequence number of their
         * node.
         */
        private final TreeMap<Long, Long> pruned = new TreeMap<>();

        private long startedSequence;

        StreamVisitor(EventRange range) {
            this.range = range;
        }

        @Override
        public EventRange newWorker() {
            return range;
        }

        @Override
        public boolean mayStopEarly() {
            return !request.dryRun();
        }

        @Override
        public boolean trySkip(String stream, ChunkTree node) {
            if (!isFull() && pruned.size() > PRUNED_NODES_MAX) countPruned(Long.MAX_VALUE);
            return isBeyondPage(node.extent().firstSequence());
        }

        private synchronized boolean isBeyondPage(long sequence) {
            return sequence > startedSequence && isFull();
        }

        @Override
        public synchronized void onPruned(
                String stream, ChunkTree node, ToLongFunction<EventRange> events) {
            pruned.merge(node.extent().firstSequence(), events.applyAsLong(range), Long::sum);
        }

        void countPruned(long lastSequence) {
            for (long events : pruned.headMap(lastSequence, true).values()) scanned += events;
            pruned.clear();
        }

        @Override
        public List<ScanTask<EventRange>> plan(
                EventRange worker, String stream, ChunkTree.Leaf leaf, List<EventChunk> listed) {
            List<EventChunk> chunks =
                    listed.stream()
                            .sorted(Comparator.comparingLong(EventChunk::firstSequence))
                            .toList();
            var tasks = new ArrayList<ScanTask<EventRange>>();
            for (int from = 0, to = 0; from < chunks.size(); from = to) {
                long last = chunks.get(from).firstSequence();
                while (to < chunks.size() && chunks.get(to).firstSequence() <= last)
                    last = Math.max(last, chunks.get(to++).lastSequence());
                for (EventChunk chunk : chunks.subList(from, to))
                    tasks.add(task(new StreamChunk(stream, chunk), last));
            }
            return tasks;
        }

        private ScanTask<EventRange> task(StreamChunk source, long overlapEnd) {
            return new ScanTask<>(
                    List.of(source.chunk()),
                    _ -> {
                        if (tryStart(source.chunk(), overlapEnd)) read(source, range);
                    });
        }

        private synchronized boolean tryStart(EventChunk chunk, long overlapEnd) {
            if (isBeyondPage(chunk.firstSequence())) return false;
            startedSequence = Math.max(startedSequence, overlapEnd);
            return true;
        }

        @Override
        public boolean needs(List<EventChunk> chunks) {
            return !isBeyondPage(chunks.getFirst().firstSequence());
        }
    }

    private void read(StreamChunk source, EventRange range) {
        try (ChunkReader reader = source.chunk().open()) {
            BitSet rows = range.rows(source.chunk(), reader);
            int inRange = rows.cardinality();

            plan.selection().filter(source.stream(), reader, rows);
            long[] sequences =
                    request.dryRun()
                            ? new long[0]
                            : rows.stream().mapToLong(reader::sequence).toArray();
            budget.reserve((long) MATCH_BYTES * sequences.length);
            synchronized (this) {
                scanned += inRange;
                matches += rows.cardinality();
                if (sequences.length > 0) found.add(new ChunkMatches(source.chunk(), sequences));
            }
        }
    }
}
