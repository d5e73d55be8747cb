package io.lynse.bench;

import java.util.Locale;

/**
 * The metrics of the engine benchmark, in display order. The keys are stable, so that runs can be
 * compared.
 */
enum BenchFigure {
    ROWS(Section.SETTING, "rows", 0),
    DIMENSION(Section.SETTING, "components per vector", 0),
    ELEMENT_BYTES(Section.SETTING, "bytes per stored component", 0),
    CORES(Section.SETTING, "cores", 0),
    ROUNDS(Section.SETTING, "rounds", 0),

    WARM_UP_S(Section.INGEST, "seconds of the preceding warm-up, with --warm-up", 1),
    WARM_UP_CPU_S(Section.INGEST, "CPU-seconds of the preceding warm-up, with --warm-up", 1),
    INGEST_ROWS_PER_S(Section.INGEST, "rows per second, until the last acknowledgement", 0),
    INGEST_ROWS_PER_CPU_S(
            Section.INGEST,
            "rows per CPU-second of the process, including flushes, checkpoint and merges",
            0),
    INGEST_BEST_ROWS_PER_CPU_S(Section.INGEST, "rows per CPU-second in the best round", 0),
    INGEST_COLD_ROWS_PER_S(Section.INGEST, "rows per second when the JVM is cold", 0),
    INGEST_COLD_ROWS_PER_CPU_S(Section.INGEST, "rows per CPU-second when the JVM is cold", 0),

    CPU_US_PER_ROW_SUBMIT(Section.CPU, "decode and validate, on the submitting thread", 2),
    CPU_US_PER_ROW_LOG(Section.CPU, "write and fsync the log", 2),
    CPU_US_PER_ROW_APPLY(Section.CPU, "apply to the memtable and publish the view", 2),
    CPU_US_PER_ROW_FOLD(Section.CPU, "flush to Lucene and reopen the reader", 2),
    CPU_US_PER_ROW_CHECKPOINT(Section.CPU, "final checkpoint", 2),
    CPU_US_PER_ROW_MERGE(Section.CPU, "merge segments", 2),
    CPU_US_PER_ROW_COMPILER(Section.CPU, "JIT compiler", 2),
    CPU_US_PER_ROW_COLLECTOR(Section.CPU, "garbage collector", 2),
    CPU_US_PER_ROW_OTHER(
            Section.CPU, "all other threads, including those that exited between samples", 2),
    CPU_US_PER_ROW_TOTAL(Section.CPU, "process total", 2),

    MEMORY_READ_GB_S(Section.FLAT, "GB/s of a plain read of 256 MiB of memory, one thread", 1),
    MEMORY_READ_ALL_GB_S(Section.FLAT, "GB/s of the same read, all cores", 1),
    CACHED_READ_GB_S(
            Section.FLAT,
            "GB/s of a repeated plain read of as many bytes as one search reads, one thread",
            1),
    FLAT_SCAN_MB(Section.FLAT, "MB read by one exact search", 1),
    FLAT_READ_GB_S(Section.FLAT, "GB/s of consecutive exact searches", 1),
    FLAT_READ_SHARE(Section.FLAT, "fraction of the plain memory read rate", 2),
    FLAT_COLD_READ_GB_S(Section.FLAT, "GB/s of an exact search with cold CPU caches", 1),
    FLAT_COLD_READ_SHARE(
            Section.FLAT, "fraction of the plain memory read rate measured just before", 2),
    FLAT_P50_MS(Section.FLAT, "ms, one at a time, median", 3),
    FLAT_P99_MS(Section.FLAT, "ms, one at a time, 99th percentile", 3),
    FLAT_QPS(Section.FLAT, "queries per second, one at a time", 0),
    FLAT_ALL_QPS(Section.FLAT, "queries per second, one client per core", 0),
    FLAT_BATCH_QPS(Section.FLAT, "queries per second in batches of 32", 0),
    FLAT_RECALL_AT_10(Section.FLAT, "recall@10", 4),
    LUCENE_FLAT_P50_MS(Section.FLAT, "ms, Lucene's stock exact search, median", 3),
    LUCENE_FLAT_QPS(Section.FLAT, "queries per second, Lucene's stock exact search", 0),
    FLAT_SPEEDUP(Section.FLAT, "times the throughput of Lucene's stock exact search", 1),
    FLAT_COPY_READY_S(
            Section.FLAT, "seconds from the first search until the quantized vectors are ready", 2),

    FILTER_ROWS_PER_S(Section.FILTERS, "rows per second evaluated by an uncached filter", 0),
    FILTERED_HALF_MS(Section.FILTERS, "ms, exact search among half of the rows, median", 3),
    FILTERED_TENTH_MS(Section.FILTERS, "ms, exact search among a tenth of the rows, median", 3),
    FILTERED_HUNDREDTH_MS(
            Section.FILTERS, "ms, exact search among a hundredth of the rows, median", 3),
    HNSW_FILTERED_HALF_MS(Section.FILTERS, "ms, HNSW among half of the rows, median", 3),
    HNSW_FILTERED_HALF_RECALL(Section.FILTERS, "recall@10, HNSW among half of the rows", 4),
    HNSW_FILTERED_TENTH_MS(Section.FILTERS, "ms, HNSW among a tenth of the rows, median", 3),
    HNSW_FILTERED_TENTH_RECALL(Section.FILTERS, "recall@10, HNSW among a tenth of the rows", 4),

    HNSW_BUILD_S(Section.HNSW, "seconds to build", 1),
    HNSW_BUILD_CPU_S(Section.HNSW, "CPU-seconds to build", 1),
    HNSW_RECALL_AT_10(Section.HNSW, "recall@10 at default settings", 4),
    HNSW_P50_MS(Section.HNSW, "ms, one at a time, median", 3),
    HNSW_P99_MS(Section.HNSW, "ms, one at a time, 99th percentile", 3),
    HNSW_QPS(Section.HNSW, "queries per second, one at a time", 0),
    HNSW_ALL_QPS(Section.HNSW, "queries per second, one client per core", 0),

    WRITE_P50_MS(Section.CHANGES, "ms until one row is acknowledged, idle, median", 3),
    WRITE_P99_MS(Section.CHANGES, "ms until one row is acknowledged, idle, 99th percentile", 3),
    UPSERT_ROWS_PER_S(Section.CHANGES, "upserts of stored rows per second", 0),
    UPSERT_ROWS_PER_CPU_S(Section.CHANGES, "upserts of stored rows per CPU-second", 0),
    DELETE_ROWS_PER_S(Section.CHANGES, "deletes per second", 0),
    DELETE_ROWS_PER_CPU_S(Section.CHANGES, "deletes per CPU-second", 0),

    OPEN_MS(Section.SPACE, "ms to reopen the directory after a clean close", 0),
    REPLAY_MS(
            Section.SPACE,
            "ms to open the directory without a checkpoint, replaying all rows from the log",
            0),
    DISK_BYTES_PER_ROW(Section.SPACE, "bytes of index files per row", 0),
    LOG_MB(Section.SPACE, "MB of log files after the checkpoint", 0),
    HEAP_MB(Section.SPACE, "MB of heap in use after garbage collection", 0),
    OFF_HEAP_COPIES_MB(Section.SPACE, "MB of off-heap quantized vectors", 0),
    OFF_HEAP_BUFFERS_MB(
            Section.SPACE, "MB of direct buffers, including the benchmark's own rows", 0),
    RSS_MB(Section.SPACE, "MB resident, including mapped files", 0),
    ;

    enum Section {
        SETTING("setup"),
        INGEST("ingest, batches of 1,000, with fsync"),
        CPU("CPU microseconds per ingested row, warm"),
        FLAT("exact search, k = 10"),
        FILTERS("search with a cached filter, k = 10"),
        HNSW("HNSW, k = 10"),
        CHANGES("writes"),
        SPACE("opening, memory, disk");

        private final String title;

        Section(String title) {
            this.title = title;
        }

        String title() {
            return title;
        }
    }

    private final Section section;
    private final String description;
    private final int decimals;

    BenchFigure(Section section, String description, int decimals) {
        this.section = section;
        this.description = description;
        this.decimals = decimals;
    }

    Section section() {
        return section;
    }

    /** Returns the description, which starts with the unit. */
    String description() {
        return description;
    }

    int decimals() {
        return decimals;
    }

    /** Returns the key in the JSON output. */
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
