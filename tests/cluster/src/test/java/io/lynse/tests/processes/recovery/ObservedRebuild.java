package io.lynse.tests.processes.recovery;

import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.RebuildProgress;
import io.lynse.model.cluster.Lsn;

/**
 * The recovery progress of a lagging replica. The numbers are bytes in the checkpoint stages and
 * LSNs in the others.
 *
 * @param from the start of the stage
 * @param at the replica's position
 * @param to the end of the stage
 */
record ObservedRebuild(Stage stage, long from, long at, long to) {

    /**
     * The stages, in order. A replica that can catch up from the log skips the two checkpoint
     * stages.
     */
    enum Stage {
        /** The replica does not respond, or has received nothing yet. */
        NOT_STARTED,
        FETCHING,
        /** All files are fetched, and are being verified or installed. */
        INSTALLING,
        LOG,
        CAUGHT_UP
    }

    static final ObservedRebuild UNKNOWN = new ObservedRebuild(Stage.NOT_STARTED, 0, 0, 0);

    private static final long MB = 1_000_000;

    /**
     * Derives the progress from a replica's probe report.
     *
     * @param from the LSN after which the log stage starts
     * @param end the primary's last LSN
     */
    static ObservedRebuild of(NodeReport replica, Lsn from, Lsn end) {
        RebuildProgress files = replica.rebuild();
        // Otherwise the primary may not have selected the files yet.
        if (files != null && files.bytesTotal() > 0) {
            return new ObservedRebuild(
                    files.phase().equals("fetching") ? Stage.FETCHING : Stage.INSTALLING,
                    0,
                    files.bytesDone(),
                    files.bytesTotal());
        }
        Lsn last = replica.lastLsn();
        Stage stage =
                last.compareTo(end) >= 0
                        ? Stage.CAUGHT_UP
                        : last.compareTo(from) > 0 ? Stage.LOG : Stage.NOT_STARTED;
        return new ObservedRebuild(stage, from.value(), last.value(), end.value());
    }

    /** Returns whether the replica has completed a fraction (0 to 1) of a stage. */
    boolean hasReached(Stage target, double fraction) {
        return stage.compareTo(target) > 0
                || stage == target && at - from >= fraction * (to - from);
    }

    @Override
    public String toString() {
        return switch (stage) {
            case NOT_STARTED -> "not started";
            case FETCHING -> "fetching files, %d of %d MB".formatted(at / MB, to / MB);
            case INSTALLING ->
                    "verifying or installing files, %d of %d MB fetched"
                            .formatted(at / MB, to / MB);
            case LOG -> "replicating the log, LSN %d of %d".formatted(at, to);
            case CAUGHT_UP -> "caught up at LSN %d".formatted(at);
        };
    }
}
