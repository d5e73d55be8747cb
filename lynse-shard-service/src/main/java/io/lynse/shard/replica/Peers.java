package io.lynse.shard.replica;

import io.lynse.metadata.MemberImage;
import io.lynse.model.ShardGroupId;
import io.lynse.wire.v1.MemberMessage;

/** The transport for sending messages to other members. Incoming messages arrive at {@link MemberDriver#received}. */
public interface Peers {

    /** Identifies the sender of a connection. */
    record Introduction(String clusterId, ShardGroupId group, MemberImage self) {}

    /** Starts to connect without blocking. Makes a new attempt even if the last one has just failed. */
    Line open(Introduction introduction, MemberImage to, Events events);

    /** A connection that delivers messages in order. Messages can be lost when it ends. Except for {@link #isReady}, it is not thread-safe. */
    interface Line {

        /** Returns whether another message can be sent now. {@link Events#ready} is called when this becomes true. */
        boolean isReady();

        void tell(MemberMessage message);

        void close();
    }

    /** Receives connection events, on any thread. Implementations must return quickly. */
    interface Events {

        void ready();

        /**
         * Called once when the connection ends, even if it was never established.
         *
         * @param refused whether the remote host refused the connection
         * @param reason a human-readable reason
         */
        void ended(boolean refused, String reason);
    }
}
