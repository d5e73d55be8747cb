package io.lynse.engine.search;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.engine.resources.BudgetUsage;
import io.lynse.engine.vector.kernels.FlatScanner;
import io.lynse.engine.vector.kernels.KernelWarmUp;
import io.lynse.engine.vector.kernels.SegmentVectors;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import org.apache.lucene.index.IndexReader.CacheHelper;
import org.apache.lucene.index.LeafReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An optional cache of the quantized vectors of this node's segments. The first search that could
 * use an entry requests it and scans the full vectors. A background thread then quantizes the
 * segment.
 *
 * <p>An entry is keyed by the Lucene <em>core</em>, which all views of a segment share regardless
 * of deletions. It is freed when Lucene closes the core. That cannot happen during a search, which
 * retains its view, or during quantization, which retains the segment. Thread-safe.
 */
public final class QuantizedVectorCache implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(QuantizedVectorCache.class);

    /** The maximum number of queued segments. The next search requests a rejected segment again. */
    private static final int QUEUE_MAX = 1_024;

    /**
     * The size threshold once the kernels have been compiled for another segment. Single-row writes
     * leave rows in segments of this size for a long time, and each would take four times longer to
     * scan without quantization.
     */
    private static final int WARM_ROWS_MIN = 1_024;

    /**
     * The state of one segment. It is pending while {@code ready} is null, unless quantization
     * failed. Failures are not retried.
     */
    private static final class CacheEntry {
        volatile @Nullable SegmentVectors ready;
        volatile boolean failed;
    }

    private final QuantizationSettings settings;
    private final boolean enabled;
    private final Map<Object, CacheEntry> byCore = new ConcurrentHashMap<>();
    private final MemoryAccount memory;
    private final AtomicLong refusals = new AtomicLong();
    private final ThreadPoolExecutor executor;

    @GuardedBy("this")
    private boolean warm;

    private volatile boolean warmingUp;
    private volatile boolean closing;
    private volatile boolean anyQuantized; // Whether any segment has ever been quantized.

    @SuppressWarnings("ThreadPriorityCheck") // Only a hint. The single thread is the real limit.
    public QuantizedVectorCache(QuantizationSettings settings) {
        this.settings = settings;
        memory =
                MemoryPool.ofThisProcess()
                        .open(MemoryUse.OFF_HEAP_QUANTIZED_VECTORS, settings.bytesMax());
        enabled = settings.bytesMax() > 0 && FlatScanner.isAvailable();
        executor =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(QUEUE_MAX),
                        Thread.ofPlatform()
                                .daemon()
                                .priority(Thread.MIN_PRIORITY)
                                .name("lynse-quantize")
                                .factory());
    }

    /**
     * Returns the segment's vectors if they are quantized, and otherwise requests quantization and
     * returns null. Does not block. The result is valid while the caller retains the view.
     */
    @Nullable SegmentVectors find(SegmentView segment) {
        MemorySegment mapped = segment.vectors().memory();
        CacheHelper core = segment.reader().getCoreCacheHelper();
        if (!isWorthQuantizing(segment.size()) || mapped == null || core == null) return null;
        CacheEntry entry = byCore.get(core.getKey());
        if (entry == null) {
            requestQuantization(
                    segment.reader(),
                    core,
                    new SegmentVectors(
                            mapped, segment.elements(), segment.size(), segment.dimension()));
        }
        return entry == null ? null : entry.ready;
    }

    /** Like {@link #find}, but does not request quantization. */
    @Nullable SegmentVectors findReady(SegmentView segment) {
        CacheHelper core = segment.reader().getCoreCacheHelper();
        CacheEntry entry = core == null ? null : byCore.get(core.getKey());
        return entry == null ? null : entry.ready;
    }

    /** Returns whether quantization is enabled for a segment with this many vectors. */
    public boolean isWorthQuantizing(int rows) {
        int rowsMin =
                anyQuantized ? Math.min(settings.rowsMin(), WARM_ROWS_MIN) : settings.rowsMin();
        return enabled && rows >= rowsMin;
    }

    /**
     * Returns how much data one exact search reads. Like a search, this requests any missing
     * quantization.
     */
    public ScanCost cost(ReadView view) {
        long read = 0;
        for (SegmentView segment : view.segments()) {
            SegmentVectors quantized = find(segment);
            read +=
                    quantized != null
                            ? quantized.quantizedBytes()
                            : (long) segment.size()
                                    * segment.dimension()
                                    * segment.elements().bytes();
        }
        for (MemtableView memtable : view.memtables()) {
            read += (long) memtable.size() * view.dimension() * memtable.elements().bytes();
        }
        return new ScanCost(read, pending());
    }

    /** Returns the size of all quantized vectors, including those being built. */
    public long bytes() {
        return memory.usedBytes();
    }

    /** Returns the use of the budget. Each scan of a segment that does not fit is a refusal. */
    public BudgetUsage usage() {
        return new BudgetUsage(memory.usedBytes(), settings.bytesMax(), refusals.get());
    }

    /** Returns the number of segments that are waiting for quantization. */
    public long pending() {
        return byCore.values().stream()
                .filter(entry -> entry.ready == null && !entry.failed)
                .count();
    }

    /**
     * Stops quantizing and waits until the running task is cancelled. Existing entries live as long
     * as their segments.
     */
    @Override
    public void close() {
        closing = true;
        executor.shutdownNow();
        boolean interrupted = false;
        while (!executor.isTerminated()) {
            try {
                executor.awaitTermination(1, TimeUnit.MINUTES);
            } catch (InterruptedException interruption) {
                interrupted = true;
            }
        }
        if (interrupted) Thread.currentThread().interrupt();
    }

    /**
     * Starts the kernel warm-up in the background, so that the first quantization need not wait for
     * it.
     */
    public void startWarmUp() {
        if (!enabled) return;
        try {
            warmingUp = true;
            executor.execute(
                    () -> {
                        warmUp();
                        warmingUp = false;
                    });
        } catch (RejectedExecutionException rejected) {
            warmingUp = false; // The first quantization, if any, does the warm-up instead.
        }
    }

    public boolean isWarmingUp() {
        return warmingUp && !closing;
    }

    private void requestQuantization(LeafReader reader, CacheHelper core, SegmentVectors vectors) {
        if (memory.usedBytes() + vectors.quantizedBytes() > memory.capacity()) {
            memory.countRefusal();
            refusals.incrementAndGet();
            return;
        }
        var entry = new CacheEntry();
        if (byCore.putIfAbsent(core.getKey(), entry) != null) return;
        try {
            executor.execute(() -> quantize(reader, core, vectors, entry));
        } catch (RejectedExecutionException rejected) {
            byCore.remove(core.getKey());
        }
    }

    private void quantize(
            LeafReader reader, CacheHelper core, SegmentVectors vectors, CacheEntry entry) {
        if (!reader.tryIncRef()) {
            // This reader is closed. A search on a later reader of the segment will request it
            // again.
            byCore.remove(core.getKey());
            return;
        }
        try (AutoCloseable _ = reader::decRef) {
            if (!memory.tryReserve(vectors.quantizedBytes())) {
                byCore.remove(core.getKey());
                return;
            }
            buildEntry(core, vectors, entry);
        } catch (Exception failure) {
            log.atWarn()
                    .addKeyValue("segment", reader)
                    .setCause(failure)
                    .log("failed to release segment after quantization");
        }
    }

    private void buildEntry(CacheHelper core, SegmentVectors vectors, CacheEntry entry) {
        try {
            warmUp();
            vectors.prepare(() -> closing);
            core.addClosedListener(
                    key -> {
                        byCore.remove(key);
                        free(vectors);
                    });
            entry.ready = vectors;
            anyQuantized = true;
        } catch (CancellationException closed) {
            free(vectors);
        } catch (RuntimeException | Error failure) {
            entry.failed = true;
            free(vectors);
            core.addClosedListener(byCore::remove);
            log.atWarn()
                    .addKeyValue("rows", vectors.rows())
                    .setCause(failure)
                    .log("failed to quantize segment; its searches will be slower");
        }
    }

    private void free(SegmentVectors vectors) {
        vectors.close();
        memory.release(vectors.quantizedBytes());
    }

    /**
     * Warms up the kernels before the first quantized scan. Until they are compiled, they are
     * slower than the scan that they replace.
     */
    public synchronized void warmUp() {
        if (warm || settings.warmUp().isZero()) return;
        warm = true;
        KernelWarmUp.Outcome outcome = KernelWarmUp.run(settings.warmUp(), () -> closing);
        log.atInfo()
                .addKeyValue("rounds", outcome.rounds())
                .addKeyValue("spent", outcome.spent())
                .addKeyValue("settled", outcome.settled())
                .log("kernels warmed up");
    }
}
