package io.lynse.coordinator.health;

import io.lynse.coordinator.routing.Suspicions;
import io.lynse.model.Lsn;
import io.lynse.model.ShardGroupId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Holds failure reports from requests until a monitor handles them. Repeated reports about the same node or catalog are coalesced. Thread-safe. */
public final class Alarms implements Suspicions {

    /** Receives new alarms. Implementations must not block. */
    interface Listener {
        void suspected(String uri);

        void doubted(ShardGroupId group);
    }

    private static final Listener NOBODY = new Listener() {
        @Override
        public void suspected(String uri) {}

        @Override
        public void doubted(ShardGroupId group) {}
    };

    private final ClusterHealth health;
    private final Set<String> nodes = ConcurrentHashMap.newKeySet();
    private final Set<ShardGroupId> catalogs = ConcurrentHashMap.newKeySet();
    private volatile Listener listener = NOBODY;

    public Alarms(ClusterHealth health) {
        this.health = health;
    }

    @Override
    public void node(String uri) {
        if (nodes.add(uri)) listener.suspected(uri);
    }

    @Override
    public void catalog(ShardGroupId group) {
        if (catalogs.add(group)) listener.doubted(group);
    }

    @Override
    public boolean silent(String uri) {
        return health.node(uri).filter(status -> !status.healthy()).isPresent();
    }

    @Override
    public Lsn committed(ShardGroupId group) {
        return health.committed(group);
    }

    @Override
    public String against(ShardGroupId group) {
        return health.group(group).map(GroupStatus::reason).orElse("");
    }

    /** Sets the listener. Pending node alarms are discarded, because a new listener starts by probing every node. */
    void tell(Listener next) {
        nodes.clear();
        listener = next;
    }

    /** Clears the node's alarm, so that the next report notifies the listener again. */
    void takeNode(String uri) {
        nodes.remove(uri);
    }

    /** Clears the group's catalog alarm and returns whether it was set. */
    boolean takeCatalog(ShardGroupId group) {
        return catalogs.remove(group);
    }
}
