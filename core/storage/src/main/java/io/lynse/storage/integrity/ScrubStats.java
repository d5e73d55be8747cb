package io.lynse.storage.integrity;

/**
 * Statistics of the background scrub since startup.
 *
 * @param bytes the bytes verified; files and rows are counted separately
 * @param passes the completed passes over all collections
 */
public record ScrubStats(long bytes, long passes) {

    public static final ScrubStats EMPTY = new ScrubStats(0, 0);
}
