package io.lynse.streams.flush;

import io.lynse.compute.DeferrableWork;
import io.lynse.files.Shortage;
import io.lynse.query.source.BatchChunk;
import io.lynse.storage.resource.TaskGroup;
import io.lynse.streams.block.BlockTotals;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.block.StreamTable;
import io.lynse.streams.block.StreamView;
import io.lynse.streams.commit.StreamManifest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Writes the memtables of one replica to segments. A memtable is flushed when it reaches the
 * threshold, when its block is sealed, when the {@link BufferBudget} is under pressure, when
 * ingestion pauses for a second, and for a commit.
 *
 * <p>The fsync of a small segment takes far longer than writing it, so small memtables are flushed
 * in batches. A segment is published only after the fsyncs of its batch, so every segment that a
 * commit can list is durable.
 *
 * <p>A flush that fails because of a {@link Shortage} changes nothing, and is retried every second.
 */
public final class StreamFlusher implements BufferBudget.Holder, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StreamFlusher.class);
    private static final Duration TICK = Duration.ofSeconds(1);

    /** When ingestion pauses, memtables of this size are flushed, because segments scan faster. */
    private static final long IDLE_FLUSH_BYTES = 1 << 20;

    /** A batch of flushes ends once its memtables have this size. */
    private static final long BATCH_BYTES = 4 << 20;

    private static final int BACKLOG_FACTOR = 2;

    /** A write that needs a flush can wait for one batch. */
    public static final int BATCH_MEMTABLES_MAX = 128;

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
    private final AtomicLong flushesSinceCommit = new AtomicLong();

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
        if (canFlush() && blocks.stream().anyMatch(this::isDue)) requestFlush();
        budget.relieve();
    }

    private long pauseNanos() {
        return System.nanoTime() - appendedAtNanos;
    }

    /** Returns the number of flushes since the last commit, which a replay would repeat. */
    public long flushesSinceCommit() {
        return flushesSinceCommit.get();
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
    public long roomBytes() {
        long limitBytes =
                BACKLOG_FACTOR * Math.min(thresholdBytes, Long.MAX_VALUE / BACKLOG_FACTOR);
        return limitBytes - table.totals().memtableBytesMax();
    }

    @Override
    public void requestFlush() {
        if (requested.compareAndSet(false, true)) tasks.execute(this::flushNext);
    }

    private boolean isDue(EventBlock block) {
        long bytes = block.buffer().heapBytes();
        return bytes >= thresholdBytes
                || (bytes > 0 && block.sealed())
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
            List<EventBlock> batch = dueBatch();
            flush(batch).forEach(StoredSegment::release);
            flushesSinceCommit.addAndGet(batch.size());
            flushed = !batch.isEmpty();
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

    /** Returns the memtables to flush next. The list is empty if no flush is due. */
    private List<EventBlock> dueBatch() {
        EventBlock largest = table.largestMemtable();
        if (largest == null || diskExhausted.getAsBoolean()) return List.of();
        boolean needsMemory = inShortage ? budget.isUnderPressure() : equals(budget.nextToFlush());
        long halfBytes = largest.buffer().heapBytes() / 2;
        Predicate<BlockTotals> isAlsoDue =
                needsMemory
                        ? totals -> totals.memtableBytesMax() > halfBytes
                        : totals -> totals.sealedMemtables() > 0;
        var due = new LinkedHashMap<Long, EventBlock>();
        if (needsMemory || isDue(largest)) due.put(largest.firstSequence(), largest);
        for (EventBlock block : table.firstBlocks(BATCH_MEMTABLES_MAX, isAlsoDue))
            due.putIfAbsent(block.firstSequence(), block);
        return firstBatch(due.values());
    }

    /** A batch releases its memory only at its end, so a large memtable ends the batch. */
    private List<EventBlock> firstBatch(Collection<EventBlock> blocks) {
        var batch = new ArrayList<EventBlock>();
        long remainingBytes = Math.min(thresholdBytes, BATCH_BYTES);
        for (EventBlock block : blocks) {
            batch.add(block);
            remainingBytes -= block.buffer().heapBytes();
            if (remainingBytes <= 0 || batch.size() == BATCH_MEMTABLES_MAX) break;
        }
        return batch;
    }

    /** Returns the new segment of each block. The caller must release the segments. */
    private List<StoredSegment> flush(List<EventBlock> batch) throws IOException {
        assert flushLock.isHeldByCurrentThread();
        if (batch.isEmpty()) return List.of();
        List<StoredSegment> segments =
                output.writeAll(batch.stream().map(this::memtableOf).toList());
        for (int i = 0; i < batch.size(); i++) {
            assert batch.get(i).isFlushedIn(segments.get(i)) : "a flush would change the events";
            table.publishFlush(batch.get(i), segments.get(i));
            counters.flushes().increment();
            counters.flushedBytes().add(segments.get(i).description().bytes());
        }
        inShortage = false;
        budget.onReleased();
        batch.forEach(callbacks.onFlushed);
        return segments;
    }

    /** The encoding gives way to requests, as long as that delays no write. */
    private SegmentOutput.Content memtableOf(EventBlock block) {
        return writer -> {
            List<BatchChunk.Numbered> batches = block.buffer().batches();
            var schedule =
                    new FlushSchedule(
                            batches.stream().mapToLong(each -> each.batch().count()).sum(),
                            budget.roomBytes());
            new DeferrableWork(() -> schedule.isAhead(writer.encodedEvents(), budget.roomBytes()))
                    .run(() -> {
                        for (BatchChunk.Numbered each : batches)
                            writer.add(each.firstSequence(), each.batch());
                        writer.writeWindow();
                    });
        };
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
        var written = new HashMap<Long, StoredSegment>();
        flushLock.lock();
        try (StreamView view = table.view()) {
            Map<String, List<EventBlock>> blocksByStream = view.blocksByStream();
            flushView(blocksByStream.values().stream().flatMap(List::stream).toList(), written);
            var streams = new ArrayList<StreamManifest.ListedStream>();
            for (Map.Entry<String, List<EventBlock>> stream : blocksByStream.entrySet()) {
                var blocks = new ArrayList<StreamManifest.ListedBlock>();
                for (EventBlock block : stream.getValue()) {
                    StoredSegment segment = written.get(block.firstSequence());
                    blocks.add((segment == null ? block : block.withFlushed(segment)).listed());
                }
                streams.add(new StreamManifest.ListedStream(stream.getKey(), blocks));
            }

            if (!written.isEmpty()) callbacks.onAllFlushed.run();
            writer.write(view, streams);
            flushesSinceCommit.set(0);
            inShortage = false;
            return true;
        } catch (IOException | RuntimeException | Error failure) {
            onFailure(failure);
            return false;
        } finally {
            flushLock.unlock();
            written.values().forEach(StoredSegment::release);
            if (canFlush() && bufferedBytes() > 0) requestFlush();
        }
    }

    /**
     * Flushes the memtables of a view. Between two batches, it also runs the flushes that later
     * entries have made due, because the apply thread may be waiting for them.
     *
     * @param written receives the segments of the view, by the first sequence number of the block
     */
    private void flushView(List<EventBlock> blocks, Map<Long, StoredSegment> written)
            throws IOException {
        var pending = new LinkedHashMap<Long, EventBlock>();
        for (EventBlock block : blocks) {
            if (!block.buffer().isEmpty()) pending.put(block.firstSequence(), block);
        }
        for (boolean dueFirst = false; !pending.isEmpty(); dueFirst = !dueFirst) {
            // The segment of a pending block must end with the view. Later events get another one.
            List<EventBlock> batch =
                    dueFirst
                            ? dueBatch().stream()
                                    .map(due -> pending.getOrDefault(due.firstSequence(), due))
                                    .toList()
                            : firstBatch(pending.values());
            List<StoredSegment> segments = flush(batch);
            for (int i = 0; i < batch.size(); i++) {
                long key = batch.get(i).firstSequence();
                if (pending.remove(key) == null) segments.get(i).release();
                else written.put(key, segments.get(i));
            }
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
