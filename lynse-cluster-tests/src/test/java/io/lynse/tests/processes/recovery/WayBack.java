package io.lynse.tests.processes.recovery;

import io.lynse.coordinator.shardclient.FilesTaken;
import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.model.Lsn;

/**
 * How far a replica is that takes what it missed. Of files the numbers are bytes, of the log LSNs.
 *
 * @param from where the stage begins
 * @param at   where the replica is
 * @param to   where the stage ends
 */
record WayBack(Stage stage, long from, long at, long to) {

    /** In their order. Who finds all it missed in the log has neither of the two with files. */
    enum Stage {
        /** It does not answer, or has taken nothing yet. */
        AWAY,
        FETCHING,
        /** All files are there, and are verified or installed. */
        INSTALLING,
        LOG,
        LEVEL
    }

    static final WayBack UNSEEN = new WayBack(Stage.AWAY, 0, 0, 0);

    private static final long MB = 1_000_000;

    /**
     * @param from the last entry before the part of the log that counts
     * @param end  of its primary's log
     */
    static WayBack of(NodeReport replica, Lsn from, Lsn end) {
        FilesTaken files = replica.files();
        if (files != null && files.bytesTotal() > 0) { // else its primary may not have chosen them yet
            return new WayBack(files.phase().equals("fetching") ? Stage.FETCHING : Stage.INSTALLING, 0, files.bytesDone(), files.bytesTotal());
        }
        Lsn last = replica.lastLsn();
        Stage stage = last.compareTo(end) >= 0 ? Stage.LEVEL : last.compareTo(from) > 0 ? Stage.LOG : Stage.AWAY;
        return new WayBack(stage, from.value(), last.value(), end.value());
    }

    /** @param share of that stage, 0 to 1 */
    boolean hasReached(Stage aim, double share) {
        return stage.compareTo(aim) > 0 || stage == aim && at - from >= share * (to - from);
    }

    @Override
    public String toString() {
        return switch (stage) {
            case AWAY -> "away";
            case FETCHING -> "fetching files, %d of %d MB".formatted(at / MB, to / MB);
            case INSTALLING -> "verifying or installing files, %d of %d MB there".formatted(at / MB, to / MB);
            case LOG -> "taking the log, LSN %d of %d".formatted(at, to);
            case LEVEL -> "level at LSN %d".formatted(at);
        };
    }
}
