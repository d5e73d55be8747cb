package io.lynse.query.execution;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.source.ChunkMatches;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamSummary;
import io.lynse.wire.v1.DeleteEvents;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * Finds the next events that a deletion selects on one replica. It reads the streams in the order
 * of their names, and each stream in the order of its sequence numbers.
 */
final class DeletionScan {
    private static final int STEP_CHUNKS = 32;

    // A page ends after the step that reaches one of these. They bound the size of the log entry,
    // and the time to build it.
    private static final int PAGE_CHUNKS = 64;
    private static final int PAGE_EVENTS = 100_000;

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
        for (StreamSummary summary : view.streams()) {
            String stream = summary.name();
            if (stream.compareTo(start.stream) < 0 || !plan.readsStream(stream)) continue;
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
        List<StreamChunk> chunks = range.chunks(view, stream::equals);
        chunks.sort(Comparator.comparingLong(each -> each.chunk().firstSequence()));
        long last = 0;
        for (int from = 0, to = 0; from < chunks.size(); from = to) {
            // The next page resumes after a sequence number, so a step includes all overlapping
            // chunks.
            while (to < chunks.size()
                    && (to < from + STEP_CHUNKS || chunks.get(to).chunk().firstSequence() <= last))
                last = Math.max(last, chunks.get(to++).chunk().lastSequence());
            threads.<StreamChunk>forEach(
                    chunks.subList(from, to), budget, () -> source -> read(source, range));
            if (!request.dryRun() && (found.size() >= PAGE_CHUNKS || matches >= PAGE_EVENTS))
                return last;
        }
        return range.lastSequence();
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
