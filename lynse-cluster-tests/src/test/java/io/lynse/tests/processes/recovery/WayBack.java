package io.lynse.tests.processes.recovery;

import io.lynse.coordinator.shardclient.FilesTaken;
import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.model.Lsn;

/**
 * The recovery progress of a lagging replica. The numbers are bytes in the snapshot stages and LSNs in the others.
 *
 * @param from the start of the stage
 * @param at the replica's position
 * @param to the end of the stage
 */
record WayBack(Stage stage, long from, long at, long to) {

    /** The stages, in order. A replica that can catch up from the log skips the two snapshot stages. */
    enum Stage {
        /** The replica does not respond, or has received nothing yet. */
        AWAY,
        FETCHING,
        /** All files are fetched, and are being verified or installed. */
        INSTALLING,
        LOG,
        LEVEL
    }

    static final WayBack UNSEEN = new WayBack(Stage.AWAY, 0, 0, 0);

    private static final long MB = 1_000_000;

    /**
     * Derives the progress from a replica's probe report.
     *
     * @param from the LSN after which the log stage starts
     * @param end the primary's last LSN
     */
    static WayBack of(NodeReport replica, Lsn from, Lsn end) {
        FilesTaken files = replica.files();
        if (files != null && files.bytesTotal() > 0) { // otherwise the primary may not have selected the files yet
            return new WayBack(files.phase().equals("fetching") ? Stage.FETCHING : Stage.INSTALLING, 0, files.bytesDone(), files.bytesTotal());
        }
        Lsn last = replica.lastLsn();
        Stage stage = last.compareTo(end) >= 0 ? Stage.LEVEL : last.compareTo(from) > 0 ? Stage.LOG : Stage.AWAY;
        return new WayBack(stage, from.value(), last.value(), end.value());
    }

    /** Returns whether the replica has completed a fraction (0 to 1) of a stage. */
    boolean hasReached(Stage aim, double share) {
        return stage.compareTo(aim) > 0 || stage == aim && at - from >= share * (to - from);
    }

    @Override
    public String toString() {
        return switch (stage) {
            case AWAY -> "not started";
            case FETCHING -> "fetching files, %d of %d MB".formatted(at / MB, to / MB);
            case INSTALLING -> "verifying or installing files, %d of %d MB fetched".formatted(at / MB, to / MB);
            case LOG -> "replicating the log, LSN %d of %d".formatted(at, to);
            case LEVEL -> "caught up at LSN %d".formatted(at);
        };
    }
}
