package io.lynse.streams.flush;

import io.lynse.files.Shortage;
import io.lynse.query.source.BatchChunk;
import io.lynse.storage.resource.TaskGroup;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.block.StreamTable;
import io.lynse.streams.block.StreamView;
import io.lynse.streams.commit.StreamManifest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Writes the memtables of one replica to segments, one at a time. A memtable is flushed when it
 * reaches the threshold, when its block is sealed, when the {@link BufferBudget} is under pressure,
 * when ingestion pauses, and for a commit.
 *
 * <p>A flush that fails because of a {@link Shortage} changes nothing, and is retried every second.
 */
public final class StreamFlusher implements BufferBudget.Holder, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StreamFlusher.class);
    private static final Duration TICK = Duration.ofSeconds(1);

    /** When ingestion pauses, memtables of this size are flushed, because segments scan faster. */
    private static final long IDLE_FLUSH_BYTES = 1 << 20;

    /**
     * A memtable of this size dominates the cost of a query, so a short pause of the whole process
     * suffices. A single group pauses that long between any two pushes.
     */
    private static final long LARGE_BYTES = 4 << 20;

    private static final Duration SHORT_PAUSE = Duration.ofMillis(100);

    private static final int BACKLOG_FACTOR = 2;

    /**
     * The reactions to a flush.
     *
     * @param onFlushed receives a block after a segment is added
     * @param onAllFlushed runs after the flushes of a commit
     * @param onFailure receives failures other than a shortage
     */
    public record Callbacks(
            Consumer<EventBlock> onFlushed, Runnable onAllFlushed, Consumer<Throwable> onFailure) {}

    private final StreamTable table;
    private final SegmentOutput output;
    private final long thresholdBytes;
    private final BufferBudget budget;
    private final TaskGroup tasks;
    private final StreamCounters counters;
    private final Callbacks callbacks;

    private final ReentrantLock flushLock = new ReentrantLock();
    private final AtomicBoolean requested = new AtomicBoolean();
    private volatile BooleanSupplier diskExhausted = () -> false;
    private volatile boolean inShortage;
    private final AtomicBoolean pauseCheckScheduled = new AtomicBoolean();
    private volatile long appendedAtNanos = System.nanoTime();

    public StreamFlusher(
            StreamTable table,
            SegmentOutput output,
            long thresholdBytes,
            BufferBudget budget,
            TaskGroup tasks,
            StreamCounters counters,
            Callbacks callbacks) {
        this.table = table;
        this.output = output;
        this.thresholdBytes = thresholdBytes;
        this.budget = budget;
        this.tasks = tasks;
        this.counters = counters;
        this.callbacks = callbacks;
        budget.add(this);
    }

    public void start(BooleanSupplier exhausted) {
        diskExhausted = exhausted;
        tasks.repeat(this::tick, TICK);
    }

    private void tick() {
        if (bufferedBytes() > 0) requestFlush();
    }

    /**
     * Blocks the apply thread while the budget is exceeded or the flushes have a backlog.
     *
     * @return false if the budget stays exceeded because this replica cannot flush
     */
    public boolean awaitCapacity() {
        budget.awaitCapacity(this);
        return canFlush() || bufferedBytes() == 0 || !budget.isExceeded();
    }

    /** Starts the flushes that are due after an append to the given blocks. */
    public void onAppended(List<EventBlock> blocks) {
        appendedAtNanos = System.nanoTime();
        budget.onAppended(appendedAtNanos);
        if (bufferedBytes() >= LARGE_BYTES && pauseCheckScheduled.compareAndSet(false, true))
            tasks.schedule(this::checkPause, SHORT_PAUSE);
        if (canFlush() && blocks.stream().anyMatch(this::isDue)) requestFlush();
        budget.relieve();
    }

    private void checkPause() {
        Duration remaining = SHORT_PAUSE.minusNanos(budget.pauseNanos());
        if (remaining.isPositive() && bufferedBytes() >= LARGE_BYTES) {
            tasks.schedule(this::checkPause, remaining);
        } else {
            pauseCheckScheduled.set(false);
            if (canFlush()) requestFlush();
        }
    }

    private long pauseNanos() {
        return System.nanoTime() - appendedAtNanos;
    }

    /** Lets {@link #awaitCapacity} try a flush again. */
    public void onSpaceAvailable() {
        inShortage = false;
    }

    @Override
    public long bufferedBytes() {
        return table.bufferedBytes();
    }

    @Override
    public boolean canFlush() {
        return !inShortage && !diskExhausted.getAsBoolean();
    }

    /** One memtable can fill while another is flushed. More would only enlarge the heap. */
    @Override
    public boolean hasBacklog() {
        return table.totals().memtableBytesMax() / BACKLOG_FACTOR >= thresholdBytes;
    }

    @Override
    public void requestFlush() {
        if (requested.compareAndSet(false, true)) tasks.execute(this::flushNext);
    }

    private boolean isDue(EventBlock block) {
        long bytes = block.buffer().heapBytes();
        return bytes >= thresholdBytes
                || (bytes > 0 && block.sealed())
                || (bytes >= LARGE_BYTES && budget.pauseNanos() >= SHORT_PAUSE.toNanos())
                || (bytes >= IDLE_FLUSH_BYTES && pauseNanos() >= TICK.toNanos());
    }

    private void flushNext() {
        if (!flushLock.tryLock()) {
            // Other replicas share this thread, so it must not wait for a checkpoint. The
            // checkpoint
            // repeats the request, unless it has ended in the meantime.
            requested.set(false);
            if (!flushLock.isLocked()) requestFlush();
            return;
        }
        boolean flushed = false;
        try {
            EventBlock block = diskExhausted.getAsBoolean() ? null : nextBlock();
            if (block != null) {
                flush(block).release();
                flushed = true;
            }
        } catch (IOException | RuntimeException | Error failure) {
            onFailure(failure);
        } finally {
            flushLock.unlock();
            // A request during a flush that found nothing is repeated by the next tick or append.
            requested.set(false);
        }
        if (!flushed) return;
        requestFlush();
        budget.relieve();
    }

    private @Nullable EventBlock nextBlock() {
        boolean any = inShortage ? budget.isUnderPressure() : equals(budget.nextToFlush());
        EventBlock largest = table.largestMemtable();
        return largest == null || any || isDue(largest) ? largest : table.anySealedMemtable();
    }

    /** Returns the new segment, which the caller must release. */
    private StoredSegment flush(EventBlock block) throws IOException {
        StoredSegment segment =
                output.write(
                        writer -> {
                            for (BatchChunk.Numbered each : block.buffer().batches())
                                writer.add(each.firstSequence(), each.batch());
                        });
        table.publishFlush(block, segment);
        inShortage = false;
        counters.flushes().increment();
        counters.flushedBytes().add(segment.description().bytes());
        budget.onReleased();
        callbacks.onFlushed.accept(block);
        return segment;
    }

    /** Receives the flushed state. Its segments are retained during the call. */
    public interface CommitWriter {
        void write(StreamView view, List<StreamManifest.ListedStream> streams) throws IOException;
    }

    /**
     * Flushes exactly the events of one view, while later entries are applied.
     *
     * @return false if a flush or the writer failed
     */
    public boolean flushAll(CommitWriter writer) {
        var written = new ArrayList<StoredSegment>();
        flushLock.lock();
        try (StreamView view = table.view()) {
            var streams = new ArrayList<StreamManifest.ListedStream>();
            for (Map.Entry<String, List<EventBlock>> stream : view.blocksByStream().entrySet()) {
                var blocks = new ArrayList<StreamManifest.ListedBlock>();
                for (EventBlock block : stream.getValue()) {
                    if (block.buffer().isEmpty()) {
                        blocks.add(block.listed());
                    } else {
                        written.add(flush(block));
                        blocks.add(block.withFlushed(written.getLast()).listed());
                    }
                }
                streams.add(new StreamManifest.ListedStream(stream.getKey(), blocks));
            }
            if (!written.isEmpty()) callbacks.onAllFlushed.run();
            writer.write(view, streams);
            inShortage = false;
            return true;
        } catch (IOException | RuntimeException | Error failure) {
            onFailure(failure);
            return false;
        } finally {
            flushLock.unlock();
            written.forEach(StoredSegment::release);
            if (canFlush() && bufferedBytes() > 0) requestFlush();
        }
    }

    private void onFailure(Throwable failure) {
        if (!Shortage.anyIsCauseOf(failure)) {
            callbacks.onFailure.accept(failure);
        } else if (!inShortage) {
            inShortage = true;
            log.atWarn().setCause(failure).log("failed to flush log streams; retrying");
        }
        budget.onReleased();
    }

    /** Waits for the running flush. */
    @Override
    public void close() {
        budget.remove(this);
        tasks.closeAndWait();
    }
}
