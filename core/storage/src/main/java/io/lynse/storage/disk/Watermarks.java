package io.lynse.storage.disk;

import org.jspecify.annotations.Nullable;

/**
 * The free space thresholds for a low and a full disk.
 *
 * @param softFreeBytes the free space below which the disk is low
 * @param hardFreeBytes the free space below which the disk is full. It is reserved for the log,
 *     flushes and merges of writes that were already accepted.
 */
public record Watermarks(long softFreeBytes, long hardFreeBytes) {

    private static final long GIB = 1L << 30;

    public Watermarks {
        if (hardFreeBytes < 0) {
            throw new IllegalArgumentException(
                    "the hard watermark must not be negative: " + hardFreeBytes);
        }
        if (softFreeBytes < hardFreeBytes) {
            throw new IllegalArgumentException(
                    "the soft watermark of "
                            + softFreeBytes
                            + " bytes must not be below the hard watermark of "
                            + hardFreeBytes);
        }
    }

    /** Returns the defaults: 10% and 5% of the disk, capped at 10 GiB and 2 GiB. */
    public static Watermarks of(long totalBytes) {
        return new Watermarks(
                Math.min(totalBytes / 10, 10 * GIB), Math.min(totalBytes / 20, 2 * GIB));
    }

    /** Returns the configured watermarks, or else the defaults for the disk. */
    public static Watermarks orDefaults(@Nullable Watermarks configured, DiskSpace disk) {
        return configured != null ? configured : of(disk.totalBytes());
    }

    /**
     * Returns the level that follows {@code before}. To prevent flapping, the level improves only
     * when free space is 10% above the watermark.
     *
     * @param freeBytes the current free space
     */
    public DiskLevel next(DiskLevel before, long freeBytes) {
        DiskLevel now = level(freeBytes, softFreeBytes, hardFreeBytes);
        if (now.compareTo(before) >= 0) return now;
        DiskLevel withHysteresis =
                level(
                        freeBytes,
                        recoveryThreshold(softFreeBytes),
                        recoveryThreshold(hardFreeBytes));
        return withHysteresis.compareTo(before) < 0 ? withHysteresis : before;
    }

    /**
     * Returns whether writing this many more bytes keeps the free space at or above the hard
     * watermark.
     */
    public boolean fits(long freeBytes, long moreBytes) {
        return freeBytes - moreBytes >= hardFreeBytes;
    }

    /** Returns the free space at which a disk at this level accepts this many more bytes. */
    long requiredFreeBytes(DiskLevel level, long moreBytes) {
        long resumeBytes = level == DiskLevel.FULL ? recoveryThreshold(hardFreeBytes) : 0;
        return Math.max(resumeBytes, hardFreeBytes + moreBytes);
    }

    /** Returns the free space at which a disk returns to {@link DiskLevel#OK} from any level. */
    public long recoveredFreeBytes() {
        return recoveryThreshold(softFreeBytes);
    }

    private static DiskLevel level(long free, long soft, long hard) {
        if (free < hard) return DiskLevel.FULL;
        return free < soft ? DiskLevel.LOW : DiskLevel.OK;
    }

    private static long recoveryThreshold(long watermark) {
        return watermark + watermark / 10;
    }
}
