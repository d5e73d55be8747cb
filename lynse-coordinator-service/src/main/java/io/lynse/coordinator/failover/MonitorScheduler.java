package io.lynse.coordinator.failover;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.PendingAlarms;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.Deadline;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Runs one monitor per shard group, each on its own thread, so that a hung node cannot delay
 * another group's failover. Also reconciles a group's catalog in the background when the group gets
 * a working primary or its catalog is suspected.
 */
public final class MonitorScheduler implements AutoCloseable {

    /** The epoch and time of a group's last reconciliation attempt. */
    private record Attempt(Epoch epoch, long nanos) {}

    /**
     * Reconciliation also runs periodically. An abandoned schema change can reach a group after its
     * last reconciliation, and no request would report that.
     */
    private static final Duration RECONCILE_INTERVAL = Duration.ofMinutes(1);

    /**
     * The delay after a failed reconciliation, because the failure can persist for days. It is
     * shorter than the time for which a write waits for a missing collection.
     */
    private static final Duration RECONCILE_BACKOFF = Duration.ofSeconds(3);

    private static final Logger log = LoggerFactory.getLogger(MonitorScheduler.class);

    private final MonitorContext context;
    private final PendingAlarms alarms;
    private final Consumer<ShardGroupId> reconciler;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<ShardGroupId, GroupMonitor> monitors = new ConcurrentHashMap<>();
    private final CircuitBreakerRegistry breakers;
    private final GroupMonitorCore.Settings settings;
    private final Map<ShardGroupId, Attempt> reconciled = new ConcurrentHashMap<>();
    private final Map<ShardGroupId, Attempt> failures = new ConcurrentHashMap<>();
    private final Set<ShardGroupId> reconciling = ConcurrentHashMap.newKeySet();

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
        this.reconciler = reconciler;
        this.breakers = breakers;
        this.settings = settings;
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
                settings.interval(),
                this::onGroupStatus);
    }

    /**
     * Probes every group once, then starts the monitors. The first round advances the hybrid clock
     * past the stamps stored on all responsive nodes before any request is served.
     */
    public void start() {
        var firstRounds = new ArrayList<Callable<Void>>();
        for (GroupMonitor monitor : monitors.values()) {
            firstRounds.add(
                    () -> {
                        monitor.runFirstRound();
                        return null;
                    });
        }
        try {
            for (Future<Void> round : threads.invokeAll(firstRounds)) round.get();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return;
        } catch (ExecutionException failed) {
            log.atError().setCause(failed.getCause()).log("initial probe of a shard group failed");
        }
        alarms.setListener(
                new PendingAlarms.Listener() {
                    @Override
                    public void onNodeSuspected(String uri) {
                        monitors.values().forEach(monitor -> monitor.suspect(uri));
                    }

                    @Override
                    public void onCatalogSuspected(ShardGroupId group) {
                        GroupMonitor monitor = monitors.get(group);
                        if (monitor != null) monitor.wakeUp();
                    }
                });
        context.leadership()
                .addListener(
                        () -> {
                            reconciled.clear(); // another leader may have changed the groups since
                            failures.clear();
                            monitors.values().forEach(GroupMonitor::wakeUp);
                        });
        for (GroupMonitor monitor : monitors.values()) threads.execute(monitor::run);
        threads.execute(this::monitorNewGroups);
    }

    /** Starts a monitor for each group that is added at run time. Groups are never removed. */
    private void monitorNewGroups() {
        ClusterImage image = context.authority().image();
        while (!Thread.currentThread().isInterrupted()) {
            for (ShardGroupId group : image.groups().keySet()) {
                if (monitors.containsKey(group)) continue;
                GroupMonitor monitor = newMonitor(group);
                monitors.put(group, monitor);
                threads.execute(monitor::run);
            }
            image = context.authority().awaitNewer(image, Deadline.after(RECONCILE_INTERVAL));
        }
    }

    /** Handles a message from another coordinator. Never blocks. */
    public void onPeerMessage(CoordinatorPeers.Message message) {
        GroupMonitor monitor = monitors.get(message.group());
        if (monitor == null) return;
        switch (message) {
            case CoordinatorPeers.Message.MonitorEvent(_, GroupMonitorCore.Event event) ->
                    monitor.onPeerEvent(event);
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
        if (!status.hasPrimary()) return;
        // An alarm stays set until the running attempt and any backoff have ended.
        if (!reconciling.add(group)) return;
        boolean justFailed = isRecent(failures.get(group), status.epoch(), RECONCILE_BACKOFF);
        if (justFailed
                || !alarms.takeCatalogAlarm(group)
                        && isRecent(reconciled.get(group), status.epoch(), RECONCILE_INTERVAL)) {
            reconciling.remove(group);
            return;
        }
        threads.execute(() -> reconcile(group, status.epoch()));
    }

    private static boolean isRecent(@Nullable Attempt last, Epoch epoch, Duration within) {
        return last != null
                && last.epoch().equals(epoch)
                && System.nanoTime() - last.nanos() < within.toNanos();
    }

    private void reconcile(ShardGroupId group, Epoch epoch) {
        try {
            reconciler.accept(group);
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
    }
}
