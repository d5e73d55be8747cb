package io.lynse.coordinator.health;

import io.lynse.coordinator.routing.FailureReports;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds failure reports from requests until a monitor handles them. Repeated reports about the same
 * node or catalog are coalesced. Thread-safe.
 */
public final class PendingAlarms implements FailureReports {

    /** Receives new alarms. Implementations must not block. */
    public interface Listener {
        void onNodeSuspected(String uri);

        void onCatalogSuspected(ShardGroupId group);
    }

    private static final Listener NO_OP =
            new Listener() {
                @Override
                public void onNodeSuspected(String uri) {}

                @Override
                public void onCatalogSuspected(ShardGroupId group) {}
            };

    private final ClusterHealth health;
    private final Set<String> nodes = ConcurrentHashMap.newKeySet();
    private final Set<ShardGroupId> catalogs = ConcurrentHashMap.newKeySet();
    private volatile Listener listener = NO_OP;

    public PendingAlarms(ClusterHealth health) {
        this.health = health;
    }

    @Override
    public void reportNode(String uri) {
        if (nodes.add(uri)) listener.onNodeSuspected(uri);
    }

    @Override
    public void reportCatalog(ShardGroupId group) {
        if (catalogs.add(group)) listener.onCatalogSuspected(group);
    }

    @Override
    public boolean isUnresponsive(String uri) {
        return health.node(uri).filter(status -> !status.isHealthy()).isPresent();
    }

    @Override
    public Lsn committedLsn(ShardGroupId group) {
        return health.committed(group);
    }

    @Override
    public String unavailableReason(ShardGroupId group) {
        return health.group(group).map(GroupStatus::reason).orElse("");
    }

    /**
     * Sets the listener. Pending node alarms are discarded, because a new listener starts by
     * probing every node.
     */
    public void setListener(Listener next) {
        nodes.clear();
        listener = next;
    }

    /** Clears the node's alarm, so that the next report notifies the listener again. */
    public void clearNodeAlarm(String uri) {
        nodes.remove(uri);
    }

    /** Clears the group's catalog alarm and returns whether it was set. */
    public boolean takeCatalogAlarm(ShardGroupId group) {
        return catalogs.remove(group);
    }
}
