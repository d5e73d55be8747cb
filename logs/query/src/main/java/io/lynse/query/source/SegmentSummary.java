package io.lynse.query.source;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The fields and the sources of all events of a segment. */
public record SegmentSummary(List<FieldSummary> fields, List<SourceEvents> sources) {
    private static final int ENTRY_BYTES = 64;

    /**
     * The events with one value of {@code _source}.
     *
     * @param source null for the events without the field
     */
    public record SourceEvents(
            @Nullable Object source, long count, long minTimeNanos, long maxTimeNanos) {
        private SourceEvents plus(SourceEvents other) {
            return new SourceEvents(
                    source,
                    count + other.count,
                    Math.min(minTimeNanos, other.minTimeNanos),
                    Math.max(maxTimeNanos, other.maxTimeNanos));
        }
    }

    public SegmentSummary {
        fields = List.copyOf(fields);
        sources = List.copyOf(sources);
    }

    /** Summarizes one chunk. The times are read only if the chunk has several sources. */
    public static SegmentSummary of(EventChunk chunk, ChunkReader reader) {
        FieldColumn column = reader.column(LogEvent.SOURCE);
        int[] codes = column == null ? new int[0] : column.codes();
        if (column == null
                || Arrays.stream(codes, 0, chunk.size()).allMatch(code -> code == codes[0])) {
            Object source = column == null ? null : column.value(codes[0]);
            return new SegmentSummary(
                    reader.fieldSummaries(),
                    List.of(
                            new SourceEvents(
                                    source,
                                    chunk.size(),
                                    chunk.minTimeNanos(),
                                    chunk.maxTimeNanos())));
        }
        long[] times = reader.timesNanos();
        var byCode = new HashMap<Integer, SourceEvents>();
        for (int row = 0; row < chunk.size(); row++) {
            SourceEvents known = byCode.get(codes[row]);
            Object source = known == null ? column.value(codes[row]) : known.source();
            byCode.merge(
                    codes[row],
                    new SourceEvents(source, 1, times[row], times[row]),
                    SourceEvents::plus);
        }
        return new SegmentSummary(reader.fieldSummaries(), List.copyOf(byCode.values()));
    }

    /** Adds up summaries. Not thread-safe. */
    public static final class Total {
        private record FieldKey(String name, FieldType type) {}

        private final Map<FieldKey, Long> fields = new HashMap<>();
        private final Map<@Nullable Object, SourceEvents> sources = new HashMap<>();
        private long heapBytes;

        public void add(SegmentSummary part) {
            for (FieldSummary field : part.fields()) {
                var key = new FieldKey(field.name(), field.type());
                if (!fields.containsKey(key)) heapBytes += entryBytes(field.name());
                fields.merge(key, field.count(), Long::sum);
            }
            for (SourceEvents events : part.sources()) {
                if (!sources.containsKey(events.source())) heapBytes += entryBytes(events.source());
                sources.merge(events.source(), events, SourceEvents::plus);
            }
        }

        /** Estimates the heap size of the total. */
        public long heapBytes() {
            return heapBytes;
        }

        public SegmentSummary toSummary() {
            var summaries = new ArrayList<FieldSummary>();
            fields.forEach(
                    (key, count) -> summaries.add(new FieldSummary(key.name(), key.type(), count)));
            return new SegmentSummary(summaries, List.copyOf(sources.values()));
        }

        private static long entryBytes(@Nullable Object name) {
            return ENTRY_BYTES
                    + (name instanceof String text ? ENTRY_BYTES + 2L * text.length() : 0);
        }
    }
}
