package io.lynse.coordinator.shardclient;

/**
 * The progress of a node's rebuild from a snapshot of its primary.
 *
 * @param phase {@code fetching}, {@code verifying} or {@code fetched}
 * @param bytesTotal the size of the snapshot, or 0 before its manifest has arrived
 * @param trouble why the transfer is stalled, for operators; empty if it is not
 */
public record FilesTaken(String phase, long bytesDone, long bytesTotal, String trouble) {

    static FilesTaken of(io.lynse.wire.v1.FilesTaken told) {
        return new FilesTaken(told.getPhase(), told.getBytesDone(), told.getBytesTotal(), told.getTrouble());
    }
}
