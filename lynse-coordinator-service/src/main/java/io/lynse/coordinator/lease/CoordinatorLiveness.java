package io.lynse.coordinator.lease;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tracks which coordinators are alive, on this coordinator's monotonic clock.
 *
 * <p>A coordinator is alive if it has sent a heartbeat within one lease duration. A heartbeat is an
 * announcement or a lease renewal, so the leader does not need to announce itself as well.
 *
 * <p>Each announcement is a Raft commit. Equal nodes already poll each other, so a standby
 * announces itself rarely while the hosts of all coordinators respond. The polls cover the time
 * between.
 *
 * <p>Times are {@link System#nanoTime} values. Not thread-safe.
 */
final class CoordinatorLiveness {

    /**
     * A coordinator is removed from the metadata after this many lease durations without a
     * heartbeat. If it returns, it announces itself again.
     */
    private static final int RETIRE_AFTER_LEASES = 10;

    /** The number of lease durations between two rare announcements. */
    private static final int RARE_ANNOUNCEMENT_LEASES = 3;

    private record HeartbeatCounters(long announcements, LeaseEpoch leaseEpoch, long renewals) {}

    /**
     * @param concurrent whether the process has sent a heartbeat since this coordinator registered
     */
    private record Tracked(
            CoordinatorImage coordinator,
            HeartbeatCounters counters,
            long lastHeartbeatAtNanos,
            boolean concurrent) {}

    private final long leaseNanos;
    private final LeaseImage.Holder self;
    private final LeaseImage.@Nullable Holder predecessor;
    // In registration order.
    private Map<LeaseImage.Holder, Tracked> tracked = new LinkedHashMap<>();
    private @Nullable Long announcedAtNanos;
    // Null unless the cluster consists of equal nodes.
    private @Nullable Predicate<String> hostResponds;

    /**
     * Creates the tracker.
     *
     * @param predecessor a process known to be dead, or null if there is none
     */
    CoordinatorLiveness(
            Duration lease, LeaseImage.Holder self, LeaseImage.@Nullable Holder predecessor) {
        leaseNanos = lease.toNanos();
        this.self = self;
        this.predecessor = predecessor;
    }

    /** See {@link LeaseElector#useHostPolls}. */
    void useHostPolls(Predicate<String> hostResponds) {
        this.hostResponds = hostResponds;
    }

    /** Records the heartbeats in a watched image or a proposal result. */
    void observe(ClusterImage image, long now) {
        var next = new LinkedHashMap<LeaseImage.Holder, Tracked>();
        image.coordinators()
                .forEach((process, coordinator) -> {
                    Tracked before = tracked.get(process);
                    HeartbeatCounters counters = countersOf(coordinator, image.lease(), before);
                    next.put(
                            process,
                            before != null && before.counters.equals(counters)
                                    ? new Tracked(
                                            coordinator,
                                            counters,
                                            before.lastHeartbeatAtNanos,
                                            before.concurrent)
                                    : new Tracked(coordinator, counters, now, isRegistered()));
                });
        tracked = next;
    }

    private static HeartbeatCounters countersOf(
            CoordinatorImage coordinator, LeaseImage lease, @Nullable Tracked before) {
        if (coordinator.process().equals(lease.holder())) {
            return new HeartbeatCounters(
                    coordinator.announcements(), lease.epoch(), lease.renewals());
        }
        // Keep the old lease counters, so that losing the lease does not count as a heartbeat.
        return before == null
                ? new HeartbeatCounters(coordinator.announcements(), LeaseEpoch.NONE, 0)
                : new HeartbeatCounters(
                        coordinator.announcements(),
                        before.counters.leaseEpoch,
                        before.counters.renewals);
    }

    /** Returns a coordinator's registration, whether or not it is alive. */
    Optional<CoordinatorImage> registration(LeaseImage.Holder process) {
        return Optional.ofNullable(tracked.get(process)).map(Tracked::coordinator);
    }

    /** Returns the other live coordinators. */
    List<CoordinatorImage> others(long now) {
        return tracked.values().stream()
                .filter(other -> isOther(other) && mayBeAlive(other, now))
                .filter(other -> isAlive(other, now) || respondsToPolls(other))
                .map(Tracked::coordinator)
                .toList();
    }

    /**
     * Returns the URIs of the other coordinators that may be alive. Failed polls exclude no
     * coordinator, because a leader that cannot reach a host must ask whether the others can.
     */
    List<String> recipients(long now) {
        return tracked.values().stream()
                .filter(other -> isOther(other) && mayBeAlive(other, now))
                .map(other -> other.coordinator.uri())
                .distinct()
                .toList();
    }

    /**
     * Returns a live process with the same id that registered earlier. Only that process may become
     * the leader.
     */
    Optional<CoordinatorImage> olderDuplicate(long now) {
        for (Tracked entry : tracked.values()) {
            if (!isOther(entry)) return Optional.empty();
            if (entry.coordinator.process().coordinator().equals(self.coordinator())
                    && isAlive(entry, now)) {
                return Optional.of(entry.coordinator);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether a process has sent a heartbeat since this coordinator registered. Until then,
     * it may be a dead process whose registration has not expired.
     */
    boolean isConcurrent(CoordinatorImage other) {
        Tracked entry = tracked.get(other.process());
        return entry != null && entry.concurrent;
    }

    /** Returns whether this coordinator is registered, which it must be to become the leader. */
    boolean isRegistered() {
        return tracked.containsKey(self);
    }

    /**
     * Returns whether an announcement is due, and if so records it as sent.
     *
     * @param isLeader whether this coordinator is the leader, whose renewals serve as heartbeats
     */
    boolean tryAnnounce(long now, boolean isLeader) {
        // An older metadata owner drops the format level, so the leader repeats its announcement
        // until the level is recorded.
        if (isLeader
                && registration(self)
                        .filter(me -> me.formatLevel() >= FormatLevel.CURRENT.number())
                        .isPresent()) {
            return false;
        }
        if (nanosUntilAnnouncement(now) > 0) return false;
        announcedAtNanos = now;
        return true;
    }

    /** Returns the nanoseconds until a standby must announce itself again. */
    long nanosUntilAnnouncement(long now) {
        if (announcedAtNanos == null) return 0;
        long regular = announcedAtNanos + leaseNanos / 3 - now;
        Tracked own = tracked.get(self);
        if (own == null || !mayAnnounceRarely(own)) return regular;
        // Counts from the last committed heartbeat, so a failed announcement is repeated soon.
        return Math.max(
                regular, own.lastHeartbeatAtNanos + RARE_ANNOUNCEMENT_LEASES * leaseNanos - now);
    }

    private boolean mayAnnounceRarely(Tracked own) {
        return own.coordinator.formatLevel() >= FormatLevel.CURRENT.number()
                && tracked.values().stream().allMatch(this::respondsToPolls);
    }

    /** A poll identifies only the host, so it does not count if two processes share the id. */
    private boolean respondsToPolls(Tracked entry) {
        String id = entry.coordinator.process().coordinator();
        return hostResponds != null
                && hostResponds.test(id)
                && tracked.keySet().stream()
                                .filter(process -> process.coordinator().equals(id))
                                .count()
                        == 1;
    }

    /**
     * Returns a command that removes one coordinator that is dead or has long been inactive, if
     * there is one.
     */
    Optional<Command> retireInactiveCommand(long now) {
        return tracked.values().stream()
                .filter(other ->
                        isOther(other)
                                && (isPredecessor(other)
                                        || now - other.lastHeartbeatAtNanos
                                                >= RETIRE_AFTER_LEASES * leaseNanos))
                .findFirst()
                .map(other ->
                        new Command.RetireCoordinator(
                                other.coordinator.process(), other.coordinator.announcements()));
    }

    /** Returns the command that deregisters this coordinator, if it is registered. */
    Optional<Command> retireSelfCommand() {
        return Optional.ofNullable(tracked.get(self))
                .map(me -> new Command.RetireCoordinator(self, me.coordinator.announcements()));
    }

    private boolean isOther(Tracked entry) {
        return !entry.coordinator.process().equals(self);
    }

    private boolean isPredecessor(Tracked entry) {
        return entry.coordinator.process().equals(predecessor);
    }

    private boolean mayBeAlive(Tracked entry, long now) {
        int leases = hostResponds == null ? 1 : RARE_ANNOUNCEMENT_LEASES + 1;
        return !isPredecessor(entry) && now - entry.lastHeartbeatAtNanos < leases * leaseNanos;
    }

    private boolean isAlive(Tracked entry, long now) {
        return !isPredecessor(entry) && now - entry.lastHeartbeatAtNanos < leaseNanos;
    }
}
