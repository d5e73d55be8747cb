package io.lynse.coordinator.lease;

import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The lease state machine of one coordinator, based on its own monotonic clock. See rules 13 and 14
 * of docs/internals/replication.md.
 *
 * <p>This coordinator's lease is valid for the duration minus a margin, counted from before it sent
 * the request. Another coordinator's lease expires when no renewal has been observed for the full
 * duration.
 *
 * <p>Times are {@link System#nanoTime} values. Not thread-safe.
 */
public final class LeaseCore {

    /**
     * Lease timing.
     *
     * @param duration how long a renewal is valid
     * @param margin how much earlier the holder considers its lease expired; must cover the clock
     *     drift over the duration
     * @param renewal the interval between renewals
     */
    public record Settings(Duration duration, Duration margin, Duration renewal) {

        public static final Settings DEFAULT = of(Duration.ofSeconds(5));

        public Settings {
            if (margin.compareTo(duration) >= 0) {
                throw new IllegalArgumentException(
                        "the lease margin "
                                + margin
                                + " must be shorter than the lease duration "
                                + duration);
            }
        }

        /**
         * Uses a fifth of the duration as the margin, which far exceeds clock drift. Renews three
         * times per duration, and at least once per second.
         */
        public static Settings of(Duration duration) {
            Duration third = duration.dividedBy(3);
            Duration second = Duration.ofSeconds(1);
            return new Settings(
                    duration, duration.dividedBy(5), third.compareTo(second) < 0 ? third : second);
        }

        /**
         * Returns the interval between renewals in an idle cluster, where they are almost the only
         * Raft commits. Half of the holder's validity remains for a slow renewal.
         */
        Duration idleRenewal() {
            return Collections.max(List.of(renewal, duration.minus(margin).dividedBy(2)));
        }
    }

    private record Request(Command command, long sentAtNanos) {}

    private final Settings settings;
    private final LeaseImage.Holder self;
    private final LeaseImage.@Nullable Holder predecessor;

    private LeaseImage observed = LeaseImage.NONE;
    private long observedAtNanos;
    private LeaseEpoch held = LeaseEpoch.NONE;
    private long validUntil;
    private long renewedAtNanos;
    private @Nullable Request request;
    private LeaseEpoch releasedEpoch = LeaseEpoch.NONE;
    private long abstainUntil;
    private Duration renewal;

    public LeaseCore(Settings settings, LeaseImage.Holder self, long now) {
        this(settings, self, null, now);
    }

    /**
     * Creates the state machine.
     *
     * @param predecessor a process known to be dead, whose lease can be taken immediately; null if
     *     there is none
     */
    LeaseCore(
            Settings settings,
            LeaseImage.Holder self,
            LeaseImage.@Nullable Holder predecessor,
            long now) {
        this.settings = settings;
        this.self = self;
        this.predecessor = predecessor;
        observedAtNanos = now;
        validUntil = now;
        renewedAtNanos = now;
        abstainUntil = now;
        renewal = settings.renewal();
    }

    /**
     * Selects the interval between renewals. A longer interval delays no takeover, because a lease
     * expires one duration after its last renewal.
     */
    void setIdle(boolean idle) {
        renewal = idle ? settings.idleRenewal() : settings.renewal();
    }

    /** Records the lease from a watched image or a proposal result. */
    public void observe(LeaseImage lease, long now) {
        boolean older =
                lease.epoch().compareTo(observed.epoch()) < 0
                        || lease.epoch().equals(observed.epoch())
                                && lease.renewals() <= observed.renewals();
        if (older) return;
        observed = lease;
        observedAtNanos = now;
    }

    /** Returns the lease epoch if this coordinator holds a valid lease. */
    public Optional<LeaseEpoch> heldLease(long now) {
        return validUntil - now > 0 ? Optional.of(held) : Optional.empty();
    }

    /**
     * A lease that has not expired.
     *
     * @param ageNanos nanoseconds since its last observed change; less than the duration
     */
    public record ActiveLease(LeaseImage.Holder holder, LeaseEpoch epoch, long ageNanos) {}

    /**
     * Returns the current lease of any holder, unless it has expired on this coordinator's clock.
     */
    public Optional<ActiveLease> activeLease(long now) {
        LeaseImage.Holder holder = observed.holder();
        long ageNanos = now - observedAtNanos;
        if (holder == null
                || holder.equals(predecessor)
                || ageNanos >= settings.duration().toNanos()) {
            return Optional.empty();
        }
        return Optional.of(new ActiveLease(holder, observed.epoch(), ageNanos));
    }

    /**
     * Returns the command to propose now, if any. The caller must then call {@link #onAccepted} or
     * {@link #onFailed}.
     */
    public Optional<Command> nextCommand(long now) {
        if (request != null) return Optional.empty();
        Command command;
        if (heldLease(now).isPresent()) {
            if (now - renewedAtNanos < renewal.toNanos()) return Optional.empty();
            command = new Command.RenewLease(self, held);
        } else {
            // There is no need to wait for a released lease, or for this process's own lease after
            // an expiry or a lost response.
            boolean free = activeLease(now).isEmpty() || self.equals(observed.holder());
            if (!free || abstainUntil - now > 0) return Optional.empty();
            command = new Command.AcquireLease(self, observed.epoch(), observed.renewals());
        }
        request = new Request(command, now);
        return Optional.of(command);
    }

    /**
     * Returns the nanoseconds until the own lease needs a renewal, or another lease expires. The
     * result is not positive if a command may be due.
     */
    long nanosUntilDue(long now) {
        if (heldLease(now).isPresent())
            return Math.min(renewedAtNanos + renewal.toNanos() - now, validUntil - now);
        return activeLease(now)
                .filter(lease -> !lease.holder().equals(self))
                .map(lease -> settings.duration().toNanos() - lease.ageNanos())
                .orElse(0L);
    }

    /** Records that the command was accepted, with the resulting lease. */
    public void onAccepted(LeaseImage lease, long now) {
        Request sent = request;
        request = null;
        observe(lease, now);
        boolean mine = self.equals(lease.holder()) && lease.epoch().compareTo(releasedEpoch) > 0;
        if (sent == null || !mine) return;
        held = lease.epoch();
        renewedAtNanos = sent.sentAtNanos;
        validUntil = sent.sentAtNanos + settings.duration().minus(settings.margin()).toNanos();
    }

    /**
     * Records that the command was rejected or its outcome is unknown. A held lease keeps its
     * original expiry.
     */
    public void onFailed() {
        request = null;
    }

    /**
     * Gives up leadership immediately and returns the release command.
     *
     * <p>This coordinator then does not compete for two durations: one in case the release is lost,
     * and one for another coordinator to acquire the lease. After that, a poorly connected leader
     * is better than none.
     */
    public Optional<Command> stepDown(long now) {
        Optional<LeaseEpoch> leading = heldLease(now);
        if (leading.isEmpty()) return Optional.empty();
        validUntil = now;
        releasedEpoch = held; // a renewal in flight must not extend the lease
        abstainUntil = now + 2 * settings.duration().toNanos();
        return Optional.of(new Command.ReleaseLease(self, held));
    }
}
