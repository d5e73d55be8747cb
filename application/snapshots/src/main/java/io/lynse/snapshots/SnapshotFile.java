package io.lynse.snapshots;

/**
 * A snapshot of one collection that clients download and upload as one stream of bytes.
 *
 * @param bytes the length of the stream
 * @param sha256 the checksum of the stream, in lowercase hexadecimal
 */
public record SnapshotFile(SnapshotFileName name, long bytes, String sha256) {}
