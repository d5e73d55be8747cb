package io.lynse.tests.faults;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.ledger.Ledger;
import io.lynse.tests.ledger.Ledger.PendingRead;
import io.lynse.tests.ledger.LedgerProblem;
import io.lynse.tests.ledger.ObservedRow;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs one reader per coordinator. Each reads rows until it is closed, and checks them against the
 * ledger. About half of the reads are strong, and half of the rest have no {@code read_from}, so
 * that replicas serve them too.
 *
 * <p>A read that is not strong can be served or confirmed by a deposed primary that has not yet
 * learned of the new epoch (see docs/guides/reads-and-retries.md). A stale result of such a read is
 * counted but is not a violation.
 */
final class Readers implements AutoCloseable {

    private static final String REPLICA_READS = "lynse_reads_total{role=\"replica\"}";

    /** Reading the metrics slows a reader down, so it stops after this many reads from replicas. */
    private static final int REPLICA_READS_WATCHED = 10;

    private final AtomicLong replicaCount = new AtomicLong();
    private final Map<String, Object> collection;
    private final Ledger ledger;
    private final Duration interval;
    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentLinkedQueue<LedgerProblem> problems = new ConcurrentLinkedQueue<>();
    private final AtomicLong successCount = new AtomicLong();
    private final AtomicLong failureCount = new AtomicLong();
    private final AtomicLong strongCount = new AtomicLong();
    private final AtomicLong anyMemberCount = new AtomicLong();
    private final AtomicLong staleCount = new AtomicLong();
    private volatile boolean stopped;

    private Readers(Map<String, Object> collection, Ledger ledger, Duration interval) {
        this.collection = collection;
        this.ledger = ledger;
        this.interval = interval;
    }

    static Readers start(
            List<Api> endpoints,
            Map<String, Object> collection,
            Ledger ledger,
            Duration interval,
            long seed) {
        var readers = new Readers(collection, ledger, interval);
        for (Api endpoint : endpoints) {
            var random = new Random(seed + readers.threads.size());
            readers.threads.add(
                    Thread.ofPlatform()
                            .name("reader-" + readers.threads.size())
                            .start(() -> readers.run(endpoint, random)));
        }
        return readers;
    }

    private void run(Api endpoint, Random random) {
        while (!stopped) {
            ledger.beginRead(random)
                    .ifPresent(pendingRead ->
                            read(
                                    endpoint,
                                    pendingRead,
                                    random.nextBoolean(),
                                    random.nextBoolean()));
            LockSupport.parkNanos(interval.toNanos());
        }
    }

    /**
     * Reads one row and checks it.
     *
     * @param fromAnyMember whether any member may serve the read, if it is not strong
     */
    private void read(
            Api endpoint, PendingRead pendingRead, boolean isStrong, boolean fromAnyMember) {
        try {
            Map<String, Object> body = new HashMap<>(collection);
            body.put("id", ObservedRow.json(pendingRead.id()));
            body.put("consistency", isStrong ? "strong" : "default");
            if (!fromAnyMember) body.put("read_from", "primary");
            boolean watchesReplicas =
                    fromAnyMember && !isStrong && replicaCount.get() < REPLICA_READS_WATCHED;
            double before = watchesReplicas ? replicaReads(endpoint) : 0;
            ApiResponse response = endpoint.post("/read_by_only_id", body);
            boolean absent =
                    response.status() == 400 && response.error().contains("does not exist");
            if (response.status() != 200 && !absent) {
                failureCount.incrementAndGet();
                return;
            }
            successCount.incrementAndGet();
            if (isStrong) {
                strongCount.incrementAndGet();
            } else if (fromAnyMember) anyMemberCount.incrementAndGet();
            ledger.endRead(pendingRead, absent ? null : row(response.params().get("item")))
                    .ifPresent(problem -> recordProblem(problem, isStrong));
            if (watchesReplicas && replicaReads(endpoint) > before) replicaCount.incrementAndGet();
        } catch (IOException noResponse) {
            failureCount.incrementAndGet();
        }
    }

    /** Returns NaN if the coordinator is starting or stopping. */
    private static double replicaReads(Api endpoint) throws IOException {
        return endpoint.get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(REPLICA_READS))
                .mapToDouble(line -> Double.parseDouble(line.substring(REPLICA_READS.length())))
                .findFirst()
                .orElse(Double.NaN);
    }

    private void recordProblem(LedgerProblem problem, boolean isStrong) {
        if (problem.kind() == LedgerProblem.Kind.STALE_READ && !isStrong) {
            staleCount.incrementAndGet();
        } else {
            problems.add(problem);
        }
    }

    private static @Nullable ObservedRow row(JsonNode triple) {
        List<ObservedRow> rows = ObservedRow.of(triple, Api.JSON.createArrayNode());
        return rows.isEmpty() ? null : rows.getFirst();
    }

    List<LedgerProblem> problems() {
        return List.copyOf(problems);
    }

    long successCount() {
        return successCount.get();
    }

    /** Returns the number of successful strong reads. */
    long strongCount() {
        return strongCount.get();
    }

    /** Returns the number of successful reads that any member was allowed to serve. */
    long anyMemberCount() {
        return anyMemberCount.get();
    }

    /** Returns whether a replica has served a read without options. */
    boolean hasReadFromReplica() {
        return replicaCount.get() > 0;
    }

    /** Returns the number of stale results among the reads that were not strong. */
    long staleCount() {
        return staleCount.get();
    }

    long failureCount() {
        return failureCount.get();
    }

    @Override
    public void close() {
        stopped = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new AssertionError(interrupted);
            }
        }
    }
}
