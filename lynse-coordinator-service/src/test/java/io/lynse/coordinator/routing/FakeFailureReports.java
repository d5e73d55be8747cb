package io.lynse.coordinator.routing;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A fake {@link FailureReports} that the test controls.
 *
 * @param unresponsive the addresses of the unresponsive nodes
 * @param suspected the addresses that requests have reported
 * @param committedLsn the committed LSN of every group
 */
record FakeFailureReports(Set<String> unresponsive, Set<String> suspected, Lsn committedLsn)
        implements FailureReports {

    FakeFailureReports() {
        this(Lsn.NONE);
    }

    FakeFailureReports(Lsn committedLsn) {
        this(ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet(), committedLsn);
    }

    @Override
    public void reportNode(String uri) {
        suspected.add(uri);
    }

    @Override
    public void reportCatalog(ShardGroupId group) {}

    @Override
    public boolean isUnresponsive(String uri) {
        return unresponsive.contains(uri);
    }

    @Override
    public Lsn committedLsn(ShardGroupId group) {
        return committedLsn;
    }

    @Override
    public String unavailableReason(ShardGroupId group) {
        return "";
    }
}
