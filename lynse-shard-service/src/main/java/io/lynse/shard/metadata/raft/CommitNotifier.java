package io.lynse.shard.metadata.raft;

import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notifies the Raft followers of a commit immediately while this owner is the leader. Ratis would
 * wait for the next entry or heartbeat, which takes a quarter of a second on a quiet group.
 * Coordinators may watch any owner, so that delay would be added to every promotion. This class is
 * thread-safe.
 */
public final class CommitNotifier {

    /**
     * The latest appender of each follower. Appenders of earlier terms have stopped and ignore
     * triggers.
     */
    private final Map<RaftPeerId, LogAppender> appenders = new ConcurrentHashMap<>();

    void add(LogAppender appender) {
        appenders.put(appender.getFollowerId(), appender);
    }

    /**
     * Triggers an immediate heartbeat, without waiting for it.
     *
     * @param index the Raft log index that was just committed
     */
    public void notifyCommitted(long index) {
        for (LogAppender appender : appenders.values()) {
            // A lagging follower learns of the commit with its entries. Heartbeats take priority
            // over entries, so one per commit could keep it lagging forever.
            if (appender.getFollower().getNextIndex() >= index) appender.triggerHeartbeat();
        }
    }
}
