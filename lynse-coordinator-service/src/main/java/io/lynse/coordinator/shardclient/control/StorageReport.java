package io.lynse.coordinator.shardclient.control;

import io.lynse.wire.v1.MeasureStorageReply;

/**
 * The disk of a member, and the size of its part of one collection.
 *
 * @param diskSpareBytes the space above the soft watermark; negative below it
 * @param rows the stored rows, including those with a tombstone
 * @param storedBytes the size of the part's files, including its blobs
 */
public record StorageReport(long diskSpareBytes, long rows, long storedBytes) {
    public static StorageReport of(MeasureStorageReply reply) {
        return new StorageReport(
                reply.getDiskSpareBytes(), reply.getRows(), reply.getStoredBytes());
    }
}
