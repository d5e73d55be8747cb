package io.lynse.engine;

import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.search.QuantizationSettings;
import io.lynse.memory.MachineResources;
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
 * @param checkpointInterval the maximum time between applying an entry and the checkpoint that
 *     covers it
 * @param checkpointLogBytes the number of applied payload bytes that triggers a checkpoint
 * @param searchThreads the number of platform threads that run searches
 * @param searchQueueMax the maximum number of searches that wait for a thread
 * @param quantization the settings for quantized vectors, which speed up scans
 * @param diskWatermarks the free disk space watermarks, or null to derive them from the disk size
 * @param kernels whether exact search uses Lynse's SIMD kernels if the JVM supports them. Lucene's
 *     functions are slower but give the same results.
 * @param warmUp whether to JIT-compile hot code in idle time after startup, before clients need it
 * @param verifyOnOpenBytes the collection size up to which checksums are verified before it serves
 *     requests. Larger collections are verified in the background at each startup. At 200 MB/s, the
 *     default of 64 MiB takes a third of a second.
 * @param retention the limits on retaining the log for followers and pins
 * @param scrubBytesPerSecond the read rate of the continuous scrub that detects disk corruption, or
 *     0 to disable it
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
        @Nullable Watermarks diskWatermarks,
        boolean kernels,
        boolean warmUp,
        long verifyOnOpenBytes,
        RetentionLimits retention,
        long scrubBytesPerSecond) {

    private static final long MIB = 1 << 20;

    public EngineSettings {
        atLeastOne("memtableBytesMax", memtableBytesMax);
        atLeastOne("queueBytesMax", queueBytesMax);
        atLeastOne("checkpointLogBytes", checkpointLogBytes);
        atLeastOne("searchThreads", searchThreads);
        atLeastOne("searchQueueMax", searchQueueMax);
        if (scrubBytesPerSecond < 0) {
            throw new IllegalArgumentException(
                    "scrubBytesPerSecond must not be negative: " + scrubBytesPerSecond);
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
        return new EngineSettings(
                directory,
                FlushThresholds.DEFAULT,
                // A small container also needs memory for the heap and for requests.
                Math.min(256 * MIB, MachineResources.memoryBytes() / 8),
                64 * MIB,
                Duration.ofSeconds(5),
                Duration.ofSeconds(30),
                512 * MIB,
                Runtime.getRuntime().availableProcessors(),
                1024,
                QuantizationSettings.defaults(),
                null,
                true,
                false,
                64 * MIB,
                RetentionLimits.DEFAULT,
                20 * MIB);
    }

    public EngineSettings withFlushRows(int rows) {
        return new EngineSettings(
                directory,
                flushThresholds.withRows(rows),
                memtableBytesMax,
                queueBytesMax,
                queueWait,
                checkpointInterval,
                checkpointLogBytes,
                searchThreads,
                searchQueueMax,
                quantization,
                diskWatermarks,
                kernels,
                warmUp,
                verifyOnOpenBytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withFlushThresholds(FlushThresholds limits, long memtableBytes) {
        return new EngineSettings(
                directory,
                limits,
                memtableBytes,
                queueBytesMax,
                queueWait,
                checkpointInterval,
                checkpointLogBytes,
                searchThreads,
                searchQueueMax,
                quantization,
                diskWatermarks,
                kernels,
                warmUp,
                verifyOnOpenBytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withQueueBytesMax(long bytes) {
        return new EngineSettings(
                directory,
                flushThresholds,
                memtableBytesMax,
                bytes,
                queueWait,
                checkpointInterval,
                checkpointLogBytes,
                searchThreads,
                searchQueueMax,
                quantization,
                diskWatermarks,
                kernels,
                warmUp,
                verifyOnOpenBytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withQueueWait(Duration wait) {
        return new EngineSettings(
                directory,
                flushThresholds,
                memtableBytesMax,
                queueBytesMax,
                wait,
                checkpointInterval,
                checkpointLogBytes,
                searchThreads,
                searchQueueMax,
                quantization,
                diskWatermarks,
                kernels,
                warmUp,
                verifyOnOpenBytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withCheckpointInterval(Duration interval) {
        return new EngineSettings(
                directory,
                flushThresholds,
                memtableBytesMax,
                queueBytesMax,
                queueWait,
                interval,
                checkpointLogBytes,
                searchThreads,
                searchQueueMax,
                quantization,
                diskWatermarks,
                kernels,
                warmUp,
                verifyOnOpenBytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withSearchThreads(int threads, int queueMax) {
        return new EngineSettings(
                directory,
                flushThresholds,
                memtableBytesMax,
                queueBytesMax,
                queueWait,
                checkpointInterval,
                checkpointLogBytes,
                threads,
                queueMax,
                quantization,
                diskWatermarks,
                kernels,
                warmUp,
                verifyOnOpenBytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withQuantization(QuantizationSettings settings) {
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
                settings,
                diskWatermarks,
                kernels,
                warmUp,
                verifyOnOpenBytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withWatermarks(Watermarks diskWatermarks) {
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
                diskWatermarks,
                kernels,
                warmUp,
                verifyOnOpenBytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withKernels(boolean enabled) {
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
                diskWatermarks,
                enabled,
                warmUp,
                verifyOnOpenBytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withWarmUp(boolean enabled) {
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
                diskWatermarks,
                kernels,
                enabled,
                verifyOnOpenBytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withVerifyOnOpenBytes(long bytes) {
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
                diskWatermarks,
                kernels,
                warmUp,
                bytes,
                retention,
                scrubBytesPerSecond);
    }

    public EngineSettings withRetention(RetentionLimits limits) {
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
                diskWatermarks,
                kernels,
                warmUp,
                verifyOnOpenBytes,
                limits,
                scrubBytesPerSecond);
    }

    public EngineSettings withScrubBytesPerSecond(long bytes) {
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
                diskWatermarks,
                kernels,
                warmUp,
                verifyOnOpenBytes,
                retention,
                bytes);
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
}
