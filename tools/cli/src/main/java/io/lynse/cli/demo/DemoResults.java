package io.lynse.cli.demo;

import tools.jackson.databind.json.JsonMapper;

import java.util.LinkedHashMap;

/**
 * The demo's measurements, all taken through the coordinator's HTTP port.
 *
 * @param vectors rows acknowledged and counted by the cluster
 * @param recallAt10 from 0 to 1, over all queries of the dataset
 * @param searchP50Millis median search latency on one connection
 * @param searchQps searches per second on {@link SearchBenchmark#CONNECTIONS} connections
 * @param ingestRowsPerSecond acknowledged rows per second, from the first byte sent to the last
 *     acknowledgement
 */
record DemoResults(
        long vectors,
        int dim,
        double recallAt10,
        double searchP50Millis,
        double searchQps,
        double ingestRowsPerSecond) {

    /** Returns single-line JSON, which is the last line that {@code lynse demo --once} prints. */
    String toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put("vectors", vectors);
        json.put("dim", dim);
        json.put("recall_at_10", roundDown(recallAt10, 1e6));
        json.put("search_p50_ms", roundUp(searchP50Millis, 1e3));
        json.put("search_qps", roundDown(searchQps, 10));
        json.put("ingest_vectors_per_s", roundDown(ingestRowsPerSecond, 10));
        return JsonMapper.shared().writeValueAsString(json);
    }

    // Rounds down, so that recall and throughput are never overstated.
    private static double roundDown(double value, double steps) {
        return Math.floor(value * steps) / steps;
    }

    // Rounds up, so that latency is never understated.
    private static double roundUp(double value, double steps) {
        return Math.ceil(value * steps) / steps;
    }
}
