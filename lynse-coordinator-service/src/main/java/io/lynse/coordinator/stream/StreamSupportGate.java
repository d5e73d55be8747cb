package io.lynse.coordinator.stream;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.Deadline;
import io.lynse.model.cluster.ShardGroupId;

import java.time.Duration;
import java.util.Set;

/** Applies {@link StreamSupportPolicy} to the latest probe results. Thread-safe. */
final class StreamSupportGate {
    /** Covers the first probes of a coordinator or a member that has just started. */
    private static final Duration REPORT_WAIT = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private volatile boolean hasStoredEvents;

    StreamSupportGate(MetadataAuthority authority, ClusterHealth health) {
        this.authority = authority;
        this.health = health;
    }

    /** Returns whether any group is known to have a stream. */
    boolean hasStreams() {
        return hasStoredEvents || health.hasStreams();
    }

    /** Records that a group has a stream, before the next probe shows it. */
    void onEventsStored() {
        hasStoredEvents = true;
    }

    /**
     * Returns when stream entries may be sent to the groups.
     *
     * @throws LynseException Unavailable, with the member that prevents it
     */
    void require(Set<ShardGroupId> targets, Deadline deadline) {
        Deadline wait = deadline.atMost(REPORT_WAIT);
        while (true) {
            ClusterImage image = authority.image();
            switch (StreamSupportPolicy.decide(
                    image.groups().values(), targets, hasStreams(), health::formatLevel)) {
                case StreamSupportPolicy.Verdict.Supported() -> {
                    return;
                }
                case StreamSupportPolicy.Verdict.Outdated(ShardGroupId group, String uri) ->
                        throw outdated(group, uri);
                case StreamSupportPolicy.Verdict.Unreported(ShardGroupId group, String uri) -> {
                    if (wait.passed() || Thread.currentThread().isInterrupted()) {
                        throw unavailable(
                                "the cluster's first log events need the version of every member, but %s of shard group %s has not responded to this coordinator; start that member or remove it"
                                        .formatted(uri, group));
                    }
                    authority.awaitNewer(image, wait.atMost(POLL_INTERVAL));
                }
            }
        }
    }

    static LynseException outdated(ShardGroupId group, String uri) {
        return unavailable(
                "%s of shard group %s runs a version without log streams; upgrade that node"
                        .formatted(uri, group));
    }

    private static LynseException unavailable(String reason) {
        return new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER));
    }
}
