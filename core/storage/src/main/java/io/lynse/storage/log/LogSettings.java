package io.lynse.storage.log;

import java.time.Duration;

/**
 * Sizes and timing of the log. Defaults are defined only here.
 *
 * @param segmentBytes the maximum size of a segment file. A new or quiet log has smaller segments,
 *     so that a small node uses little disk space.
 * @param frameBytesMax the maximum payload of one frame. A segment must fit at least one full
 *     frame.
 * @param pendingBytesMax the maximum number of unwritten bytes in memory. Above it, {@link
 *     WriteAheadLog#append} blocks.
 * @param markerDelay the idle time after which a marker records the durable LSN, so that recovery
 *     can distinguish a corrupt last entry from a torn tail
 */
public record LogSettings(
        int segmentBytes, int frameBytesMax, int pendingBytesMax, Duration markerDelay) {

    private static final int MIB = 1 << 20;

    public static final LogSettings DEFAULT =
            new LogSettings(16 * MIB, MIB, 16 * MIB, Duration.ofMillis(20));

    public LogSettings {
        if (frameBytesMax < 1 || frameBytesMax > MIB) {
            throw new IllegalArgumentException(
                    "frameBytesMax must be between 1 byte and 1 MiB: " + frameBytesMax);
        }
        if (segmentBytes < frameBytesMax + 1024) {
            throw new IllegalArgumentException(
                    "segmentBytes must fit at least one full frame: " + segmentBytes);
        }
        if (pendingBytesMax < frameBytesMax + 1024) {
            throw new IllegalArgumentException(
                    "pendingBytesMax must fit at least one full frame: " + pendingBytesMax);
        }
        if (markerDelay.isNegative()) {
            throw new IllegalArgumentException("markerDelay must not be negative: " + markerDelay);
        }
    }

    public LogSettings withSegmentBytes(int bytes) {
        return new LogSettings(bytes, frameBytesMax, pendingBytesMax, markerDelay);
    }
}
