package io.lynse.coordinator.routing;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;

/**
 * Connects requests to the health monitor. Requests report failures, and read what the monitor
 * knows. All methods are cheap and non-blocking.
 */
public interface FailureReports {

    /** Reports that a node rejected a call or was unreachable, so that it is probed early. */
    void reportNode(String uri);

    /** Reports that the group's primary lacks a database or collection that is in the metadata. */
    void reportCatalog(ShardGroupId group);

    /**
     * Returns whether the node's last probe found it not healthy. Returns false if it has never
     * been probed.
     */
    boolean isUnresponsive(String uri);

    /**
     * Returns a lower bound of the group's committed LSN: the highest that a member has reported,
     * or {@link Lsn#NONE}.
     */
    Lsn committedLsn(ShardGroupId group);

    /** Returns why the group is unavailable, or an empty string if no problem is known. */
    String unavailableReason(ShardGroupId group);
}
