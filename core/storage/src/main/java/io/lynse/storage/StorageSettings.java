package io.lynse.storage;

import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.RetentionLimits;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The limits of one store.
 *
 * @param directory the data directory; it is created if it does not exist
 * @param log segment and buffer sizes of the write-ahead log
 * @param retention how long the log is kept for replicas and checkpoint transfers
 * @param queueBytesMax payload bytes of entries that are accepted but not yet applied
 * @param queueWait how long a write waits for space in that queue
 * @param checkpointInterval the time between two decisions about a periodic checkpoint
 * @param checkpointLogBytes applied payload bytes that trigger a checkpoint
 * @param space reports the free space of the disk
 * @param watermarks free-space thresholds, or null to derive them from the size of the disk
 */
public record StorageSettings(
        Path directory,
        LogSettings log,
        RetentionLimits retention,
        long queueBytesMax,
        Duration queueWait,
        Duration checkpointInterval,
        long checkpointLogBytes,
        DiskSpace space,
        @Nullable Watermarks watermarks) {

    /** Returns the configured or derived thresholds. The directory must exist. */
    Watermarks effectiveWatermarks() {
        return Watermarks.orDefaults(watermarks, space);
    }
}
