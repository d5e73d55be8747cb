package io.lynse.model;

import java.time.Duration;
import java.util.List;

/**
 * The settings that delete or route log events. A cluster records them in its metadata, and a
 * standalone node in its catalog, so every backup has them.
 *
 * @param retention how long a block is kept after its newest event arrived
 * @param partitionCount the number of partitions to which hosts are hashed
 * @param overridden the retentions that the nodes' files had when a command replaced them
 * @param coordinatorCount how many coordinators of a {@code cluster.json} must agree on a change; 0
 *     in other layouts, whose nodes are known by name
 * @param acceptedClockMillis the Unix time that an operator last accepted as correct, or 0
 */
public record LogSettings(
        Duration retention,
        int partitionCount,
        List<Duration> overridden,
        int coordinatorCount,
        long acceptedClockMillis) {

    public static final Duration DEFAULT_RETENTION = Duration.ofDays(7);
    public static final int DEFAULT_PARTITION_COUNT = 256;

    public LogSettings {
        if (!retention.isPositive())
            throw new IllegalArgumentException("retention must be above 0: " + retention);
        if (partitionCount < 1) {
            throw new IllegalArgumentException(
                    "partition_count must be at least 1: " + partitionCount);
        }
        overridden = overridden.stream().distinct().sorted().toList();
    }

    public static LogSettings of(Duration retention, int partitionCount) {
        return new LogSettings(retention, partitionCount, List.of(), 0, 0);
    }

    public LogSettings withRetention(Duration next, List<Duration> nextOverridden) {
        return new LogSettings(
                next, partitionCount, nextOverridden, coordinatorCount, acceptedClockMillis);
    }

    public LogSettings withCoordinatorCount(int next) {
        return new LogSettings(retention, partitionCount, overridden, next, acceptedClockMillis);
    }

    public LogSettings withAcceptedClock(long nextMillis) {
        return new LogSettings(retention, partitionCount, overridden, coordinatorCount, nextMillis);
    }
}
