package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.OwnerClient;
import io.lynse.model.RaftRole;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the membership and health of the metadata owners.
 *
 * <p>It polls them once per second, and more often while they have no quorum, because a promotion may be waiting for their election. If no known owner is healthy, it queries all other nodes too.
 */
final class OwnersWatch implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(OwnersWatch.class);
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final Duration LOOK_UNDECIDED = Duration.ofMillis(100);
    private static final Duration ANSWER = Duration.ofSeconds(1);

    private final String clusterId;
    private final Supplier<Set<NodeAddress>> nodes;
    private final Function<NodeAddress, OwnerClient> clients;
    private final Thread thread;
    private volatile OwnersHealth health;
    private volatile @Nullable NodeAddress followed;
    private volatile boolean closed;

    /**
     * Starts polling.
     *
     * @param owners the known owners, which are assumed healthy until the first poll
     * @param nodes supplies every node that could be an owner
     */
    OwnersWatch(String clusterId, List<NodeAddress> owners, Supplier<Set<NodeAddress>> nodes, Function<NodeAddress, OwnerClient> clients) {
        this.clusterId = clusterId;
        this.nodes = nodes;
        this.clients = clients;
        this.health = new OwnersHealth(owners.stream().map(owner -> new OwnersHealth.Owner(owner, null, RaftRole.NONE, 0, 0, null, false)).toList(), null);
        this.thread = Thread.ofVirtual().name("metadata-owners").start(this::run);
    }

    OwnersHealth health() {
        return new OwnersHealth(health.owners(), followed);
    }

    /** Records the owner that is being followed, or null if there is none. */
    void follows(@Nullable NodeAddress owner) {
        followed = owner;
    }

    @Nullable NodeAddress followed() {
        return followed;
    }

    /** Triggers an immediate poll, because a call to an owner failed. */
    void suspect() {
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!closed) {
            try {
                look();
            } catch (RuntimeException bug) {
                log.atError().setCause(bug).log("unexpected error in metadata quorum monitor");
            }
            LockSupport.parkNanos(this, (health.decides() ? LOOK : LOOK_UNDECIDED).toNanos());
        }
    }

    private void look() {
        OwnersHealth before = health;
        Set<NodeAddress> candidates = nodes.get();
        Survey survey = Survey.of(before.addresses(), clients, ANSWER);
        OwnersHealth now = OwnersHealth.of(survey, before.addresses(), candidates, clusterId, null);
        if (!now.decides()) {
            health = now; // publish now, so that waiting requests need not wait for the wider search
            var all = new LinkedHashSet<>(before.addresses());
            all.addAll(candidates);
            now = OwnersHealth.of(Survey.of(all, clients, ANSWER), before.addresses(), candidates, clusterId, null);
        }
        if (closed) return;
        health = now;
        tell(before, now);
    }

    private static void tell(OwnersHealth before, OwnersHealth now) {
        if (!now.hasOwnersOf(before)) log.atWarn().addKeyValue("owners", now.addresses()).log("metadata owners changed");
        if (before.decides() && !now.decides()) log.atError().addKeyValue("reason", now.undecided()).log("metadata quorum lost");
        if (!before.decides() && now.decides()) log.atInfo().addKeyValue("owners", now.addresses()).log("metadata quorum restored");
        for (OwnersHealth.Owner owner : now.owners()) {
            boolean wasHealthy = before.owners().stream().noneMatch(known -> known.address().equals(owner.address()) && !known.healthy());
            if (wasHealthy && !owner.healthy()) log.atWarn().addKeyValue("owner", owner.address()).addKeyValue("reason", owner.error()).log("metadata owner is unhealthy");
            if (!wasHealthy && owner.healthy()) log.atInfo().addKeyValue("owner", owner.address()).log("metadata owner is healthy again");
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }
}
