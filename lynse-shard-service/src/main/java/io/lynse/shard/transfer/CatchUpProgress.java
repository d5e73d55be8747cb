package io.lynse.shard.transfer;

import java.util.Locale;

/**
 * The progress of a rebuild from a checkpoint.
 *
 * @param bytesDone the bytes staged so far
 * @param bytesTotal the size of the checkpoint, or 0 if its manifest has not arrived
 * @param trouble a message for operators on why the transfer is stalled; empty if it is not
 */
public record CatchUpProgress(Phase phase, long bytesDone, long bytesTotal, String trouble) {

    public static final CatchUpProgress NONE = new CatchUpProgress(Phase.NONE, 0, 0, "");

    public enum Phase {
        /** No rebuild is in progress. */
        NONE,
        FETCHING,
        /** All files have arrived and are being verified. */
        VERIFYING,
        /** The checkpoint is waiting to be installed, or is being installed. */
        FETCHED;

        /** Returns the name used on the wire and in status output. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
