package io.lynse.query.execution;

import io.lynse.query.source.ScanWait;
import io.lynse.query.source.SegmentSummary;
import io.lynse.query.source.SummarizedSegment;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;

/** Answers the part of a request that the summaries of remote segments cover. */
final class SegmentSummaries {
    private static final int PARALLEL_READS = 16;

    private SegmentSummaries() {}

    /**
     * Passes the summary of each segment that is entirely in the range to the consumer, with the
     * name of its stream. Returns the chunks that the caller must still read.
     */
    static List<StreamChunk> consume(
            List<StreamChunk> chunks,
            EventRange range,
            BiConsumer<String, SegmentSummary> consumer) {
        var unread = new ArrayList<StreamChunk>();
        var bySegment = new LinkedHashMap<SummarizedSegment, List<StreamChunk>>();
        for (StreamChunk each : chunks) {
            SummarizedSegment segment = each.chunk().segment();
            if (segment == null || !range.contains(each.chunk())) unread.add(each);
            else bySegment.computeIfAbsent(segment, _ -> new ArrayList<>()).add(each);
        }
        var whole = new ArrayList<SummarizedSegment>();
        bySegment.forEach(
                (segment, inRange) -> {
                    if (inRange.size() == segment.chunkCount()) whole.add(segment);
                    else unread.addAll(inRange);
                });
        Iterator<SummarizedSegment> unstarted = whole.iterator();
        var started = new ArrayDeque<Future<Optional<SegmentSummary>>>();
        for (SummarizedSegment segment : whole) {
            while (started.size() < PARALLEL_READS && unstarted.hasNext())
                started.add(unstarted.next().summary());
            List<StreamChunk> covered = Objects.requireNonNull(bySegment.get(segment));
            ScanWait.await(started.remove(), segment::summary)
                    .ifPresentOrElse(
                            summary -> consumer.accept(covered.getFirst().stream(), summary),
                            () -> unread.addAll(covered));
        }
        return unread;
    }
}
