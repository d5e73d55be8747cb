package io.lynse.loki;

import io.lynse.http.running.RunningQuery;
import io.lynse.model.request.StoreReads;

import java.util.LinkedHashMap;
import java.util.Map;

/** The {@code stats} of a result, which logcli and Grafana's query inspector show. */
final class QueryStatistics {
    private final long startNanos = System.nanoTime();
    private long scannedLines;
    private long results;

    /**
     * @param scanned the events in the streams and the time range of the query
     * @param returned the entries or series of the result
     */
    void count(long scanned, long returned) {
        scannedLines += scanned;
        results += returned;
    }

    Map<String, Object> describe() {
        double seconds = Math.max(1, System.nanoTime() - startNanos) / 1e9;
        var summary = new LinkedHashMap<String, Object>();
        summary.put("linesProcessedPerSecond", Math.round(scannedLines / seconds));
        summary.put("totalLinesProcessed", scannedLines);
        summary.put("execTime", seconds);
        summary.put("totalEntriesReturned", results);
        StoreReads reads = RunningQuery.currentControl().storeReads();
        if (reads.isEmpty()) return Map.of("summary", summary);
        // Loki downloads each chunk with one GET, so its clients show the GETs under that name.
        var store =
                Map.of(
                        "totalChunksDownloaded",
                        reads.gets(),
                        "chunk",
                        Map.of("compressedBytes", reads.bytes()));
        return Map.of("summary", summary, "querier", Map.of("store", store));
    }
}
