package io.lynse.query.execution;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.ChunkMatches;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventSource;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamSummary;
import io.lynse.wire.v1.DeleteEvents;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** A shard whose events are in memory. Each call of {@link #append} adds one chunk. */
final class InMemoryShard implements QueryShard, EventSource {
    private static final AtomicLong VERSIONS = new AtomicLong();

    final AtomicInteger openedChunks = new AtomicInteger();
    final AtomicInteger openViews = new AtomicInteger();
    final AtomicInteger calls = new AtomicInteger();
    final AtomicInteger largestResponse = new AtomicInteger();
    volatile Runnable beforeCall = () -> {};
    volatile Runnable beforeOpen = () -> {};

    private final String name;
    private final ShardQueryExecutor executor;
    private final List<StreamChunk> chunks = new ArrayList<>();
    private long lastSequence;
    private long version = VERSIONS.incrementAndGet();

    InMemoryShard(String name, ShardQueryExecutor executor) {
        this.name = name;
        this.executor = executor;
    }

    /** Returns an event with the given pairs of a field name and a value. */
    static LogEvent event(long second, Object... fields) {
        LogEvent event = new LogEvent().reset("event " + second).setTime(second * 1_000_000_000L);
        for (int i = 0; i < fields.length; i += 2) {
            FieldType type =
                    switch (fields[i + 1]) {
                        case String _ -> FieldType.STRING;
                        case Double _ -> FieldType.DOUBLE;
                        default -> FieldType.LONG;
                    };
            event.set((String) fields[i], type, fields[i + 1].toString());
        }
        return event;
    }

    void append(LogEvent... events) {
        append("main", List.of(events));
    }

    synchronized void append(String stream, List<LogEvent> events) {
        var writer = new EventBatchWriter();
        events.forEach(writer::add);
        var batch = new BatchChunk.Numbered(lastSequence + 1, EventBatch.parse(writer.toBytes()));
        chunks.add(new StreamChunk(stream, new ObservedChunk(new BatchChunk(List.of(batch)))));
        lastSequence += events.size();
        version = VERSIONS.incrementAndGet();
        notifyAll();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public byte[] execute(byte[] request, Deadline deadline) {
        calls.incrementAndGet();
        beforeCall.run();
        synchronized (this) {
            if (chunks.isEmpty()) return new byte[0];
        }
        byte[] response = executor.execute(request, this, deadline);
        largestResponse.accumulateAndGet(response.length, Math::max);
        return response;
    }

    /** Returns a view of this shard whose requests run on another executor. */
    QueryShard on(ShardQueryExecutor other) {
        return new QueryShard() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public byte[] execute(byte[] request, Deadline deadline) {
                return other.execute(request, InMemoryShard.this, deadline);
            }
        };
    }

    @Override
    public synchronized EventView view() {
        openViews.incrementAndGet();
        return new Frozen(lastSequence, version, List.copyOf(chunks), openViews);
    }

    @Override
    public synchronized void awaitEventsAfter(long sequence, Deadline deadline) {
        try {
            while (lastSequence <= sequence && !deadline.passed())
                wait(deadline.remainingMillis() + 1);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private record Frozen(
            long lastSequence, long version, List<StreamChunk> all, AtomicInteger open)
            implements EventView {
        @Override
        public List<StreamSummary> streams() {
            var events = new TreeMap<String, Long>();
            all.forEach(each -> events.merge(each.stream(), (long) each.chunk().size(), Long::sum));
            return events.entrySet().stream()
                    .map(each ->
                            new StreamSummary(
                                    each.getKey(), each.getValue(), 1, 2, 3, 4, 5, 6, 7, 8))
                    .toList();
        }

        @Override
        public List<EventChunk> chunks(
                String stream, long minTimeNanos, long maxTimeNanos, long afterSequence) {
            return all.stream()
                    .filter(each -> each.stream().equals(stream))
                    .map(StreamChunk::chunk)
                    .filter(chunk -> chunk.maxTimeNanos() >= minTimeNanos)
                    .filter(chunk -> chunk.minTimeNanos() <= maxTimeNanos)
                    .filter(chunk -> chunk.lastSequence() > afterSequence)
                    .toList();
        }

        /** Lists the plain sequence numbers in place of runs. */
        @Override
        public DeleteEvents describeDeletion(String stream, List<ChunkMatches> matches) {
            var entry = DeleteEvents.newBuilder().setStream(stream);
            var block = entry.addBlocksBuilder();
            matches.forEach(each -> LongStream.of(each.sequences()).forEach(block::addRuns));
            return entry.build();
        }

        @Override
        public void close() {
            open.decrementAndGet();
        }
    }

    private final class ObservedChunk implements EventChunk {
        private final EventChunk chunk;

        ObservedChunk(EventChunk chunk) {
            this.chunk = chunk;
        }

        @Override
        public int size() {
            return chunk.size();
        }

        @Override
        public long minTimeNanos() {
            return chunk.minTimeNanos();
        }

        @Override
        public long maxTimeNanos() {
            return chunk.maxTimeNanos();
        }

        @Override
        public long firstSequence() {
            return chunk.firstSequence();
        }

        @Override
        public long lastSequence() {
            return chunk.lastSequence();
        }

        @Override
        public ChunkReader open() {
            beforeOpen.run();
            openedChunks.incrementAndGet();
            return chunk.open();
        }
    }
}
