package io.lynse.streams.remote;

import io.lynse.streams.segment.ChunkLayout.ColumnName;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Observes how one query reads the remote chunks of a stream, and predicts its next reads. A
 * <i>scan</i> reads columns in many chunks, whereas a lookup rules out most chunks. Thread-safe.
 */
public final class ScanPattern {
    // A query is a scan while it has read columns in this many of its last visited chunks.
    private static final int SCAN_READS = 4;
    private static final int SCAN_VISITS = 32;

    /** The number of visits at the time of each of the last reads. */
    private final ArrayDeque<Long> recentReads = new ArrayDeque<>();

    /** The number of reads at the last use of each recent column. */
    private final Map<ColumnName, Long> columns = new HashMap<>();

    private long visits;
    private long reads;

    /** Is called once for each chunk that the query probes or opens. */
    synchronized void onChunkVisited() {
        visits++;
    }

    /** Is called once for each chunk in which the query reads a column. */
    synchronized void onChunkRead() {
        reads++;
        recentReads.add(visits);
        if (recentReads.size() > SCAN_READS) recentReads.remove();
        columns.values().removeIf(lastUse -> reads - lastUse >= SCAN_READS);
    }

    synchronized void onColumnRead(ColumnName column) {
        columns.put(column, reads);
    }

    /** Returns the columns that a scan is likely to read in each chunk, or none for a lookup. */
    synchronized Set<ColumnName> scannedColumns() {
        boolean scans =
                recentReads.size() == SCAN_READS && visits - recentReads.getFirst() < SCAN_VISITS;
        return scans ? Set.copyOf(columns.keySet()) : Set.of();
    }
}
