package io.lynse.coordinator.failover;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.IdleDetector;
import io.lynse.coordinator.health.NodeProbe;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.health.PendingAlarms;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the monitors of all shard groups on one thread, and sends their probes together. The thread
 * never waits for a node, so a hung node cannot delay another group's failover. Also reconciles a
 * group's catalog in the background when the group gets a working primary or its catalog is
 * suspected.
 */
public final class MonitorScheduler implements AutoCloseable {

    /** The epoch and time of a group's last reconciliation attempt. */
    private record Attempt(Epoch epoch, long nanos) {}

    /** A reconciliation has the same result while these versions stay the same. */
    private record Versions(Epoch epoch, long metaEpoch, Lsn primaryApplied) {}

    /**
     * Reconciliation also runs periodically. An abandoned schema change can reach a group after its
     * last reconciliation, and no request would report that. An idle group is skipped.
     */
    private static final Duration RECONCILE_INTERVAL = Duration.ofMinutes(1);

    /**
     * The delay after a failed reconciliation, because the failure can persist for days. It is
     * shorter than the time for which a write waits for a missing collection.
     */
    private static final Duration RECONCILE_BACKOFF = Duration.ofSeconds(3);

    /**
     * The inbox size at which messages from other coordinators are dropped. The senders repeat
     * them.
     */
    private static final int PEER_MESSAGES_MAX = 10_000;

    private static final Logger log = LoggerFactory.getLogger(MonitorScheduler.class);

    private final MonitorContext context;
    private final PendingAlarms alarms;
    private final IdleDetector idleDetector;
    private final Consumer<ShardGroupId> reconciler;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<ShardGroupId, GroupMonitor> monitors = new ConcurrentHashMap<>();
    // Bounded by one task per outstanding action, alarm and lease change, plus PEER_MESSAGES_MAX.
    private final BlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>();
    private final CountDownLatch firstRound = new CountDownLatch(1);
    private final CircuitBreakerRegistry breakers;
    private final GroupMonitorCore.Settings settings;
    private final Map<ShardGroupId, Attempt> reconciled = new ConcurrentHashMap<>();
    private final Map<ShardGroupId, Attempt> failures = new ConcurrentHashMap<>();
    private final Map<ShardGroupId, Versions> reconciledVersions = new ConcurrentHashMap<>();
    private final Set<ShardGroupId> reconciling = ConcurrentHashMap.newKeySet();
    // Only the scheduler's thread uses these fields.
    private final NodeStateChanges nodeChanges = new NodeStateChanges();
    private final ProbeRounds rounds;

    /**
     * Creates the scheduler.
     *
     * @param reconciler reconciles the catalog of a group that has a working primary; throws on
     *     failure
     */
    public MonitorScheduler(
            MonitorContext context,
            CircuitBreakerRegistry breakers,
            Consumer<ShardGroupId> reconciler,
            GroupMonitorCore.Settings settings) {
        this.context = context;
        this.alarms = context.alarms();
        this.idleDetector = context.health().idleDetector();
        this.reconciler = reconciler;
        this.breakers = breakers;
        this.settings = settings;
        rounds = new ProbeRounds(settings.interval(), idleDetector, System.nanoTime());
        for (ShardGroupId group : context.authority().image().groups().keySet()) {
            monitors.put(group, newMonitor(group));
        }
    }

    private GroupMonitor newMonitor(ShardGroupId group) {
        return new GroupMonitor(
                group,
                context,
                threads,
                new GroupMonitorCore(settings, breakers),
                nodeChanges,
                inbox::add,
                this::onGroupStatus);
    }

    /**
     * Starts the monitors, and waits for their first round of probes. The first round advances the
     * hybrid clock past the stamps stored on all responsive nodes before any request is served.
     */
    public void start() {
        idleDetector.addListener(() -> inbox.add(() -> sendDueProbes(true, System.nanoTime())));
        alarms.setListener(
                new PendingAlarms.Listener() {
                    @Override
                    public void onNodeSuspected(String uri) {
                        idleDetector.reset();
                        inbox.add(() -> monitors.values().forEach(monitor -> monitor.suspect(uri)));
                    }

                    @Override
                    public void onCatalogSuspected(ShardGroupId group) {
                        idleDetector.reset();
                        GroupMonitor monitor = monitors.get(group);
                        if (monitor != null) wakeUp(monitor);
                    }
                });
        context.leadership()
                .addListener(() -> {
                    reconciled.clear(); // another leader may have changed the groups since
                    failures.clear();
                    idleDetector.reset();
                    monitors.values().forEach(this::wakeUp);
                });
        // A virtual thread could wait behind CPU-bound requests.
        Thread.ofPlatform().daemon().name("lynse-group-monitors").start(this::run);
        threads.execute(this::monitorNewGroups);
        try {
            firstRound.await();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void wakeUp(GroupMonitor monitor) {
        inbox.add(() -> monitor.handle(new GroupMonitorCore.Event.Tick(), System.nanoTime()));
    }

    private void run() {
        var starting = new ArrayList<>(monitors.values());
        long start = System.nanoTime();
        long nextRound = start;
        try {
            while (!threads.isShutdown()) {
                long now = System.nanoTime();
                boolean roundStarted = now - nextRound >= 0;
                if (roundStarted) nextRound = rounds.roundAfter(now);
                sendDueProbes(roundStarted, now);
                starting.removeIf(monitor -> monitor.hasFinishedFirstRound(start, now));
                if (starting.isEmpty()) firstRound.countDown();
                long waitNanos = nextRound - now;
                for (GroupMonitor monitor : monitors.values()) {
                    waitNanos = Math.min(waitNanos, monitor.nextDue(now) - now);
                }
                runTasks(now + waitNanos);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            firstRound.countDown();
        }
    }

    /** All monitors get the same time, so that their next probes are due together. */
    private void sendDueProbes(boolean roundStarted, long now) {
        var probes = new ArrayList<NodeProbe.Request>();
        GroupMonitorCore.Event event =
                roundStarted
                        ? new GroupMonitorCore.Event.RoundStarted()
                        : new GroupMonitorCore.Event.Tick();
        boolean isLeader = context.leadership().heldLease().isPresent();
        Collection<GroupMonitor> probing =
                roundStarted
                        ? rounds.start(monitors.values(), GroupMonitor::gate, isLeader, now)
                        : monitors.values();
        for (GroupMonitor monitor : probing) {
            runTask(() -> {
                if (roundStarted || now - monitor.nextDue(now) >= 0) monitor.handle(event, now);
                probes.addAll(monitor.takeProbes(isLeader, roundStarted));
            });
        }
        if (!probes.isEmpty()) runTask(() -> context.probe().startAll(probes, settings.interval()));
    }

    /** Waits for a task, at most until the given time, and runs the tasks that are queued then. */
    private void runTasks(long untilNanos) throws InterruptedException {
        Runnable first = inbox.poll(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (first == null) return;
        runTask(first);
        for (int left = inbox.size(); left > 0; left--) runTask(inbox.remove());
    }

    private void runTask(Runnable task) {
        if (threads.isShutdown()) return;
        try {
            task.run();
        } catch (RuntimeException | Error unexpected) {
            if (threads.isShutdown()) return;
            log.atError().setCause(unexpected).log("unexpected error in shard group monitor");
        }
    }

    /** Starts a monitor for each group that is added at run time. Groups are never removed. */
    private void monitorNewGroups() {
        ClusterImage image = context.authority().image();
        while (!Thread.currentThread().isInterrupted()) {
            for (ShardGroupId group : image.groups().keySet()) {
                if (monitors.containsKey(group)) continue;
                GroupMonitor monitor = newMonitor(group);
                monitors.put(group, monitor);
                wakeUp(monitor);
            }
            image =
                    context.authority()
                            .awaitLayoutChange(image, Deadline.after(RECONCILE_INTERVAL));
        }
    }

    /** Handles a message from another coordinator. Never blocks. */
    public void onPeerMessage(CoordinatorPeers.Message message) {
        GroupMonitor monitor = monitors.get(message.group());
        if (monitor == null) return;
        idleDetector.reset();
        switch (message) {
            case CoordinatorPeers.Message.MonitorEvent(_, GroupMonitorCore.Event event) -> {
                if (inbox.size() < PEER_MESSAGES_MAX)
                    inbox.add(() -> monitor.handle(event, System.nanoTime()));
            }
            case CoordinatorPeers.Message.CatalogSuspected(ShardGroupId group) ->
                    alarms.reportCatalog(group);
        }
    }

    private void onGroupStatus(GroupStatus status) {
        ShardGroupId group = status.group();
        if (context.leadership().heldLease().isEmpty()) {
            if (alarms.takeCatalogAlarm(group)) {
                context.peers().sendToLeader(new CoordinatorPeers.Message.CatalogSuspected(group));
            }
            return;
        }
        // A forming group may have too few members to accept the entries.
        if (!status.hasPrimary() || context.authority().image().isForming(group)) return;
        // An alarm stays set until the running attempt and any backoff have ended.
        if (!reconciling.add(group)) return;
        boolean justFailed = isRecent(failures.get(group), status.epoch(), RECONCILE_BACKOFF);
        if (justFailed || !alarms.takeCatalogAlarm(group) && !isDue(group, status.epoch())) {
            reconciling.remove(group);
            return;
        }
        threads.execute(() -> reconcile(group, status.epoch()));
    }

    private boolean isDue(ShardGroupId group, Epoch epoch) {
        Attempt last = reconciled.get(group);
        if (last == null) return true;
        if (isRecent(last, epoch, RECONCILE_INTERVAL)) return false;
        return versions(group, epoch)
                .filter(now -> now.equals(reconciledVersions.get(group)))
                .isEmpty();
    }

    private Optional<Versions> versions(ShardGroupId group, Epoch epoch) {
        ClusterImage image = context.authority().image();
        return context.health()
                .node(image.group(group).primary().uri())
                .map(NodeStatus::report)
                .map(report -> new Versions(epoch, image.metaEpoch(), report.committedLsn()));
    }

    private static boolean isRecent(@Nullable Attempt last, Epoch epoch, Duration within) {
        return last != null
                && last.epoch().equals(epoch)
                && System.nanoTime() - last.nanos() < within.toNanos();
    }

    private void reconcile(ShardGroupId group, Epoch epoch) {
        try {
            Optional<Versions> before = versions(group, epoch);
            reconciler.accept(group);
            before.ifPresent(versions -> reconciledVersions.put(group, versions));
            reconciled.put(group, new Attempt(epoch, System.nanoTime()));
            failures.remove(group);
        } catch (RuntimeException failed) {
            reconciled.remove(group);
            failures.put(group, new Attempt(epoch, System.nanoTime()));
            log.atWarn()
                    .addKeyValue("group", group)
                    .addKeyValue("reason", failed.getMessage())
                    .log("catalog reconciliation failed; will retry");
        } finally {
            reconciling.remove(group);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        inbox.add(() -> {});
    }
}
