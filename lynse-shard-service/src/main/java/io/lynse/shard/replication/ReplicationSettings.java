package io.lynse.shard.replication;

import java.time.Duration;

/**
 * Timeouts and limits of the replication protocol.
 *
 * @param replicationTimeout how long a member that lacks entries may make no progress before it is
 *     marked stale
 * @param heartbeat the interval between the primary's heartbeats to each member
 * @param idleDelay how long the log must be unchanged before the primary offers the {@linkplain
 *     #idleHeartbeat idle interval}
 * @param retry the delay before an unanswered proposal, report or read is repeated
 * @param transferTimeout how long a member that is fetching a checkpoint may be unresponsive before
 *     its stream is restarted; the member reports four times per timeout
 * @param handOverTimeout how long a primary rejects writes for a switchover before it accepts them
 *     again
 * @param checksumInterval the interval between the primary's checksum entries
 * @param pendingWritesMax the maximum number of uncommitted entries; further writes are rejected
 * @param deduplicationWindow the number of entries for which the result of a write id is cached
 * @param applyLagMax the maximum number of entries that a follower may acknowledge beyond its
 *     applied LSN, which keeps promotions short
 * @param readLeases whether the member requests and grants read leases; it always honors those of
 *     an earlier primary
 */
public record ReplicationSettings(
        Duration replicationTimeout,
        Duration heartbeat,
        Duration idleDelay,
        Duration retry,
        Duration transferTimeout,
        Duration handOverTimeout,
        Duration checksumInterval,
        int pendingWritesMax,
        int deduplicationWindow,
        int applyLagMax,
        boolean readLeases) {

    /** Part of the protocol: both ends of a stream must use the same value. */
    private static final int HEARTBEATS_PER_IDLE_INTERVAL = 4;

    public static final ReplicationSettings DEFAULT =
            new ReplicationSettings(
                    Duration.ofSeconds(1),
                    Duration.ofMillis(250),
                    Duration.ofSeconds(5),
                    Duration.ofMillis(500),
                    Duration.ofSeconds(20),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(30),
                    10_000,
                    100_000,
                    10_000,
                    true);

    /** Returns the interval between the heartbeats of an idle group. */
    Duration idleHeartbeat() {
        return Duration.ofNanos(HEARTBEATS_PER_IDLE_INTERVAL * heartbeat.toNanos());
    }

    /** Returns the time by which the idle interval exceeds the normal one. Timeouts exclude it. */
    long idleGraceNanos() {
        return (HEARTBEATS_PER_IDLE_INTERVAL - 1) * heartbeat.toNanos();
    }

    /** Returns whether a peer that has been silent for this long has missed a heartbeat. */
    boolean isHeartbeatOverdue(long silenceNanos) {
        return silenceNanos >= 2 * heartbeat.toNanos();
    }
}
