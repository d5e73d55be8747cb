package io.lynse.coordinator.health;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.Deadline;
import io.lynse.model.Epoch;
import io.lynse.model.ShardGroupId;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one monitor per shard group, each on its own thread, so that a hung node cannot delay another group's failover. Also reconciles a group's catalog in the background when the group gets a working primary or its catalog is suspected. */
public final class Heartbeat implements AutoCloseable {

    /** The epoch and time of a group's last reconciliation attempt. */
    private record Looked(Epoch epoch, long nanos) {}

    /** Reconciliation also runs periodically. An abandoned schema change can reach a group after its last reconciliation, and no request would report that. */
    private static final Duration RECONCILE_AGAIN = Duration.ofMinutes(1);

    /** The delay after a failed reconciliation, because the failure can persist for days. It is shorter than the time for which a write waits for a missing collection. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(3);

    private static final Logger log = LoggerFactory.getLogger(Heartbeat.class);

    private final KeeperMeans means;
    private final Alarms alarms;
    private final Consumer<ShardGroupId> reconciler;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<ShardGroupId, GroupKeeper> keepers = new ConcurrentHashMap<>();
    private final CircuitBreakerRegistry breakers;
    private final GroupWatch.Settings settings;
    private final Map<ShardGroupId, Looked> reconciled = new ConcurrentHashMap<>();
    private final Map<ShardGroupId, Looked> failures = new ConcurrentHashMap<>();
    private final Set<ShardGroupId> reconciling = ConcurrentHashMap.newKeySet();

    /**
     * Creates the scheduler.
     *
     * @param reconciler reconciles the catalog of a group that has a working primary; throws on failure
     */
    public Heartbeat(KeeperMeans means, CircuitBreakerRegistry breakers, Consumer<ShardGroupId> reconciler, GroupWatch.Settings settings) {
        this.means = means;
        this.alarms = means.alarms();
        this.reconciler = reconciler;
        this.breakers = breakers;
        this.settings = settings;
        for (ShardGroupId group : means.authority().image().groups().keySet()) keepers.put(group, keeper(group));
    }

    private GroupKeeper keeper(ShardGroupId group) {
        return new GroupKeeper(group, means, threads, new GroupWatch(settings, breakers), settings.interval(), this::judged);
    }

    /** Probes every group once, then starts the monitors. The first round advances the hybrid clock past the stamps stored on all responsive nodes before any request is served. */
    public void start() {
        var first = new ArrayList<Callable<Void>>();
        for (GroupKeeper keeper : keepers.values()) {
            first.add(() -> {
                keeper.settle();
                return null;
            });
        }
        try {
            for (Future<Void> settled : threads.invokeAll(first)) settled.get();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return;
        } catch (ExecutionException failed) {
            log.atError().setCause(failed.getCause()).log("initial probe of a shard group failed");
        }
        alarms.tell(new Alarms.Listener() {
            @Override
            public void suspected(String uri) {
                keepers.values().forEach(keeper -> keeper.suspect(uri));
            }

            @Override
            public void doubted(ShardGroupId group) {
                GroupKeeper keeper = keepers.get(group);
                if (keeper != null) keeper.nudge();
            }
        });
        means.leadership().whenChanged(() -> {
            reconciled.clear(); // another leader may have changed the groups since
            failures.clear();
            keepers.values().forEach(GroupKeeper::nudge);
        });
        for (GroupKeeper keeper : keepers.values()) threads.execute(keeper::run);
        threads.execute(this::meetNewGroups);
    }

    /** Starts a monitor for each group that is added at run time. Groups are never removed. */
    private void meetNewGroups() {
        ClusterImage image = means.authority().image();
        while (!Thread.currentThread().isInterrupted()) {
            for (ShardGroupId group : image.groups().keySet()) {
                if (keepers.containsKey(group)) continue;
                GroupKeeper keeper = keeper(group);
                keepers.put(group, keeper);
                threads.execute(keeper::run);
            }
            image = means.authority().newerThan(image, Deadline.after(RECONCILE_AGAIN));
        }
    }

    /** Handles a message from another coordinator. Never blocks. */
    public void hear(Peers.Message message) {
        GroupKeeper keeper = keepers.get(message.group());
        if (keeper == null) return;
        switch (message) {
            case Peers.Message.ForWatch(_, GroupWatch.Event event) -> keeper.hear(event);
            case Peers.Message.Doubted(ShardGroupId group) -> alarms.catalog(group);
        }
    }

    private void judged(GroupStatus status) {
        ShardGroupId group = status.group();
        if (means.leadership().leads().isEmpty()) {
            if (alarms.takeCatalog(group)) means.peers().toLeader(new Peers.Message.Doubted(group));
            return;
        }
        if (!status.leads()) return;
        if (!reconciling.add(group)) return; // an alarm stays set until the running attempt and any backoff have ended
        boolean justFailed = stands(failures.get(group), status.epoch(), AFTER_FAILURE);
        if (justFailed || !alarms.takeCatalog(group) && stands(reconciled.get(group), status.epoch(), RECONCILE_AGAIN)) {
            reconciling.remove(group);
            return;
        }
        threads.execute(() -> reconcile(group, status.epoch()));
    }

    private static boolean stands(@Nullable Looked last, Epoch epoch, Duration within) {
        return last != null && last.epoch().equals(epoch) && System.nanoTime() - last.nanos() < within.toNanos();
    }

    private void reconcile(ShardGroupId group, Epoch epoch) {
        try {
            reconciler.accept(group);
            reconciled.put(group, new Looked(epoch, System.nanoTime()));
            failures.remove(group);
        } catch (RuntimeException failed) {
            reconciled.remove(group);
            failures.put(group, new Looked(epoch, System.nanoTime()));
            log.atWarn().addKeyValue("group", group).addKeyValue("reason", failed.getMessage()).log("catalog reconciliation failed; will retry");
        } finally {
            reconciling.remove(group);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
