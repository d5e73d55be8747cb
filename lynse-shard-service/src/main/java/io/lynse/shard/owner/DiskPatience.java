package io.lynse.shard.owner;

/**
 * Detects that the Raft leader's disk has stalled, so that leadership can be transferred. It counts polls instead of time, so that a paused process does not mistake the pause for a stall.
 *
 * @param forced the last fsynced log index at the previous poll
 * @param looks the number of consecutive polls at which entries were waiting and none had been fsynced since the poll before
 */
record DiskPatience(long forced, int looks) {

    /** Two seconds at one poll per {@link DiskWatch#LOOK}. Even a busy disk makes some progress in that time. */
    static final int LOOKS_MAX = 20;

    static final DiskPatience WHOLE = new DiskPatience(-1, 0);

    /**
     * Returns the state after one more poll.
     *
     * @param last the last log index, whether or not it is fsynced
     */
    DiskPatience after(long last, long forcedNow) {
        boolean waits = last > forcedNow && forcedNow == forced;
        return new DiskPatience(forcedNow, waits ? looks + 1 : 0);
    }

    boolean isOver() {
        return looks >= LOOKS_MAX;
    }
}
