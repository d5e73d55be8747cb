package io.lynse.coordinator.shardclient.control;

/**
 * The progress of a node's rebuild from a checkpoint of its primary.
 *
 * @param phase {@code fetching}, {@code verifying} or {@code fetched}
 * @param bytesTotal the size of the checkpoint, or 0 before its manifest has arrived
 * @param problem why the transfer is stalled, for operators; empty if it is not
 */
public record RebuildProgress(String phase, long bytesDone, long bytesTotal, String problem) {

    public static RebuildProgress of(io.lynse.wire.v1.FilesTaken message) {
        return new RebuildProgress(
                message.getPhase(),
                message.getBytesDone(),
                message.getBytesTotal(),
                message.getTrouble());
    }
}
