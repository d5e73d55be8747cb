package io.lynse.model.logs;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The settings that delete or route log events. A cluster records them in its metadata, and a
 * standalone node in its catalog, so every backup has them.
 *
 * @param retention how long a block is kept after its newest event arrived
 * @param partitionCount the number of partitions to which hosts are hashed
 * @param origin what chose the retention
 * @param overridden the retentions that the nodes' files had when a command or a restore replaced
 *     them
 * @param coordinatorCount how many coordinators of a {@code cluster.json} must agree on a change; 0
 *     in other layouts, whose nodes are known by name
 * @param acceptedClockMillis a Unix time that an operator has accepted as correct, or that the
 *     retention clock of the only coordinator has reached; 0 if there is none
 * @param rules the limits of individual streams, most specific first. Only commands change them.
 * @param slicedFromMillis the event time, in Unix time, from which entries with content ids are
 *     routed by time slices; 0 if none are. Once set, it never changes.
 * @param ingestRates the rates of individual streams, most specific first
 */
public record LogSettings(
        Duration retention,
        int partitionCount,
        Origin origin,
        List<Duration> overridden,
        int coordinatorCount,
        long acceptedClockMillis,
        List<RetentionRule> rules,
        long slicedFromMillis,
        List<IngestRate> ingestRates) {

    /** What chose the retention. */
    public enum Origin {
        /** The nodes' files. */
        FILES(0),
        /** A command, or a restore whose nodes have reported their files. */
        OPERATOR(1),
        /** A restore whose nodes have not reported their files yet. */
        RESTORE(2);

        private final int code;

        Origin(int code) {
            this.code = code;
        }

        /** Returns the number that is stored. */
        public int code() {
            return code;
        }

        /** Throws IllegalArgumentException if the code is unknown. */
        public static Origin of(int code) {
            for (Origin origin : values()) {
                if (origin.code == code) return origin;
            }
            throw new IllegalArgumentException("unknown origin of the retention: " + code);
        }
    }

    public static final Duration DEFAULT_RETENTION = Duration.ofDays(7);
    public static final int DEFAULT_PARTITION_COUNT = 256;
    public static final int RULES_MAX = 256;

    /** A rule limits a block to this fraction of its age and size, because blocks expire whole. */
    private static final int BLOCKS_PER_LIMIT = 10;

    public LogSettings {
        if (!retention.isPositive())
            throw new IllegalArgumentException("retention must be above 0: " + retention);
        if (partitionCount < 1) {
            throw new IllegalArgumentException(
                    "partition_count must be at least 1: " + partitionCount);
        }
        overridden = overridden.stream().distinct().sorted().toList();
        rules =
                rules.stream()
                        .sorted(
                                Comparator.comparing(
                                        RetentionRule::pattern, StreamPattern.MOST_SPECIFIC_FIRST))
                        .toList();
        ingestRates =
                ingestRates.stream()
                        .sorted(
                                Comparator.comparing(
                                        IngestRate::pattern, StreamPattern.MOST_SPECIFIC_FIRST))
                        .toList();
    }

    public static LogSettings of(Duration retention, int partitionCount) {
        return new LogSettings(
                retention, partitionCount, Origin.FILES, List.of(), 0, 0, List.of(), 0, List.of());
    }

    /** Returns the settings with a retention that the nodes' files have chosen. */
    public LogSettings withRetentionOfFiles(Duration next) {
        return new LogSettings(
                next,
                partitionCount,
                Origin.FILES,
                List.of(),
                coordinatorCount,
                acceptedClockMillis,
                rules,
                slicedFromMillis,
                ingestRates);
    }

    /** Returns the settings with a retention that the given values of the files cannot replace. */
    public LogSettings withOverride(Duration next, List<Duration> nextOverridden) {
        return new LogSettings(
                next,
                partitionCount,
                Origin.OPERATOR,
                nextOverridden,
                coordinatorCount,
                acceptedClockMillis,
                rules,
                slicedFromMillis,
                ingestRates);
    }

    /** Returns the settings of a restored deployment, which may have fewer coordinators. */
    public LogSettings restored() {
        return new LogSettings(
                retention,
                partitionCount,
                Origin.RESTORE,
                overridden,
                0,
                acceptedClockMillis,
                rules,
                slicedFromMillis,
                ingestRates);
    }

    /** Returns the settings in which the pattern has the given rule, or no rule if it is null. */
    public LogSettings withRule(StreamPattern pattern, @Nullable RetentionRule rule) {
        var next = new ArrayList<>(rules);
        next.removeIf(each -> each.pattern().equals(pattern));
        if (rule != null) next.add(rule);
        return new LogSettings(
                retention,
                partitionCount,
                origin,
                overridden,
                coordinatorCount,
                acceptedClockMillis,
                next,
                slicedFromMillis,
                ingestRates);
    }

    /** Returns the settings in which the pattern has the given rate, or no rate if it is null. */
    public LogSettings withIngestRate(StreamPattern pattern, @Nullable Long bytesPerSecond) {
        var next = new ArrayList<>(ingestRates);
        next.removeIf(each -> each.pattern().equals(pattern));
        if (bytesPerSecond != null) next.add(new IngestRate(pattern, bytesPerSecond));
        return new LogSettings(
                retention,
                partitionCount,
                origin,
                overridden,
                coordinatorCount,
                acceptedClockMillis,
                rules,
                slicedFromMillis,
                next);
    }

    /** Returns the rate that has exactly this pattern. */
    public Optional<IngestRate> findIngestRate(StreamPattern pattern) {
        return ingestRates.stream().filter(rate -> rate.pattern().equals(pattern)).findFirst();
    }

    /** Returns the most specific rate that matches a stream. */
    public Optional<IngestRate> ingestRateFor(String stream) {
        return ingestRates.stream().filter(rate -> rate.pattern().matches(stream)).findFirst();
    }

    /** Returns the rule that has exactly this pattern. */
    public Optional<RetentionRule> findRule(StreamPattern pattern) {
        return rules.stream().filter(rule -> rule.pattern().equals(pattern)).findFirst();
    }

    /**
     * Returns the only rule that applies to a stream, which is the most specific one that matches.
     */
    public Optional<RetentionRule> ruleFor(String stream) {
        return rules.stream().filter(rule -> rule.pattern().matches(stream)).findFirst();
    }

    public Duration retentionOf(String stream) {
        return ruleFor(stream).map(RetentionRule::retention).orElse(retention);
    }

    /** Returns the raw bytes at which a rule seals the stream's blocks, or Long.MAX_VALUE. */
    public long blockBytesMax(String stream, int groupCount) {
        return ruleFor(stream)
                .map(RetentionRule::rawBytesMax)
                .map(limit -> Math.max(1, limit / BLOCKS_PER_LIMIT / groupCount))
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the age at which a rule seals the stream's blocks, or Long.MAX_VALUE. */
    public long blockAgeMillisMax(String stream) {
        return ruleFor(stream)
                .map(RetentionRule::retention)
                .map(limit -> limit.toMillis() / BLOCKS_PER_LIMIT)
                .orElse(Long.MAX_VALUE);
    }

    public LogSettings withCoordinatorCount(int next) {
        return new LogSettings(
                retention,
                partitionCount,
                origin,
                overridden,
                next,
                acceptedClockMillis,
                rules,
                slicedFromMillis,
                ingestRates);
    }

    public LogSettings withAcceptedClock(long nextMillis) {
        return new LogSettings(
                retention,
                partitionCount,
                origin,
                overridden,
                coordinatorCount,
                nextMillis,
                rules,
                slicedFromMillis,
                ingestRates);
    }

    public LogSettings withSlicedFrom(long nextMillis) {
        return new LogSettings(
                retention,
                partitionCount,
                origin,
                overridden,
                coordinatorCount,
                acceptedClockMillis,
                rules,
                nextMillis,
                ingestRates);
    }
}
