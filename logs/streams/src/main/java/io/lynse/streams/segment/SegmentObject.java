package io.lynse.streams.segment;

/**
 * A segment in the object store.
 *
 * @param key relative to the store's prefix; it can include {@link TimeGaps}
 */
public record SegmentObject(String key, SegmentDescription description) {
    public static final int KEY_LENGTH_MAX = 1024;

    public SegmentObject {
        if (key.isEmpty() || key.length() > KEY_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "an object key must have 1 to " + KEY_LENGTH_MAX + " characters");
        }
    }

    /** Returns false only if the segment has no event between the two times, both inclusive. */
    public boolean overlaps(long minTimeNanos, long maxTimeNanos) {
        return description.maxTimeNanos() >= minTimeNanos
                && description.minTimeNanos() <= maxTimeNanos
                && !TimeGaps.cover(key, minTimeNanos, maxTimeNanos);
    }
}
