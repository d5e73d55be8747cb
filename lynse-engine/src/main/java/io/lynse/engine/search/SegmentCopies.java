package io.lynse.engine.search;

import io.lynse.engine.index.kernels.FlatScanner;
import io.lynse.engine.index.kernels.KernelWarmUp;
import io.lynse.engine.index.kernels.SegmentVectors;
import io.lynse.engine.memtable.RecentView;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.View;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.lucene.index.IndexReader.CacheHelper;
import org.apache.lucene.index.LeafReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An optional cache of the quantized vectors of this node's segments. The first search that could use an entry requests it and scans the full vectors. A background thread then quantizes the segment.
 *
 * <p>An entry is keyed by the Lucene <em>core</em>, which all views of a segment share regardless of deletions. It is freed when Lucene closes the core. That cannot happen during a search, which retains its view, or during quantization, which retains the segment. Thread-safe.
 */
public final class SegmentCopies implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SegmentCopies.class);

    /** The maximum number of queued segments. The next search requests a rejected segment again. */
    private static final int QUEUE_MAX = 1_024;

    /** The size threshold once the kernels have been compiled for another segment. Single-row writes leave rows in segments of this size for a long time, and each would take four times longer to scan without quantization. */
    private static final int WARM_ROWS_MIN = 1_024;

    /** The state of one segment. It is pending while {@code ready} is null, unless quantization failed. Failures are not retried. */
    private static final class Copy {
        volatile @Nullable SegmentVectors ready;
        volatile boolean failed;
    }

    private final CopySettings settings;
    private final boolean usable;
    private final Map<Object, Copy> byCore = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final ThreadPoolExecutor maker;
    private boolean warm; // Accessed only by the background thread.
    private volatile boolean warmingUp;
    private volatile boolean closing;
    private volatile boolean made; // Whether any segment has ever been quantized.

    public SegmentCopies(CopySettings settings) {
        this.settings = settings;
        usable = settings.bytesMax() > 0 && FlatScanner.isAvailable();
        maker = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUE_MAX),
                Thread.ofPlatform().daemon().priority(Thread.MIN_PRIORITY).name("lynse-copies").factory());
    }

    /** Returns the segment's vectors if they are quantized, and otherwise requests quantization and returns null. Does not block. The result is valid while the caller retains the view. */
    @Nullable SegmentVectors find(SegmentView segment) {
        MemorySegment mapped = segment.vectors().memory();
        CacheHelper core = segment.reader().getCoreCacheHelper();
        int rowsMin = made ? Math.min(settings.rowsMin(), WARM_ROWS_MIN) : settings.rowsMin();
        if (!usable || segment.size() < rowsMin || mapped == null || core == null) return null;
        Copy known = byCore.get(core.getKey());
        if (known == null) ask(segment.reader(), core, new SegmentVectors(mapped, segment.elements(), segment.size(), segment.dimension()));
        return known == null ? null : known.ready;
    }

    /** Returns how much data one exact search reads. Like a search, this requests any missing quantization. */
    public ScanCost cost(View view) {
        long read = 0;
        for (SegmentView segment : view.segments()) {
            SegmentVectors copied = find(segment);
            read += copied != null ? copied.copyBytes() : (long) segment.size() * segment.dimension() * segment.elements().bytes();
        }
        for (RecentView recent : view.recent()) read += (long) recent.size() * view.dimension() * recent.elements().bytes();
        return new ScanCost(read, pending());
    }

    /** Returns the size of all quantized vectors, including those being built. */
    public long bytes() {
        return bytes.get();
    }

    /** Returns the number of segments that are waiting for quantization. */
    public long pending() {
        return byCore.values().stream().filter(copy -> copy.ready == null && !copy.failed).count();
    }

    /** Stops quantizing and waits until the running task is cancelled. Existing entries live as long as their segments. */
    @Override
    public void close() {
        closing = true;
        maker.shutdownNow();
        boolean interrupted = false;
        while (!maker.isTerminated()) {
            try {
                maker.awaitTermination(1, TimeUnit.MINUTES);
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        if (interrupted) Thread.currentThread().interrupt();
    }

    /** Starts the kernel warm-up in the background, so that the first quantization need not wait for it. */
    public void warmUpSoon() {
        if (!usable) return;
        try {
            warmingUp = true;
            maker.execute(() -> {
                warmUp();
                warmingUp = false;
            });
        } catch (RejectedExecutionException fullOrClosed) {
            warmingUp = false; // The first quantization, if any, does the warm-up instead.
        }
    }

    public boolean isWarmingUp() {
        return warmingUp && !closing;
    }

    private void ask(LeafReader reader, CacheHelper core, SegmentVectors vectors) {
        if (bytes.get() + vectors.copyBytes() > settings.bytesMax()) return;
        var asked = new Copy();
        if (byCore.putIfAbsent(core.getKey(), asked) != null) return;
        try {
            maker.execute(() -> make(reader, core, vectors, asked));
        } catch (RejectedExecutionException fullOrClosed) {
            byCore.remove(core.getKey());
        }
    }

    private void make(LeafReader reader, CacheHelper core, SegmentVectors vectors, Copy copy) {
        if (!reader.tryIncRef()) {
            // This reader is closed. A search on a later reader of the segment will request it again.
            byCore.remove(core.getKey());
            return;
        }
        try (AutoCloseable _ = reader::decRef) {
            if (!reserve(vectors.copyBytes())) {
                byCore.remove(core.getKey());
                return;
            }
            fill(core, vectors, copy);
        } catch (Exception failure) {
            log.atWarn().addKeyValue("segment", reader).setCause(failure).log("failed to release segment after quantization");
        }
    }

    private void fill(CacheHelper core, SegmentVectors vectors, Copy copy) {
        try {
            warmUp();
            vectors.prepare(() -> closing);
            core.addClosedListener(key -> {
                byCore.remove(key);
                free(vectors);
            });
            copy.ready = vectors;
            made = true;
        } catch (CancellationException closed) {
            free(vectors);
        } catch (RuntimeException | Error failure) {
            copy.failed = true;
            free(vectors);
            core.addClosedListener(byCore::remove);
            log.atWarn().addKeyValue("rows", vectors.rows()).setCause(failure).log("failed to quantize segment; its searches will be slower");
        }
    }

    private void free(SegmentVectors vectors) {
        vectors.close();
        bytes.addAndGet(-vectors.copyBytes());
    }

    private boolean reserve(long wanted) {
        if (bytes.addAndGet(wanted) <= settings.bytesMax()) return true;
        bytes.addAndGet(-wanted);
        return false;
    }

    /** Warms up the kernels before the first quantized scan. Until they are compiled, they are slower than the scan that they replace. */
    private void warmUp() {
        if (warm || settings.warmUp().isZero()) return;
        warm = true;
        KernelWarmUp.Outcome outcome = KernelWarmUp.run(settings.warmUp(), () -> closing);
        log.atInfo().addKeyValue("rounds", outcome.rounds()).addKeyValue("spent", outcome.spent()).addKeyValue("settled", outcome.settled())
                .log("kernels warmed up");
    }
}
