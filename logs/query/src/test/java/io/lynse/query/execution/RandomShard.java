package io.lynse.query.execution;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventSource;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamSummary;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** An immutable shard that stores its events in batches and chunks of random sizes. */
final class RandomShard implements EventSource, EventView {
    private static final AtomicLong VERSIONS = new AtomicLong();
    private static final Set<String> NOT_STORED = Set.of("_time", "_raw", "index");

    private final long version = VERSIONS.incrementAndGet();
    private final Map<String, List<EventChunk>> chunks = new TreeMap<>();
    private long lastSequence;

    RandomShard(List<Map<String, Object>> events, Random random) {
        var pending = new TreeMap<String, List<Map<String, Object>>>();
        for (var event : events)
            pending.computeIfAbsent(String.valueOf(event.get("index")), _ -> new ArrayList<>())
                    .add(event);
        int batchSizeMax = RandomEvents.pick(random, List.of(1, 5, 100));
        while (!pending.isEmpty()) {
            String stream = RandomEvents.pick(random, List.copyOf(pending.keySet()));
            List<Map<String, Object>> rest = Objects.requireNonNull(pending.get(stream));
            var batches = new ArrayList<BatchChunk.Numbered>();
            do {
                var writer = new EventBatchWriter();
                for (int i = random.nextInt(batchSizeMax); i >= 0 && !rest.isEmpty(); i--)
                    writer.add(encode(rest.removeFirst()));
                batches.add(
                        new BatchChunk.Numbered(
                                lastSequence + 1, EventBatch.parse(writer.toBytes())));
                lastSequence += writer.count();
            } while (!rest.isEmpty() && random.nextBoolean());
            chunks.computeIfAbsent(stream, _ -> new ArrayList<>()).add(new BatchChunk(batches));
            if (rest.isEmpty()) pending.remove(stream);
        }
        chunks.values().forEach(list -> Collections.shuffle(list, random));
    }

    /** Leaves some segments without a hash, like memtables. Each call has the same layout. */
    @Override
    public List<ChunkTree> chunkTrees(
            String stream, long minTimeNanos, long maxTimeNanos, long afterSequence) {
        var layout = new Random(lastSequence);
        List<EventChunk> all = chunks.getOrDefault(stream, List.of());
        var selected = new HashSet<>(chunks(stream, minTimeNanos, maxTimeNanos, afterSequence));
        var leaves = new ArrayList<ChunkTree>();
        for (int from = 0, to; from < all.size(); from = to) {
            to = Math.min(all.size(), from + 1 + layout.nextInt(4));
            List<EventChunk> segment = all.subList(from, to);
            Extent extent = segment.stream().map(Extent::of).reduce(Extent.EMPTY, Extent::plus);
            OptionalLong hash =
                    layout.nextInt(8) > 0 ? OptionalLong.of(version) : OptionalLong.empty();
            List<EventChunk> listed = segment.stream().filter(selected::contains).toList();
            if (!listed.isEmpty())
                leaves.add(new ChunkTree.Leaf(extent, hash, false, false, () -> () -> listed));
        }
        return leaves;
    }

    static long nanos(Map<String, Object> event) {
        return ChronoUnit.NANOS.between(
                Instant.EPOCH, (Instant) Objects.requireNonNull(event.get("_time")));
    }

    private static LogEvent encode(Map<String, Object> fields) {
        var event = new LogEvent().reset(String.valueOf(fields.get("_raw"))).setTime(nanos(fields));
        fields.forEach((name, value) -> {
            if (NOT_STORED.contains(name)) return;
            FieldType type =
                    switch (value) {
                        case Long _ -> FieldType.LONG;
                        case Double _ -> FieldType.DOUBLE;
                        case Boolean _ -> FieldType.BOOLEAN;
                        default -> FieldType.STRING;
                    };
            event.set(name, type, value.toString());
        });
        return event;
    }

    @Override
    public EventView view() {
        return this;
    }

    @Override
    public void awaitEventsAfter(long sequence, Deadline deadline) {}

    @Override
    public long lastSequence() {
        return lastSequence;
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public List<StreamSummary> streams() {
        var streams = new ArrayList<StreamSummary>();
        chunks.forEach((name, list) -> {
            long events = list.stream().mapToLong(EventChunk::size).sum();
            long min = list.stream().mapToLong(EventChunk::minTimeNanos).min().orElseThrow();
            long max = list.stream().mapToLong(EventChunk::maxTimeNanos).max().orElseThrow();
            streams.add(new StreamSummary(name, events, events, 0, 0, 1, 0, min, max, 0));
        });
        return streams;
    }

    @Override
    public List<EventChunk> chunks(
            String stream, long minTimeNanos, long maxTimeNanos, long afterSequence) {
        return chunks.getOrDefault(stream, List.of()).stream()
                .filter(chunk -> chunk.maxTimeNanos() >= minTimeNanos)
                .filter(chunk -> chunk.minTimeNanos() <= maxTimeNanos)
                .filter(chunk -> chunk.lastSequence() > afterSequence)
                .toList();
    }

    @Override
    public void close() {}
}
