package io.lynse.streams.flush;

/**
 * Decides whether a flush can give way to requests without delaying a write. Writes fill the
 * memtables during the flush, and wait once no room is left.
 *
 * @param events the events that the flush must write
 * @param roomBytes by how much the memtables could grow when the flush began
 */
record FlushSchedule(long events, long roomBytes) {
    /** A flush on schedule ends when this share of the room is used. */
    private static final double USED_ROOM = 0.75;

    /** Returns whether the flush has advanced further than the writes. */
    boolean isAhead(long writtenEvents, long remainingRoomBytes) {
        if (remainingRoomBytes <= 0) return false;
        if (remainingRoomBytes >= roomBytes) return true;
        double used = (double) (roomBytes - remainingRoomBytes) / roomBytes;
        return writtenEvents * USED_ROOM >= events * used;
    }
}
