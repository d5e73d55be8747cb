package io.lynse.shard.replica;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.wire.v1.MemberMessage;

/**
 * The transport for sending messages to other members. Incoming messages arrive at {@link
 * MemberDriver#onMessage}.
 */
public interface ReplicationPeers {

    /** Identifies the sender of a connection. */
    record Introduction(String clusterId, ShardGroupId group, MemberImage self) {}

    /**
     * Starts to connect without blocking. Makes a new attempt even if the last one has just failed.
     */
    Connection open(Introduction introduction, MemberImage to, Listener listener);

    /**
     * A connection that delivers messages in order. Messages can be lost when it ends. Except for
     * {@link #isReady}, it is not thread-safe.
     */
    interface Connection {

        /**
         * Returns whether another message can be sent now. {@link Listener#onReady} is called when
         * this becomes true.
         */
        boolean isReady();

        /** Sends a message without blocking. */
        void send(MemberMessage message);

        void close();
    }

    /** Receives connection events, on any thread. Implementations must return quickly. */
    interface Listener {

        void onReady();

        /**
         * Called once when the connection ends, even if it was never established.
         *
         * @param refused whether the remote host refused the connection
         * @param reason a human-readable reason
         */
        void onClosed(boolean refused, String reason);
    }
}
