package io.lynse.engine.vector.quantized;

import io.lynse.engine.derived.lifecycle.DerivedIndexes;
import io.lynse.engine.derived.lifecycle.IndexKind;
import io.lynse.engine.derived.lifecycle.IndexThreads;
import io.lynse.engine.derived.lifecycle.IndexWork;
import io.lynse.engine.derived.lifecycle.SegmentIndexes;
import io.lynse.engine.derived.sidecar.SegmentSidecars;
import io.lynse.engine.derived.sidecar.SidecarDirectory;
import io.lynse.engine.derived.sidecar.SidecarFile;
import io.lynse.engine.resources.BudgetUsage;
import io.lynse.engine.resources.IndexBudget;
import io.lynse.engine.row.RowDocument;
import io.lynse.engine.vector.MappedVectors;
import io.lynse.engine.vector.kernels.FlatScanner;
import io.lynse.engine.vector.kernels.KernelWarmUp;
import io.lynse.engine.vector.kernels.SegmentVectors;
import io.lynse.memory.MemoryUse;
import io.lynse.storage.resource.TaskGroup;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.LeafReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Quantizes the main vectors of a node's segments for {@link DerivedIndexes}. The first search that
 * could use the result requests it, and scans the full vectors. Thread-safe.
 *
 * <p>A large segment also stores the result, and loads it when its collection is opened. The file
 * is copied into memory and verified in the same pass. A mapped page could be read again from a
 * failing disk, and an exact search would then silently skip rows.
 */
public final class VectorQuantizer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(VectorQuantizer.class);

    /**
     * The size threshold once the kernels have been compiled for another segment. Single-row writes
     * leave rows in segments of this size for a long time, and each would take four times longer to
     * scan without quantization.
     */
    private static final int WARM_ROWS_MIN = 1_024;

    private static final Duration WARM_UP_POLL_INTERVAL = Duration.ofMillis(10);

    private final QuantizationSettings settings;
    private final boolean enabled;
    private final IndexBudget memory;
    private final Set<QuantizedSegment> pending = ConcurrentHashMap.newKeySet();
    private final TaskGroup warmUps;
    private final ReentrantLock warmUpLock = new ReentrantLock();
    private volatile boolean warm;
    private volatile boolean warmingUp;
    private volatile boolean closing;
    private volatile boolean anyQuantized; // Whether any segment has ever been quantized.

    public VectorQuantizer(QuantizationSettings settings, IndexThreads threads) {
        this.settings = settings;
        warmUps = threads.newBuildGroup(IndexKind.QUANTIZED_VECTORS);
        memory = new IndexBudget(MemoryUse.OFF_HEAP_QUANTIZED_VECTORS, settings.bytesMax());
        enabled = settings.bytesMax() > 0 && FlatScanner.isAvailable();
    }

    /** Returns an instance that quantizes nothing, and needs no closing. */
    public static VectorQuantizer disabled(IndexThreads threads) {
        return new VectorQuantizer(QuantizationSettings.defaults().disabled(), threads);
    }

    /**
     * Adds this kind of index to a collection.
     *
     * @param usesFiles whether to load the existing files without waiting for a search. Otherwise
     *     they are deleted, and none is written.
     */
    public void register(DerivedIndexes indexes, LongPredicate hasSpaceFor, boolean usesFiles) {
        indexes.register(
                IndexKind.QUANTIZED_VECTORS,
                reader -> {
                    var created =
                            new QuantizedSegment(
                                    indexes,
                                    SegmentSidecars.require(reader),
                                    usesFiles ? hasSpaceFor : _ -> false);
                    if (!created.segment.hadFiles(SidecarDirectory.QUANTIZED_SUFFIX))
                        return created;
                    if (enabled && usesFiles) {
                        created.want();
                    } else {
                        created.deleteFiles();
                    }
                    return created;
                },
                () -> {});
    }

    /** Like {@link #findReady}, but requests a missing quantization. Does not block. */
    public @Nullable SegmentVectors find(LeafReader segment, MappedVectors vectors, int dimension) {
        if (!isWorthQuantizing(segment.maxDoc()) || vectors.memory() == null) return null;
        if (!(DerivedIndexes.find(segment, IndexKind.QUANTIZED_VECTORS)
                instanceof QuantizedSegment quantized)) return null;
        if (!quantized.isWanted
                && memory.admits(SegmentVectors.quantizedBytes(segment.maxDoc(), dimension))) {
            quantized.want();
            quantized.indexes.update(IndexKind.QUANTIZED_VECTORS);
        }
        return quantized.ready;
    }

    /**
     * Returns the segment's vectors if they are quantized. The result is valid while the segment is
     * open.
     */
    public @Nullable SegmentVectors findReady(LeafReader segment) {
        return enabled
                        && DerivedIndexes.find(segment, IndexKind.QUANTIZED_VECTORS)
                                instanceof QuantizedSegment quantized
                ? quantized.ready
                : null;
    }

    /** Returns whether quantization is enabled for a segment with this many vectors. */
    public boolean isWorthQuantizing(int rows) {
        int rowsMin =
                anyQuantized ? Math.min(settings.rowsMin(), WARM_ROWS_MIN) : settings.rowsMin();
        return enabled && rows >= rowsMin;
    }

    /** Returns the size of all quantized vectors, including those being built. */
    public long bytes() {
        return usage().bytes();
    }

    /** Returns the use of the budget. Each scan of a segment that does not fit is a refusal. */
    public BudgetUsage usage() {
        return memory.usage();
    }

    /** Returns the number of segments that are waiting for quantization. */
    public long pending() {
        return pending.size();
    }

    /** Cancels the warm-up, and waits for it. Quantized vectors live as long as their segments. */
    @Override
    public void close() {
        closing = true;
        warmUps.closeAndWait();
    }

    /**
     * Starts the kernel warm-up in the background, so that the first quantization need not wait for
     * it.
     */
    public void startWarmUp() {
        if (!enabled) return;
        warmingUp = true;
        warmUps.execute(() -> {
            warmUp(() -> false);
            warmingUp = false;
        });
    }

    public boolean isWarmingUp() {
        return warmingUp && !closing;
    }

    /**
     * Warms up the kernels before the first quantized scan. Until they are compiled, they are
     * slower than the scan that they replace.
     */
    public void warmUp(BooleanSupplier isCancelled) {
        while (!warmUpLock.tryLock()) {
            if (isCancelled.getAsBoolean()) return;
            LockSupport.parkNanos(WARM_UP_POLL_INTERVAL.toNanos());
        }
        try {
            if (warm || settings.warmUp().isZero()) return;
            KernelWarmUp.Outcome outcome =
                    KernelWarmUp.run(
                            settings.warmUp(), () -> closing || isCancelled.getAsBoolean());
            if (isCancelled.getAsBoolean()) return;
            warm = true;
            log.atInfo()
                    .addKeyValue("rounds", outcome.rounds())
                    .addKeyValue("spent", outcome.spent())
                    .addKeyValue("settled", outcome.settled())
                    .log("kernels warmed up");
        } finally {
            warmUpLock.unlock();
        }
    }

    private final class QuantizedSegment implements SegmentIndexes {
        private final DerivedIndexes indexes;
        private final SegmentSidecars segment;
        private final LongPredicate hasSpaceFor;
        private volatile boolean isWanted;
        private volatile @Nullable SegmentVectors ready;

        QuantizedSegment(
                DerivedIndexes indexes, SegmentSidecars segment, LongPredicate hasSpaceFor) {
            this.indexes = indexes;
            this.segment = segment;
            this.hasSpaceFor = hasSpaceFor;
        }

        synchronized void want() {
            if (!isWanted) pending.add(this);
            isWanted = true;
        }

        @Override
        public boolean isCurrent() {
            return !isWanted || ready != null;
        }

        @Override
        public void open(IndexWork work) {
            // The build reads the file, because the warm-up would delay the loads of other indexes.
        }

        @Override
        public void build(IndexWork work) throws IOException {
            try {
                FloatVectorValues values = work.segment().getFloatVectorValues(RowDocument.VECTOR);
                var mapped = MappedVectors.of(values);
                if (mapped.memory() != null
                        && memory.tryReserve(
                                SegmentVectors.quantizedBytes(values.size(), values.dimension()))) {
                    loadOrQuantize(
                            new SegmentVectors(
                                    mapped.memory(),
                                    mapped.elements(),
                                    values.size(),
                                    values.dimension()),
                            work);
                } else {
                    isWanted = false; // A later search repeats the request.
                }
            } finally {
                pending.remove(this);
            }
        }

        private void loadOrQuantize(SegmentVectors vectors, IndexWork work) {
            var file =
                    new SidecarFile(
                            segment,
                            SidecarDirectory.QUANTIZED_SUFFIX,
                            SegmentVectors.QUANTIZED_VERSION,
                            SegmentVectors.quantizedLayout());
            boolean isStored;
            try {
                warmUp(work.isCancelled());
                isStored = load(file, vectors, work);
                if (!isStored) vectors.prepare(work.isCancelled());
            } catch (RuntimeException | Error failure) {
                free(vectors);
                throw failure;
            }
            ready = vectors;
            anyQuantized = true;
            if (!isStored && vectors.rows() >= settings.rowsMin()) store(file, vectors, work);
        }

        private static boolean load(SidecarFile file, SegmentVectors vectors, IndexWork work) {
            try {
                if (file.read(in -> vectors.readQuantized(in, work::checkCancelled))) return true;
            } catch (IOException unreadable) {
                log.atWarn()
                        .setCause(unreadable)
                        .log("failed to read quantized vectors; computing them again");
            }
            vectors.discardQuantized();
            return false;
        }

        private void store(SidecarFile file, SegmentVectors vectors, IndexWork work) {
            deleteFiles();
            if (!hasSpaceFor.test(vectors.quantizedBytes())) return;
            try {
                file.write(out -> vectors.writeQuantized(out, work::checkCancelled));
            } catch (IOException unwritable) {
                log.atWarn()
                        .setCause(unwritable)
                        .log(
                                "failed to store quantized vectors; the next start computes them"
                                        + " again");
            }
        }

        @Override
        public void verify(LongConsumer progress) {
            // Searches never read the file, and each load verifies it.
        }

        @Override
        public void close() {
            pending.remove(this);
            if (ready instanceof SegmentVectors vectors) free(vectors);
        }

        private void deleteFiles() {
            segment.deleteFilesExcept(SidecarDirectory.QUANTIZED_SUFFIX, List.of());
        }

        private void free(SegmentVectors vectors) {
            vectors.close();
            memory.release(vectors.quantizedBytes());
        }
    }
}
