package io.lynse.engine;

import io.lynse.compute.CoreScheduler;
import io.lynse.engine.collection.OpenCollectionLimit;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryUse;
import io.lynse.storage.StorageSettings;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.RetentionLimits;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of an engine. {@link #of} returns the defaults.
 *
 * @param directory the data directory, which is created if necessary
 * @param flushThresholds the thresholds for flushing a memtable
 * @param memtableBytesMax the memory limit for all memtables together. Writes block when it is
 *     reached.
 * @param queueBytesMax the limit for the payloads of accepted but unapplied entries. A larger entry
 *     is accepted if the queue is empty.
 * @param queueWait how long a write waits for queue capacity before it is rejected
 * @param checkpointInterval the time between two decisions about a periodic checkpoint
 * @param checkpointLogBytes the number of applied payload bytes that triggers a checkpoint
 * @param searchThreads the number of platform threads that run searches
 * @param searchQueueMax the maximum number of searches that wait for a thread
 * @param quantization the settings for quantized vectors, which speed up scans
 * @param indexMemory the memory limits of the other derived indexes
 * @param diskWatermarks the free disk space watermarks, or null to derive them from the disk size
 * @param kernels whether exact search uses Lynse's SIMD kernels if the JVM supports them. Lucene's
 *     functions are slower but give the same results.
 * @param warmUp whether to JIT-compile hot code in idle time after startup, before clients need it
 * @param verifyOnOpenBytes the collection size up to which checksums are verified before it serves
 *     requests. Larger collections are verified in the background at each startup. At 200 MB/s, the
 *     default of 64 MiB takes a third of a second.
 * @param retention the limits on retaining the log for followers and pins
 * @param scrubBytesPerSecond the read rate of the periodic scrub that detects disk corruption, or 0
 *     to disable it
 * @param scrubInterval the time between the starts of two scrub passes
 * @param openCollectionsMax the number of open collections above which idle ones are closed
 */
public record EngineSettings(
        Path directory,
        FlushThresholds flushThresholds,
        long memtableBytesMax,
        long queueBytesMax,
        Duration queueWait,
        Duration checkpointInterval,
        long checkpointLogBytes,
        int searchThreads,
        int searchQueueMax,
        QuantizationSettings quantization,
        IndexMemory indexMemory,
        @Nullable Watermarks diskWatermarks,
        boolean kernels,
        boolean warmUp,
        long verifyOnOpenBytes,
        RetentionLimits retention,
        long scrubBytesPerSecond,
        Duration scrubInterval,
        int openCollectionsMax) {

    private static final long MIB = 1 << 20;

    public EngineSettings {
        atLeastOne("memtableBytesMax", memtableBytesMax);
        atLeastOne("queueBytesMax", queueBytesMax);
        atLeastOne("checkpointLogBytes", checkpointLogBytes);
        atLeastOne("searchThreads", searchThreads);
        atLeastOne("searchQueueMax", searchQueueMax);
        if (openCollectionsMax < 0) {
            throw new IllegalArgumentException(
                    "openCollectionsMax must not be negative: " + openCollectionsMax);
        }
        if (scrubBytesPerSecond < 0) {
            throw new IllegalArgumentException(
                    "scrubBytesPerSecond must not be negative: " + scrubBytesPerSecond);
        }
        if (!scrubInterval.isPositive()) {
            throw new IllegalArgumentException("scrubInterval must be positive: " + scrubInterval);
        }
        if (queueWait.isNegative()) {
            throw new IllegalArgumentException("queueWait must not be negative: " + queueWait);
        }
        if (!checkpointInterval.isPositive()) {
            throw new IllegalArgumentException(
                    "checkpointInterval must be positive: " + checkpointInterval);
        }
    }

    public static EngineSettings of(Path directory) {
        return builder(directory).build();
    }

    /** Returns a builder that starts from the defaults. */
    public static Builder builder(Path directory) {
        return new Builder(directory);
    }

    /** Returns a builder that starts from these settings. */
    public Builder toBuilder() {
        return builder(directory)
                .flushThresholds(flushThresholds)
                .memtableBytesMax(memtableBytesMax)
                .queueBytesMax(queueBytesMax)
                .queueWait(queueWait)
                .checkpointInterval(checkpointInterval)
                .checkpointLogBytes(checkpointLogBytes)
                .searchThreads(searchThreads)
                .searchQueueMax(searchQueueMax)
                .quantization(quantization)
                .indexMemory(indexMemory)
                .diskWatermarks(diskWatermarks)
                .kernels(kernels)
                .warmUp(warmUp)
                .verifyOnOpenBytes(verifyOnOpenBytes)
                .retention(retention)
                .scrubBytesPerSecond(scrubBytesPerSecond)
                .scrubInterval(scrubInterval)
                .openCollectionsMax(openCollectionsMax);
    }

    StorageSettings storage(LogSettings log, DiskSpace space) {
        return new StorageSettings(
                directory,
                log,
                retention,
                queueBytesMax,
                queueWait,
                checkpointInterval,
                checkpointLogBytes,
                space,
                diskWatermarks);
    }

    private static void atLeastOne(String name, long value) {
        if (value < 1) throw new IllegalArgumentException(name + " must be at least 1: " + value);
    }

    /** Holds the defaults. {@link #build} validates the values. */
    public static final class Builder {
        private final Path directory;
        private FlushThresholds flushThresholds = FlushThresholds.DEFAULT;
        private long memtableBytesMax =
                MemoryPlan.ofThisProcess().bytesMax(MemoryUse.OFF_HEAP_VECTOR_MEMTABLES);
        private long queueBytesMax = 64 * MIB;
        private Duration queueWait = Duration.ofSeconds(5);
        private Duration checkpointInterval = Duration.ofSeconds(30);
        private long checkpointLogBytes = 512 * MIB;
        private int searchThreads = CoreScheduler.ofThisProcess().cores();
        private int searchQueueMax = 1024;
        private QuantizationSettings quantization = QuantizationSettings.defaults();
        private IndexMemory indexMemory = IndexMemory.defaults();
        private @Nullable Watermarks diskWatermarks;
        private boolean kernels = true;
        private boolean warmUp;
        private long verifyOnOpenBytes = 64 * MIB;
        private RetentionLimits retention = RetentionLimits.DEFAULT;
        private long scrubBytesPerSecond = 20 * MIB;
        private Duration scrubInterval = Duration.ofDays(1);
        private int openCollectionsMax = OpenCollectionLimit.defaultLimit();

        private Builder(Path directory) {
            this.directory = directory;
        }

        public Builder flushThresholds(FlushThresholds value) {
            flushThresholds = value;
            return this;
        }

        /** Changes only the row count of the flush thresholds. */
        public Builder flushRows(int rows) {
            return flushThresholds(flushThresholds.withRows(rows));
        }

        public Builder memtableBytesMax(long value) {
            memtableBytesMax = value;
            return this;
        }

        public Builder queueBytesMax(long value) {
            queueBytesMax = value;
            return this;
        }

        public Builder queueWait(Duration value) {
            queueWait = value;
            return this;
        }

        public Builder checkpointInterval(Duration value) {
            checkpointInterval = value;
            return this;
        }

        public Builder checkpointLogBytes(long value) {
            checkpointLogBytes = value;
            return this;
        }

        public Builder searchThreads(int value) {
            searchThreads = value;
            return this;
        }

        public Builder searchQueueMax(int value) {
            searchQueueMax = value;
            return this;
        }

        public Builder quantization(QuantizationSettings value) {
            quantization = value;
            return this;
        }

        public Builder indexMemory(IndexMemory value) {
            indexMemory = value;
            return this;
        }

        public Builder diskWatermarks(@Nullable Watermarks value) {
            diskWatermarks = value;
            return this;
        }

        public Builder kernels(boolean value) {
            kernels = value;
            return this;
        }

        public Builder warmUp(boolean value) {
            warmUp = value;
            return this;
        }

        public Builder verifyOnOpenBytes(long value) {
            verifyOnOpenBytes = value;
            return this;
        }

        public Builder retention(RetentionLimits value) {
            retention = value;
            return this;
        }

        public Builder scrubInterval(Duration value) {
            scrubInterval = value;
            return this;
        }

        public Builder scrubBytesPerSecond(long value) {
            scrubBytesPerSecond = value;
            return this;
        }

        public Builder openCollectionsMax(int value) {
            openCollectionsMax = value;
            return this;
        }

        public EngineSettings build() {
            return new EngineSettings(
                    directory,
                    flushThresholds,
                    memtableBytesMax,
                    queueBytesMax,
                    queueWait,
                    checkpointInterval,
                    checkpointLogBytes,
                    searchThreads,
                    searchQueueMax,
                    quantization,
                    indexMemory,
                    diskWatermarks,
                    kernels,
                    warmUp,
                    verifyOnOpenBytes,
                    retention,
                    scrubBytesPerSecond,
                    scrubInterval,
                    openCollectionsMax);
        }
    }
}
