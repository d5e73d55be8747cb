package io.lynse.coordinator.lease;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which coordinators are alive, on this coordinator's monotonic clock.
 *
 * <p>A coordinator is alive if it has sent a heartbeat within one lease duration. A heartbeat is an announcement or a lease renewal, so the leader does not need to announce itself as well.
 *
 * <p>Times are {@link System#nanoTime} values. Not thread-safe.
 */
final class Presence {

    /** A coordinator is removed from the metadata after this many lease durations without a heartbeat. If it returns, it announces itself again. */
    private static final int FORGOTTEN_AFTER = 10;

    private record Sign(long announcements, LeaseEpoch led, long renewals) {}

    private record Sighted(CoordinatorImage coordinator, Sign sign, long at) {}

    private final long leaseNanos;
    private final LeaseImage.Holder self;
    private final LeaseImage.@Nullable Holder predecessor;
    private Map<LeaseImage.Holder, Sighted> sighted = new LinkedHashMap<>(); // in registration order
    private @Nullable Long announcedAt;

    /**
     * Creates the tracker.
     *
     * @param predecessor a process known to be dead, or null if there is none
     */
    Presence(Duration lease, LeaseImage.Holder self, LeaseImage.@Nullable Holder predecessor) {
        leaseNanos = lease.toNanos();
        this.self = self;
        this.predecessor = predecessor;
    }

    /** Records the heartbeats in a watched image or a proposal result. */
    void observe(ClusterImage image, long now) {
        var next = new LinkedHashMap<LeaseImage.Holder, Sighted>();
        image.coordinators().forEach((process, coordinator) -> {
            Sighted before = sighted.get(process);
            Sign sign = sign(coordinator, image.lease(), before);
            next.put(process, new Sighted(coordinator, sign, before != null && before.sign.equals(sign) ? before.at : now));
        });
        sighted = next;
    }

    private static Sign sign(CoordinatorImage coordinator, LeaseImage lease, @Nullable Sighted before) {
        if (coordinator.process().equals(lease.holder())) return new Sign(coordinator.announcements(), lease.epoch(), lease.renewals());
        // Keep the old lease counters, so that losing the lease does not count as a heartbeat.
        return before == null ? new Sign(coordinator.announcements(), LeaseEpoch.NONE, 0)
                : new Sign(coordinator.announcements(), before.sign.led, before.sign.renewals);
    }

    /** Returns a coordinator's registration, whether or not it is alive. */
    Optional<CoordinatorImage> known(LeaseImage.Holder process) {
        return Optional.ofNullable(sighted.get(process)).map(Sighted::coordinator);
    }

    /** Returns the other live coordinators. */
    List<CoordinatorImage> others(long now) {
        return sighted.values().stream().filter(other -> isOther(other) && isThere(other, now)).map(Sighted::coordinator).toList();
    }

    /** Returns a live process with the same id that registered earlier. Only that process may become the leader. */
    Optional<CoordinatorImage> elder(long now) {
        for (Sighted one : sighted.values()) {
            if (!isOther(one)) return Optional.empty();
            if (one.coordinator.process().coordinator().equals(self.coordinator()) && isThere(one, now)) return Optional.of(one.coordinator);
        }
        return Optional.empty();
    }

    /** Returns whether this coordinator is registered, which it must be to become the leader. */
    boolean registered() {
        return sighted.containsKey(self);
    }

    /**
     * Returns whether an announcement is due, and if so records it as sent.
     *
     * @param leads whether this coordinator is the leader, whose renewals serve as heartbeats
     */
    boolean announces(long now, boolean leads) {
        if (registered() && leads) return false;
        if (announcedAt != null && now - announcedAt < leaseNanos / 3) return false;
        announcedAt = now;
        return true;
    }

    /** Returns a command that removes one coordinator that is dead or has long been inactive, if there is one. */
    Optional<Command> forgotten(long now) {
        return sighted.values().stream()
                .filter(other -> isOther(other) && (isPredecessor(other) || now - other.at >= FORGOTTEN_AFTER * leaseNanos))
                .findFirst()
                .map(other -> new Command.RetireCoordinator(other.coordinator.process(), other.coordinator.announcements()));
    }

    /** Returns the command that deregisters this coordinator, if it is registered. */
    Optional<Command> retires() {
        return Optional.ofNullable(sighted.get(self)).map(me -> new Command.RetireCoordinator(self, me.coordinator.announcements()));
    }

    private boolean isOther(Sighted one) {
        return !one.coordinator.process().equals(self);
    }

    private boolean isPredecessor(Sighted one) {
        return one.coordinator.process().equals(predecessor);
    }

    private boolean isThere(Sighted one, long now) {
        return !isPredecessor(one) && now - one.at < leaseNanos;
    }
}
