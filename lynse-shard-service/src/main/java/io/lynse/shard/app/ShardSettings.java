package io.lynse.shard.app;

import io.lynse.engine.EngineSettings;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replication.ReplicationSettings;
import io.lynse.shard.snapshot.CatchUpSettings;
import io.lynse.storage.disk.Watermarks;
import io.lynse.storage.log.RetentionLimits;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * @param dataDir      where everything the node keeps lies; made when it does not exist
 * @param adoptCopy    whether the directory, if it is a copy of another node's, gets an identity of its own: {@code --adopt-copy}
 * @param diskSoftFree free space below which the node warns; null: a tenth of the disk, at most 10 GB
 * @param diskHardFree free space below which the node refuses what needs more; null: a twentieth of the disk, at most 2 GB
 * @param kernels      whether exact search uses our own vector kernels; false: Lucene's stock code, slower, with the same answers
 * @param warmUp       whether code is compiled in spare time after the start, before the first client needs it
 * @param logFollowerBytes log by which a follower may be behind and still have it kept, see {@link RetentionLimits}; null: the engine's default
 * @param logPinAge    how long a checkpoint stays pinned for a copy that nobody reports as done; null: the engine's default
 * @param catchUpMbPerSec megabytes per second that this node gives to all members together which it fills from its files; null: {@link CatchUpSettings}'
 * @param scrubMbPerSec megabytes per second of files and rows that are read again all the time, to find what the disk altered; 0: only
 *                     when members of a group differ; null: the engine's default
 * @param replicationTimeout a replica that takes no part of a write for so long is marked stale, and the write waits for it no more; 500 ms to 5 s
 * @param checksumInterval between two comparisons of the rows of a group's members
 * @param stopWait     how long a node that is stopped goes on while the cluster could not do without it: a primary whose replicas are all stale, an
 *                     owner of the metadata while another one is away. Nobody waits where no coordinator has looked for 30 s. Whoever restarts nodes
 *                     one after the other wants it; it is part of the time until the process is killed
 */
@ConfigurationProperties("lynse")
public record ShardSettings(
        @DefaultValue(".") Path dataDir, @DefaultValue("false") boolean adoptCopy, @Nullable DataSize diskSoftFree, @Nullable DataSize diskHardFree,
        @DefaultValue("true") boolean kernels,
        @DefaultValue("true") boolean warmUp,
        @Nullable DataSize logFollowerBytes, @Nullable Duration logPinAge,
        @Nullable Integer catchUpMbPerSec,
        @Nullable Integer scrubMbPerSec,
        @DefaultValue("1s") Duration replicationTimeout,
        @DefaultValue("30s") Duration checksumInterval,
        @DefaultValue("0s") Duration stopWait) {

    private static final long BYTES_PER_MB = 1_000_000;
    private static final Duration REPLICATION_TIMEOUT_MIN = ReplicationSettings.DEFAULT.heartbeat().multipliedBy(2);
    private static final Duration REPLICATION_TIMEOUT_MAX = Duration.ofSeconds(5);

    public ShardSettings {
        if ((diskSoftFree == null) != (diskHardFree == null)) {
            throw new IllegalArgumentException("lynse.disk-soft-free and lynse.disk-hard-free are given together or not at all");
        }
        if (diskSoftFree != null && diskHardFree != null) {
            var unused = new Watermarks(diskSoftFree.toBytes(), diskHardFree.toBytes());
        }
        if (logFollowerBytes != null && logFollowerBytes.isNegative()) throw new IllegalArgumentException("lynse.log-follower-bytes must not be negative");
        if (catchUpMbPerSec != null && catchUpMbPerSec < 1) throw new IllegalArgumentException("lynse.catch-up-mb-per-sec must be at least 1");
        if (scrubMbPerSec != null && scrubMbPerSec < 0) throw new IllegalArgumentException("lynse.scrub-mb-per-sec must not be negative");
        if (replicationTimeout.compareTo(REPLICATION_TIMEOUT_MIN) < 0 || replicationTimeout.compareTo(REPLICATION_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("lynse.replication-timeout must be between " + REPLICATION_TIMEOUT_MIN.toMillis() + "ms and " + REPLICATION_TIMEOUT_MAX.toSeconds() + "s");
        }
        if (checksumInterval.compareTo(Duration.ofSeconds(1)) < 0) throw new IllegalArgumentException("lynse.checksum-interval must be at least 1s");
        if (stopWait.isNegative()) throw new IllegalArgumentException("lynse.stop-wait must not be negative");
        if (logPinAge != null && !logPinAge.isPositive()) throw new IllegalArgumentException("lynse.log-pin-age must be positive");
    }

    EngineSettings engine() {
        EngineSettings settings = EngineSettings.of(dataDir).withKernels(kernels).withWarmUp(warmUp).withRetention(retention());
        if (scrubMbPerSec != null) settings = settings.withScrubBytesPerSecond(scrubMbPerSec * BYTES_PER_MB);
        return diskSoftFree == null || diskHardFree == null ? settings : settings.withMarks(new Watermarks(diskSoftFree.toBytes(), diskHardFree.toBytes()));
    }

    ReplicationSettings replication() {
        return MemberDriver.settings(replicationTimeout, checksumInterval);
    }

    CatchUpSettings catchUp() {
        CatchUpSettings defaults = CatchUpSettings.DEFAULT;
        return catchUpMbPerSec == null ? defaults : defaults.withBytesPerSecond(catchUpMbPerSec * BYTES_PER_MB);
    }

    private RetentionLimits retention() {
        RetentionLimits defaults = RetentionLimits.DEFAULT;
        return new RetentionLimits(
                logFollowerBytes == null ? defaults.followerBytesMax() : logFollowerBytes.toBytes(), logPinAge == null ? defaults.pinAgeMax() : logPinAge);
    }
}
