package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerClient;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.shardclient.control.PolledOwnerState;
import io.lynse.model.cluster.RaftRole;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tracks the membership and health of the metadata owners.
 *
 * <p>It polls them once per second, and more often while they have no quorum, because a promotion
 * may be waiting for their election. If no known owner is healthy, it queries all other nodes too.
 * While all owners are healthy hosts, it uses the states that the host polls deliver.
 */
final class QuorumMonitor implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(QuorumMonitor.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration NO_QUORUM_POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    private static final int FAILED_POLLS_TO_LOG = 2;

    private final String clusterId;
    private final Supplier<Set<NodeAddress>> nodes;
    private final Function<NodeAddress, OwnerClient> clients;
    private final PeriodicTask task =
            new PeriodicTask("metadata-quorum", this::pause, this::refresh);
    private volatile QuorumHealth health;
    private volatile @Nullable NodeAddress followed;
    private final AtomicBoolean pollRequested = new AtomicBoolean();
    // How long the adopted states remain valid. Only the monitor's thread uses this field.
    private long adoptedValidNanos;
    // Consecutive failures. Only the monitor's thread uses this field.
    private final Map<NodeAddress, Long> failedPolls = new HashMap<>();
    private final QuorumOutage outage = new QuorumOutage(); // Only the monitor's thread uses it.

    /**
     * Starts polling.
     *
     * @param owners the known owners, which are assumed healthy until the first poll
     * @param nodes supplies every node that could be an owner
     */
    QuorumMonitor(
            String clusterId,
            List<NodeAddress> owners,
            Supplier<Set<NodeAddress>> nodes,
            Function<NodeAddress, OwnerClient> clients) {
        this.clusterId = clusterId;
        this.nodes = nodes;
        this.clients = clients;
        this.health =
                new QuorumHealth(
                        owners.stream()
                                .map(owner ->
                                        new QuorumHealth.Owner(
                                                owner, null, RaftRole.NONE, 0, 0, null, false))
                                .toList(),
                        null);
        task.startNow();
    }

    QuorumHealth health() {
        return new QuorumHealth(health.owners(), followed);
    }

    /** Records the owner that is being followed, or null if there is none. */
    void setFollowed(@Nullable NodeAddress owner) {
        followed = owner;
    }

    @Nullable NodeAddress followed() {
        return followed;
    }

    /** Triggers an immediate poll, because a call to an owner failed. */
    void pollNow() {
        pollRequested.set(true);
        task.wake();
    }

    private void refresh() {
        adoptedValidNanos = 0;
        if (!pollRequested.getAndSet(false)) adoptedValidNanos = adoptPolledStates();
        if (adoptedValidNanos <= 0) poll();
    }

    private Duration pause() {
        if (adoptedValidNanos > 0) return Duration.ofNanos(adoptedValidNanos);
        return health.hasQuorum() ? POLL_INTERVAL : NO_QUORUM_POLL_INTERVAL;
    }

    /**
     * Adopts the states from the host polls if they show that the same owners are still healthy.
     *
     * @return the nanoseconds for which the states remain valid; not positive if a poll is needed
     */
    private long adoptPolledStates() {
        QuorumHealth before = health;
        var states = new HashMap<NodeAddress, @Nullable OwnerState>();
        long validNanos = POLL_INTERVAL.toNanos();
        for (QuorumHealth.Owner owner : before.owners()) {
            PolledOwnerState.Recent recent =
                    clients.apply(owner.address()).polledState().orElse(null);
            if (recent == null || !owner.isHealthy()) return 0;
            states.put(owner.address(), recent.state());
            validNanos = Math.min(validNanos, recent.expiresAtNanos() - System.nanoTime());
        }
        QuorumHealth now =
                QuorumHealth.of(
                        new OwnerSurvey(states, Map.of()),
                        before.addresses(),
                        before.addresses(),
                        clusterId,
                        null);
        if (!before.hasQuorum()
                || !now.hasQuorum()
                || !now.hasSameOwners(before)
                || !now.owners().stream().allMatch(QuorumHealth.Owner::isHealthy)) return 0;
        health = now;
        return validNanos;
    }

    private void poll() {
        QuorumHealth before = health;
        Set<NodeAddress> candidates = nodes.get();
        OwnerSurvey survey = OwnerSurvey.of(before.addresses(), clients, CALL_TIMEOUT);
        QuorumHealth now = QuorumHealth.of(survey, before.addresses(), candidates, clusterId, null);
        if (!now.hasQuorum() && !task.isClosed()) {
            // Publish now, so that waiting requests need not wait for the wider search.
            health = now;
            var all = new LinkedHashSet<>(before.addresses());
            all.addAll(candidates);
            now =
                    QuorumHealth.of(
                            OwnerSurvey.of(all, clients, CALL_TIMEOUT),
                            before.addresses(),
                            candidates,
                            clusterId,
                            null);
        }
        if (task.isClosed()) return;
        health = now;
        logChanges(before, now);
    }

    private void logChanges(QuorumHealth before, QuorumHealth now) {
        if (!now.hasSameOwners(before)) {
            log.atWarn().addKeyValue("owners", now.addresses()).log("metadata owners changed");
        }
        switch (outage.observe(now.hasQuorum(), System.nanoTime())) {
            case LOST ->
                    log.atError()
                            .addKeyValue("reason", now.noQuorumMessage())
                            .log("metadata quorum lost");
            case RESTORED ->
                    log.atInfo()
                            .addKeyValue("owners", now.addresses())
                            .log("metadata quorum restored");
            case NONE -> {}
        }
        failedPolls.keySet().retainAll(now.addresses());
        for (QuorumHealth.Owner owner : now.owners()) {
            long failedBefore = failedPolls.getOrDefault(owner.address(), 0L);
            long failed = owner.isHealthy() ? 0 : failedBefore + 1;
            failedPolls.put(owner.address(), failed);
            if (failed == FAILED_POLLS_TO_LOG) {
                log.atWarn()
                        .addKeyValue("owner", owner.address())
                        .addKeyValue("reason", owner.error())
                        .log("metadata owner is unhealthy");
            }
            if (failedBefore >= FAILED_POLLS_TO_LOG && owner.isHealthy()) {
                log.atInfo()
                        .addKeyValue("owner", owner.address())
                        .log("metadata owner is healthy again");
            }
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
