package io.lynse.coordinator.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Announces this coordinator, and acquires, renews and releases the leader lease.
 *
 * <p>One thread polls the metadata and proposes one command at a time. The lease expires by the
 * clock, even if that thread is blocked.
 */
public final class LeaseElector implements Leadership, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LeaseElector.class);

    /** The poll interval while there is no leader, or a command is overdue. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** How long startup waits for a leader. */
    private static final Duration STARTUP_WAIT = Duration.ofSeconds(3);

    /** The timeout of each proposal during shutdown. */
    private static final Duration SHUTDOWN_PROPOSAL_TIMEOUT = Duration.ofSeconds(2);

    private final MetadataAuthority authority;
    private final LeaseImage.Holder self;
    private final String uri;
    private final LeaseCore.Settings settings;
    private final LongSupplier nanos;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Thread thread = Thread.ofPlatform().name("lease").daemon().unstarted(this::run);

    // No blocking call is made while holding the lock.
    @GuardedBy("this")
    private final LeaseCore core;

    @GuardedBy("this")
    private final CoordinatorLiveness liveness;

    @GuardedBy("this")
    private @Nullable Command release; // proposed before any other command

    @GuardedBy("this")
    private BooleanSupplier clusterIsIdle = () -> false;

    @GuardedBy("this")
    private boolean closing;

    @GuardedBy("this")
    private boolean waiting; // the thread only waits for the metadata, so an interrupt is safe

    @GuardedBy("this")
    private LeaseImage.@Nullable Holder lastLeader;

    @GuardedBy("this")
    private Optional<LeaseEpoch> lastHeldLease = Optional.empty();

    @GuardedBy("this")
    private boolean duplicateLogged;

    @GuardedBy("this")
    private String lastFailure = ""; // why the last proposal failed; empty if it succeeded

    /**
     * Creates the controller.
     *
     * @param self this process, with a new random incarnation
     * @param predecessor the dead process that this one replaces, or null if unknown
     */
    public LeaseElector(
            MetadataAuthority authority,
            LeaseImage.Holder self,
            LeaseImage.@Nullable Holder predecessor,
            String uri,
            LeaseCore.Settings settings) {
        this(authority, self, predecessor, uri, settings, System::nanoTime);
    }

    LeaseElector(
            MetadataAuthority authority,
            LeaseImage.Holder self,
            LeaseImage.@Nullable Holder predecessor,
            String uri,
            LeaseCore.Settings settings,
            LongSupplier nanos) {
        this.authority = authority;
        this.self = self;
        this.uri = uri;
        this.settings = settings;
        this.nanos = nanos;
        core = new LeaseCore(settings, self, predecessor, nanos.getAsLong());
        liveness = new CoordinatorLiveness(settings.duration(), self, predecessor);
    }

    /**
     * Starts the thread and waits briefly for any coordinator to become the leader. Without a
     * metadata quorum, none can.
     */
    public void start() {
        thread.start();
        awaitLeader(Deadline.after(STARTUP_WAIT));
    }

    /**
     * Replaces most announcements with the host polls of equal nodes, and renews the lease less
     * often while these polls show an idle cluster.
     *
     * @param hostResponds tests whether the host of a coordinator id responds to polls and accepts
     *     rare announcements; must not block
     * @param clusterIsIdle must not block
     */
    public synchronized void useHostPolls(
            Predicate<String> hostResponds, BooleanSupplier clusterIsIdle) {
        this.clusterIsIdle = clusterIsIdle;
        liveness.useHostPolls(hostResponds);
    }

    @Override
    public synchronized Optional<LeaseEpoch> heldLease() {
        return closing ? Optional.empty() : core.heldLease(nanos.getAsLong());
    }

    @Override
    public synchronized LynseError noLeaderError() {
        return new LynseError.Unavailable(
                "no active coordinator leader is available"
                        + (lastFailure.isEmpty() ? "" : ": " + lastFailure),
                Duration.ofSeconds(1));
    }

    @Override
    public void stepDown(String reason) {
        synchronized (this) {
            Command command = core.stepDown(nanos.getAsLong()).orElse(null);
            if (command == null) return;
            release = command;
            wakeUp();
        }
        log.atWarn().addKeyValue("reason", reason).log("stepping down as the leader coordinator");
    }

    @Override
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    public synchronized LeaseStatus status() {
        long now = nanos.getAsLong();
        // A stopping coordinator still forwards requests, so it must see the next leader after its
        // thread has ended.
        if (closing && !thread.isAlive()) observe(authority.image(), now);
        return new LeaseStatus(
                heldLease().isPresent(),
                leader(now),
                liveness.others(now),
                liveness.recipients(now),
                liveness.olderDuplicate(now).orElse(null));
    }

    /** Waits for a leader. Returns null if there is none by the deadline. */
    public synchronized LeaseStatus.@Nullable Leader awaitLeader(Deadline deadline) {
        while (true) {
            LeaseStatus.Leader leader = leader(nanos.getAsLong());
            // This coordinator's own expired lease does not count. It must be acquired again.
            if (leader != null && (!leader.self() || heldLease().isPresent())) return leader;
            if (deadline.passed()) return null;
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return null;
            }
        }
    }

    @GuardedBy("this")
    private LeaseStatus.@Nullable Leader leader(long now) {
        LeaseCore.ActiveLease running = core.activeLease(now).orElse(null);
        if (running == null) return null;
        Instant seen = Instant.now().minusNanos(running.ageNanos());
        String leaderUri =
                liveness.registration(running.holder()).map(CoordinatorImage::uri).orElse("");
        return new LeaseStatus.Leader(
                running.holder().coordinator(),
                leaderUri,
                self.equals(running.holder()),
                running.epoch(),
                seen,
                seen.plus(settings.duration()));
    }

    private void run() {
        while (true) {
            ClusterImage seen = authority.image();
            try {
                if (poll()) continue;
            } catch (RuntimeException unexpected) {
                log.atError().setCause(unexpected).log("unexpected error in lease elector");
            }
            if (isClosing()) break;
            awaitWork(seen);
        }
        shutdownCommands().forEach(command -> propose(command, SHUTDOWN_PROPOSAL_TIMEOUT));
    }

    /** Waits until the metadata changes, a command is due, or {@link #wakeUp} is called. */
    private void awaitWork(ClusterImage seen) {
        long dueNanos;
        synchronized (this) {
            if (closing || release != null) return;
            long now = nanos.getAsLong();
            dueNanos = core.nanosUntilDue(now);
            if (core.heldLease(now).isEmpty())
                dueNanos = Math.min(dueNanos, liveness.nanosUntilAnnouncement(now));
            waiting = true;
        }
        authority.awaitChange(
                seen, Deadline.after(dueNanos > 0 ? Duration.ofNanos(dueNanos) : POLL_INTERVAL));
        synchronized (this) {
            waiting = false;
            var _ = Thread.interrupted();
        }
    }

    private synchronized void wakeUp() {
        if (waiting) thread.interrupt();
    }

    /**
     * Checks the metadata and the clock, and proposes the next command, if any.
     *
     * @return whether a command was accepted, in which case another may be due immediately
     */
    boolean poll() {
        Command command = nextCommand(authority.image()).orElse(null);
        publishChanges();
        if (command == null) return false;
        boolean decided = propose(command, settings.duration().minus(settings.margin()));
        publishChanges();
        return decided;
    }

    private synchronized Optional<Command> nextCommand(ClusterImage image) {
        long now = nanos.getAsLong();
        observe(image, now);
        if (closing) return Optional.empty();
        if (release != null) {
            Command command = release;
            release = null;
            return Optional.of(command);
        }
        core.setIdle(clusterIsIdle.getAsBoolean());
        boolean isLeader = core.heldLease(now).isPresent();
        if (liveness.tryAnnounce(now, isLeader)) {
            return Optional.of(
                    new Command.AnnounceCoordinator(self, uri, FormatLevel.CURRENT.number()));
        }
        if (isLeader) return core.nextCommand(now).or(() -> liveness.retireInactiveCommand(now));
        // Dead processes may fill all coordinator slots, and then there is no leader to remove
        // them.
        if (!liveness.isRegistered()) return liveness.retireInactiveCommand(now);
        // Compete only when registered, so that others can find the leader. Of two processes with
        // the same id, only the older one competes.
        return liveness.olderDuplicate(now).isEmpty() ? core.nextCommand(now) : Optional.empty();
    }

    @GuardedBy("this")
    private void observe(ClusterImage image, long now) {
        core.observe(image.lease(), now);
        liveness.observe(image, now);
        notifyAll();
    }

    private boolean propose(Command command, Duration timeout) {
        ClusterImage after = null;
        String reason = "";
        try {
            after = authority.propose(command, Deadline.after(timeout)).image();
        } catch (LynseException failed) {
            log.atDebug()
                    .addKeyValue("command", command)
                    .addKeyValue("reason", failed.error().message())
                    .log("lease or announcement proposal failed");
            // A conflict usually means that the local image lags, which resolves itself. For an
            // announcement, it means that no slot is free.
            if (!(failed.error() instanceof LynseError.Conflict)
                    || command instanceof Command.AnnounceCoordinator) {
                reason = failed.error().message();
            }
        } finally {
            onProposalResult(command, after, reason);
        }
        return after != null;
    }

    private synchronized void onProposalResult(
            Command command, @Nullable ClusterImage after, String reason) {
        long now = nanos.getAsLong();
        if (lastFailure.isEmpty() && !reason.isEmpty()) {
            log.atWarn()
                    .addKeyValue("reason", reason)
                    .log(
                            "cannot update the coordinator lease or announcement in the cluster"
                                    + " metadata");
        }
        lastFailure = reason;
        boolean isLeaseCommand =
                command instanceof Command.AcquireLease || command instanceof Command.RenewLease;
        if (after != null) {
            observe(after, now);
            if (isLeaseCommand) core.onAccepted(after.lease(), now);
        } else if (isLeaseCommand) {
            core.onFailed();
        }
        notifyAll();
    }

    /** Logs leadership changes since the last call and notifies the listeners. */
    private void publishChanges() {
        boolean changed;
        synchronized (this) {
            long now = nanos.getAsLong();
            Optional<LeaseEpoch> held = heldLease();
            changed = !held.equals(lastHeldLease);
            if (changed) {
                var event = log.atInfo().addKeyValue("coordinator", self);
                held.ifPresentOrElse(
                        epoch ->
                                event.addKeyValue("lease_epoch", epoch)
                                        .log("this coordinator is now the leader"),
                        () ->
                                event.addKeyValue(
                                                "lease_epoch",
                                                lastHeldLease.orElse(LeaseEpoch.NONE))
                                        .log("this coordinator is no longer the leader"));
            }
            lastHeldLease = held;
            logOtherCoordinators(now);
        }
        if (changed) listeners.forEach(Runnable::run);
    }

    @GuardedBy("this")
    private void logOtherCoordinators(long now) {
        LeaseImage.Holder leader =
                core.activeLease(now).map(LeaseCore.ActiveLease::holder).orElse(null);
        if (leader != null && !leader.equals(lastLeader) && !leader.equals(self)) {
            log.atInfo()
                    .addKeyValue("coordinator", leader)
                    .log("another coordinator is the leader");
        }
        if (leader == null && lastLeader != null) {
            log.atWarn()
                    .addKeyValue("coordinator", lastLeader)
                    .log("no coordinator holds the lease");
        }
        lastLeader = leader;
        // A node that lost its disk cannot identify its dead predecessor, which has the same id.
        CoordinatorImage duplicate =
                liveness.olderDuplicate(now).filter(liveness::isConcurrent).orElse(null);
        if (duplicate != null && !duplicateLogged) {
            log.atError()
                    .addKeyValue("coordinator", self)
                    .addKeyValue("other", duplicate.process())
                    .addKeyValue("other_uri", duplicate.uri())
                    .log(
                            "another process with this --coordinator-id is running; this process"
                                    + " serves requests but cannot become the leader");
        }
        duplicateLogged = duplicate != null;
    }

    private synchronized boolean isClosing() {
        return closing;
    }

    private synchronized List<Command> shutdownCommands() {
        return List.of(core.stepDown(nanos.getAsLong()), liveness.retireSelfCommand()).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /**
     * Gives up leadership immediately. Then releases the lease and deregisters, if the metadata
     * owners respond in time.
     */
    @Override
    public void close() {
        synchronized (this) {
            if (closing) return;
            closing = true;
            wakeUp();
            notifyAll();
        }
        try {
            if (thread.getState() != Thread.State.NEW) {
                thread.join(SHUTDOWN_PROPOSAL_TIMEOUT.multipliedBy(3));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
