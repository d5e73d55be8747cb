package io.lynse.shard.owner.raft;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;

/**
 * The other owners, while this one leads. Ratis tells them of a commit with the next entry or heartbeat, a quarter of a second later where little is
 * decided. Coordinators watch any owner, so that would be added to promotions. Safe for use by several threads.
 */
public final class Followers {

    /** The newest one of each. Those of an earlier term have stopped, and send nothing whatever they are told. */
    private final Map<RaftPeerId, LogAppender> appenders = new ConcurrentHashMap<>();

    void add(LogAppender appender) {
        appenders.put(appender.getFollowerId(), appender);
    }

    /** Has a heartbeat go out now, and does not wait for it. @param index in Raft's log, of an entry that was just committed */
    public void tellCommitted(long index) {
        for (LogAppender appender : appenders.values()) {
            // Who is further behind hears of it with the entries. Heartbeats go before those: one for each commit could keep it behind for ever.
            if (appender.getFollower().getNextIndex() >= index) appender.triggerHeartbeat();
        }
    }
}
