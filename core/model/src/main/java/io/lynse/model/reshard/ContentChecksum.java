package io.lynse.model.reshard;

/**
 * The checksum of a collection's rows and blobs. It is additive, so the total over the shard groups
 * does not depend on how the keys are distributed.
 *
 * @param rows the number of rows, including those with a tombstone
 */
public record ContentChecksum(long rows, long blobs, long sum) {
    public static final ContentChecksum EMPTY = new ContentChecksum(0, 0, 0);

    public ContentChecksum plus(ContentChecksum other) {
        return new ContentChecksum(rows + other.rows, blobs + other.blobs, sum + other.sum);
    }
}
