package io.lynse.query.execution;

import io.lynse.events.model.LogEvent;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.Pending;
import io.lynse.query.source.RemoteChunks;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Runs tasks in order, and fetches their remote chunks ahead. The chunks of a <i>batch</i> of
 * consecutive tasks are requested together, so adjacent chunks share a request. A batch's buffers
 * are freed after its last task.
 */
final class ChunkReadAhead {
    private static final int BATCH_BYTES = 4 << 20;
    private static final int BATCH_CHUNKS_MAX = 128;
    private static final int BATCHES_MAX = 4;
    private static final int BATCH_CHUNKS_MIN = 2;
    private static final int GROWTH = 4;

    /** Beyond this size, a scan that may stop soon requests half as many chunks as it has read. */
    private static final int SPECULATIVE_CHUNKS = 16;

    private final Predicate<List<EventChunk>> needs;
    private final BooleanSupplier mayStopSoon;
    private RemoteChunks.Part part;
    private int batchChunks;
    private boolean isFullSize;
    private long startedChunks;

    /**
     * @param firstChunks the size of the first batch. Until the batches have their full size, each
     *     is requested only when the tasks reach it.
     * @param columns see {@link ScanVisitor#columns}
     * @param needs see {@link ScanVisitor#needs}
     */
    ChunkReadAhead(
            int firstChunks,
            BooleanSupplier mayStopSoon,
            @Nullable Set<String> columns,
            Predicate<List<EventChunk>> needs) {
        this.needs = needs;
        this.mayStopSoon = mayStopSoon;
        part =
                columns == null
                        ? new RemoteChunks.Part.Whole()
                        : new RemoteChunks.Part.Columns(columns);
        // The first chunks show whether the columns suffice.
        batchChunks =
                columns != null
                        ? BATCH_CHUNKS_MIN
                        : Math.clamp(firstChunks, BATCH_CHUNKS_MIN, BATCH_CHUNKS_MAX);
    }

    <W> void run(List<ScanTask<W>> tasks, ScanWorkers<W> workers) {
        if (tasks.isEmpty()) return;
        if (tasks.stream().allMatch(task -> task.chunks().getFirst().remote() == null)) {
            workers.forEach(tasks, (worker, task) -> task.action().accept(worker));
            return;
        }
        if (part instanceof RemoteChunks.Part.Columns) {
            var directories = new RemoteChunks.Part.Directories(part);
            workers.forEachStarted(
                    List.copyOf(bySegment(tasks).entrySet()),
                    each -> each.getKey().prefetch(each.getValue(), directories));
        }
        try (var window = new Window(tasks)) {
            workers.forEach(
                    IntStream.range(0, tasks.size()).boxed().toList(),
                    (worker, index) -> {
                        Batch batch = window.advanceTo(index);
                        tasks.get(index).action().accept(worker);
                        window.onDone(batch, tasks.get(index));
                    });
        }
    }

    /** Tries the times first, which a query needs at the ends of its range. */
    private static RemoteChunks.Part widen(RemoteChunks.Part part) {
        if (!(part instanceof RemoteChunks.Part.Columns(Set<String> fields))
                || fields.contains(LogEvent.TIME)) return new RemoteChunks.Part.Whole();
        var wider = new HashSet<>(fields);
        wider.add(LogEvent.TIME);
        return new RemoteChunks.Part.Columns(wider);
    }

    private Map<RemoteChunks, List<EventChunk>> bySegment(List<? extends ScanTask<?>> tasks) {
        var chunks = new LinkedHashMap<RemoteChunks, List<EventChunk>>();
        for (ScanTask<?> task : tasks) {
            RemoteChunks remote = task.chunks().getFirst().remote();
            if (remote != null && needs.test(task.chunks()))
                chunks.computeIfAbsent(remote, _ -> new ArrayList<>()).addAll(task.chunks());
        }
        return chunks;
    }

    /**
     * @param end the index after the batch's last task
     */
    private record Batch(
            int end, RemoteChunks.Part part, AtomicInteger unfinished, List<Pending<?>> reads) {}

    /** The unfinished batches of a list of tasks. Thread-safe. */
    private final class Window implements AutoCloseable {
        private final List<? extends ScanTask<?>> tasks;
        private final List<Batch> batches = new ArrayList<>();
        private int end;

        Window(List<? extends ScanTask<?>> tasks) {
            this.tasks = tasks;
        }

        /** Starts the batch of a task, and possibly later ones. Returns the task's batch. */
        synchronized Batch advanceTo(int index) {

            while (end <= index
                    || (isFullSize && end < tasks.size() && batches.size() < BATCHES_MAX))
                startBatch();
            return batches.stream().filter(batch -> index < batch.end).findFirst().orElseThrow();
        }

        private void startBatch() {
            int chunksMax =
                    mayStopSoon.getAsBoolean()
                            ? (int)
                                    Math.min(
                                            batchChunks,
                                            Math.max(SPECULATIVE_CHUNKS, startedChunks / 2))
                            : batchChunks;
            int start = end;
            int chunks = 0;
            long bytes = 0;
            while (end < tasks.size() && chunks < chunksMax && bytes < BATCH_BYTES) {
                List<EventChunk> next = tasks.get(end++).chunks();
                RemoteChunks remote = next.getFirst().remote();
                if (remote == null || !needs.test(next)) continue;
                chunks += next.size();
                for (EventChunk chunk : next) bytes += remote.storedBytes(chunk);
            }
            if (chunks > 0) {
                isFullSize = chunksMax == BATCH_CHUNKS_MAX;
                startedChunks += chunks;
                batchChunks = Math.min(GROWTH * chunksMax, BATCH_CHUNKS_MAX);
            }
            var batch = new Batch(end, part, new AtomicInteger(end - start), new ArrayList<>());
            batches.add(batch);
            bySegment(tasks.subList(start, end))
                    .forEach((remote, wanted) -> batch.reads.add(remote.prefetch(wanted, part)));
        }

        synchronized void onDone(Batch batch, ScanTask<?> task) {
            RemoteChunks remote = task.chunks().getFirst().remote();
            // An incomplete list of columns would otherwise cost a round trip for each chunk.
            if (remote != null
                    && batch.part.equals(part)
                    && task.chunks().stream().anyMatch(remote::hasMissedReadAhead))
                part = widen(part);
            if (batch.unfinished.decrementAndGet() > 0) return;
            batches.remove(batch);
            batch.reads.forEach(Pending::close);
        }

        @Override
        public synchronized void close() {
            for (Batch batch : batches) batch.reads.forEach(Pending::close);
        }
    }
}
