package io.lynse.shard.replication;

import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

/**
 * Delays commits briefly for one replica that is nearly caught up but not yet in the in-sync set.
 * Under continuous writes, such a replica would always lack the entries of the last few
 * milliseconds and could never join (rule 3).
 *
 * <p>Waiting for an additional replica is always safe. The wait can end at any time, because
 * nothing has been proposed yet. Owned by one {@link Primary}.
 */
final class JoiningReplica {

    private final ReplicationSettings settings;
    private Lsn recentCommit; // the committed LSN at most one heartbeat interval ago
    private long recentCommitAtNanos;
    private @Nullable FollowerProgress stream;
    private long waitStartedAtNanos;

    /**
     * Creates the state for one epoch.
     *
     * @param inherited the end of the primary's log when the epoch began
     */
    JoiningReplica(ReplicationSettings settings, Lsn inherited, long now) {
        this.settings = settings;
        recentCommit = inherited;
        recentCommitAtNanos = now;
        waitStartedAtNanos = now - settings.replicationTimeout().toNanos();
    }

    /**
     * Ends the wait if the replica has not caught up in time.
     *
     * @return whether the wait ended, so that commits can advance
     */
    boolean tick(Lsn committed, long now) {
        if (now - recentCommitAtNanos >= settings.heartbeat().toNanos()) {
            recentCommit = committed;
            recentCommitAtNanos = now;
        }
        // A slow replica stalls writes for at most one heartbeat interval. Attempts are one
        // replication timeout apart, so stalls take a small share of the time.
        if (stream == null || now - waitStartedAtNanos < settings.heartbeat().toNanos()) {
            return false;
        }
        stream = null;
        return true;
    }

    /**
     * Starts to delay commits for a replica that is not caught up, if it has all entries that were
     * committed one heartbeat ago.
     */
    void maybeWaitFor(FollowerProgress candidate, long now) {
        if (stream != null
                || candidate.durable().compareTo(recentCommit) < 0
                || now - waitStartedAtNanos < settings.replicationTimeout().toNanos()) {
            return;
        }
        stream = candidate;
        waitStartedAtNanos = now;
    }

    /**
     * Ends the wait for a replica that has joined the in-sync set. Commits now wait for it as for
     * any other member.
     */
    void onJoined(FollowerProgress joined) {
        if (stream == joined) stream = null;
    }

    /** Limits a commit LSN to the entries that the joining replica has on disk. */
    Lsn limitCommit(Lsn commitLsn) {
        return stream == null ? commitLsn : EpochHistory.min(commitLsn, stream.durable());
    }
}
