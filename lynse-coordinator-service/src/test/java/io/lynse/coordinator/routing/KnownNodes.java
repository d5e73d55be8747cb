package io.lynse.coordinator.routing;

import io.lynse.model.Lsn;
import io.lynse.model.ShardGroupId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A fake {@link Suspicions} that the test controls.
 *
 * @param unresponsive the addresses of the unresponsive nodes
 * @param suspected the addresses that requests have reported
 * @param committed the committed LSN of every group
 */
record KnownNodes(Set<String> unresponsive, Set<String> suspected, Lsn committed) implements Suspicions {

    KnownNodes() {
        this(Lsn.NONE);
    }

    KnownNodes(Lsn committed) {
        this(ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet(), committed);
    }

    @Override
    public void node(String uri) {
        suspected.add(uri);
    }

    @Override
    public void catalog(ShardGroupId group) {}

    @Override
    public boolean silent(String uri) {
        return unresponsive.contains(uri);
    }

    @Override
    public Lsn committed(ShardGroupId group) {
        return committed;
    }

    @Override
    public String against(ShardGroupId group) {
        return "";
    }
}
