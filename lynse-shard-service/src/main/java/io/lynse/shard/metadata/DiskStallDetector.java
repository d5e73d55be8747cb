package io.lynse.shard.metadata;

/**
 * Detects that the Raft leader's disk has stalled, so that leadership can be transferred. It counts
 * polls instead of time, so that a paused process does not mistake the pause for a stall.
 *
 * @param syncedIndex the last fsynced log index at the previous poll
 * @param stalledPolls the number of consecutive polls at which entries were waiting and none had
 *     been fsynced since the poll before
 */
record DiskStallDetector(long syncedIndex, int stalledPolls) {

    /**
     * Two seconds at one poll per {@link LeaderDiskMonitor#POLL_INTERVAL}. Even a busy disk makes
     * some progress in that time.
     */
    static final int STALLED_POLLS_MAX = 5;

    static final DiskStallDetector INITIAL = new DiskStallDetector(-1, 0);

    /**
     * Returns the state after one more poll.
     *
     * @param lastIndex the last log index, whether or not it is fsynced
     */
    DiskStallDetector afterPoll(long lastIndex, long currentSyncedIndex) {
        boolean noProgress = lastIndex > currentSyncedIndex && currentSyncedIndex == syncedIndex;
        return new DiskStallDetector(currentSyncedIndex, noProgress ? stalledPolls + 1 : 0);
    }

    boolean isStalled() {
        return stalledPolls >= STALLED_POLLS_MAX;
    }
}
