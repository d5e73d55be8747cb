package io.lynse.streams.warmup;

import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.logql.LogQl;
import io.lynse.streams.segment.Compression;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Runs log queries on a {@link SyntheticStream}, so that the first queries of clients do not wait
 * for class loading, the linking of lambdas and the interpreter. It reads no replica, and its
 * queries appear in no metric, cache or log. Thread-safe.
 */
public final class QueryWarmUp implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QueryWarmUp.class);

    /** The JVM compiles a method without loops after 256 calls. */
    static final int LOOKUPS = 300;

    /** Each runs once, which loads its code. Counts without a filter would be cached. */
    private static final List<String> OTHER_QUERIES =
            List.of(
                    "from main | stats count",
                    "upstream | head 10",
                    "upstream | stats count by host",
                    "level=info | top 10 host",
                    "level=error | timechart span=1m count",
                    "* | stats avg(duration), p95(duration) by path");

    /** Grafana draws this beside the lines of a search. */
    private static final String VOLUME =
            "sum by (app) (count_over_time({app=~`.+`} |~ `(?i)denied` [2s]))";

    private static final long RANGE_NANOS = Duration.ofSeconds(8).toNanos();

    private static final long POLL_MILLIS = 1_000;
    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(1);
    private static final long COORDINATOR_BYTES_MAX = 4 << 20;
    private static final int ROWS_MAX = 1_000;

    private final ShardQueryExecutor executor;
    private final Compression compression;
    private final Path directory;

    // Not an interrupt, which would close the file.
    private final CountDownLatch stop = new CountDownLatch(1);

    private volatile boolean servesLogQl;

    /**
     * Creates a warm-up that is not started yet.
     *
     * @param directory holds a small file while it is written
     */
    public QueryWarmUp(ShardQueryExecutor executor, Compression compression, Path directory) {
        this.executor = executor;
        this.compression = compression;
        this.directory = directory;
    }

    /** Starts a thread that polls the condition, and runs the queries once it is true. */
    public Thread startWhen(BooleanSupplier isDue) {
        return start(isDue, this::run);
    }

    /**
     * Is like {@link #startWhen}, for the queries with which Grafana lists lines. They replace the
     * remaining native lookups, which would take CPU time from the first pushes.
     */
    public void startLogQlWhen(BooleanSupplier isDue) {
        servesLogQl = true;
        start(isDue, this::runLogQl);
    }

    private interface Workload {
        long run() throws IOException;
    }

    private Thread start(BooleanSupplier isDue, Workload workload) {
        return Thread.ofPlatform()
                .daemon()
                .name("lynse-log-warm-up")
                .start(() -> awaitAndRun(isDue, workload));
    }

    private void awaitAndRun(BooleanSupplier isDue, Workload workload) {
        try {
            while (!isDue.getAsBoolean()) {
                if (stop.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) return;
            }
            workload.run();
        } catch (InterruptedException interrupted) {
            // Treat an interrupt as a close.
        } catch (IOException | RuntimeException failure) {
            // Real queries can take all the memory, and they warm up the code themselves.
            boolean displaced =
                    failure instanceof QueryException refused
                            && (refused.code() == QueryException.Code.TOO_MANY_REQUESTS
                                    || refused.code() == QueryException.Code.QUERY_MEMORY_EXCEEDED);
            if (isStopped() || displaced) return;
            log.atWarn()
                    .setCause(failure)
                    .log("warm-up failed; the first log queries will be slower");
        }
    }

    /** Runs the queries, and returns the number of events that the lookups found. */
    long run() throws IOException {
        try (var stream = SyntheticStream.create(directory, compression)) {
            List<QueryShard> shards = List.of(new Shard(executor.unrecorded(), stream));
            var queries = new DistributedQueries(() -> shards, COORDINATOR_BYTES_MAX);
            for (String text : OTHER_QUERIES) run(queries, text);
            long found = 0;
            for (int i = 0; i < LOOKUPS && !isStopped() && !servesLogQl; i++) {
                if (i > 0 && i % (LOOKUPS / SyntheticStream.OPENINGS) == 0) stream.reopen();
                // The prime stride alternates between the memtable, small chunks and the large one.
                String id = SyntheticStream.id(i * 1_009 % SyntheticStream.EVENTS);
                found += run(queries, i % 2 == 0 ? "id=" + id : id);
            }
            return found;
        }
    }

    /** Runs LogQL queries, and returns the number of their lines. */
    long runLogQl() throws IOException {
        try (var stream = SyntheticStream.ofPods(directory, compression)) {
            List<QueryShard> shards = List.of(new Shard(executor.unrecorded(), stream));
            var logQl = new LogQl(new DistributedQueries(() -> shards, COORDINATOR_BYTES_MAX));
            var lines = new LongAdder();
            for (int i = 0; i < LOOKUPS && !isStopped(); i++) {
                if (i > 0 && i % (LOOKUPS / SyntheticStream.OPENINGS) == 0) stream.reopen();
                if (i % 5 == 3)
                    logQl.range(
                            VOLUME, 0, RANGE_NANOS, RANGE_NANOS / 4, Deadline.after(QUERY_TIMEOUT));
                if (i % 5 == 4)
                    logQl.entries(
                            "{app=~`.+`} |= `" + SyntheticStream.id(10 * i).substring(17) + "`",
                            0,
                            Long.MAX_VALUE,
                            ROWS_MAX,
                            LogQl.Direction.BACKWARD,
                            _ -> {},
                            Deadline.after(QUERY_TIMEOUT));
                String query =
                        switch (i % 10) {
                            case 0 -> "{app=`app-1`}";
                            case 5 -> "{app=~`.+`} |= `absent`";
                            default -> "{pod=`pod-" + i % SyntheticStream.PODS + "`}";
                        };
                logQl.entries(
                        query,
                        0,
                        Long.MAX_VALUE,
                        ROWS_MAX,
                        LogQl.Direction.BACKWARD,
                        _ -> lines.increment(),
                        Deadline.after(QUERY_TIMEOUT));
            }
            return lines.sum();
        }
    }

    private static long run(DistributedQueries queries, String text) {
        var query = new LogQuery(text, Long.MIN_VALUE, Long.MAX_VALUE, false, Instant.now(), true);
        return queries.run(query, 0, ROWS_MAX, _ -> {}, Deadline.after(QUERY_TIMEOUT)).total();
    }

    private record Shard(ShardQueryExecutor executor, SyntheticStream stream)
            implements QueryShard {
        @Override
        public String name() {
            return "warm-up";
        }

        @Override
        public byte[] execute(byte[] request, Deadline deadline) {
            return executor.execute(request, stream, deadline);
        }
    }

    private boolean isStopped() {
        return stop.getCount() == 0;
    }

    /** Makes the thread end after its current query. */
    @Override
    public void close() {
        stop.countDown();
    }
}
