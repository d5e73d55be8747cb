package io.lynse.coordinator.failover;

import io.lynse.model.cluster.ShardGroupId;

/**
 * Sends messages to the other coordinators. Sends never block and may be lost, so a sender that
 * needs a response repeats its message.
 */
public interface CoordinatorPeers {

    /** A message between coordinators. */
    sealed interface Message {

        ShardGroupId group();

        /**
         * An event for the group's monitor: {@code Suspected}, {@code ProbeRequested}, {@code
         * NodeSeenByPeer} or {@code ReachedByPeer}.
         */
        record MonitorEvent(ShardGroupId group, GroupMonitorCore.Event event) implements Message {}

        /** The group's catalog may differ from the metadata. */
        record CatalogSuspected(ShardGroupId group) implements Message {}
    }

    /**
     * Sends to the leader. Does nothing if there is no leader or this coordinator is the leader.
     */
    void sendToLeader(Message message);

    void broadcast(Message message);

    /**
     * Sends to one coordinator. Does nothing unless the address is that of a registered
     * coordinator.
     *
     * @param uri the address that the coordinator included in its request
     */
    void sendTo(String uri, Message message);
}
