package io.lynse.storage.log;

import java.util.List;

/**
 * The result of recovery. All of its entries are durable.
 *
 * @param segments a mutable list of the segments in order, with open files. It is empty for a new
 *     log.
 * @param lastLsn the last entry, or 0 for a new log
 * @param recordedDurable the highest durable LSN recorded in the files
 */
record RecoveredLog(
        List<Segment> segments, EpochTable epochs, long lastLsn, long recordedDurable) {}
