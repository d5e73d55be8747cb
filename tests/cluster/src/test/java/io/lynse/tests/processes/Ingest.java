package io.lynse.tests.processes;

import io.lynse.model.row.RowId;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.BinaryBodyBuilder;
import io.lynse.tests.ledger.Ledger;
import io.lynse.tests.ledger.ObservedRow;
import io.lynse.tests.ledger.Version;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Writes through coordinators on several connections until it is closed, and records the results in
 * a ledger.
 *
 * <p>Each connection writes its own rows: inserts with integer ids (binary) and string ids (JSON),
 * updates, deletes, and batches that must be rejected because one id exists. A request with an
 * unknown outcome is retried on the next coordinator with the same idempotency key, so it takes
 * effect at most once.
 */
public final class Ingest implements AutoCloseable {

    private static final int CONNECTIONS = 4;
    private static final int BATCH = 20;

    private final List<Api> endpoints;
    private final Duration interval;
    private final String database;
    private final String collection;
    private final Ledger ledger;
    private final List<Thread> writers = new ArrayList<>();
    private final ConcurrentLinkedQueue<Failure> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopping;

    private Ingest(
            List<Api> endpoints,
            Duration pause,
            String database,
            String collection,
            Ledger ledger) {
        this.endpoints = List.copyOf(endpoints);
        this.interval = pause;
        this.database = database;
        this.collection = collection;
        this.ledger = ledger;
    }

    /**
     * Starts writing through one endpoint.
     *
     * @param run selects the id ranges, so that each run writes its own rows
     */
    public static Ingest start(
            Api api, String database, String collection, Ledger ledger, int run, long seed) {
        return start(List.of(api), Duration.ZERO, database, collection, ledger, run, seed);
    }

    /**
     * Starts writing.
     *
     * @param endpoints the coordinators; the connections are spread over them
     * @param interval the delay between two requests of one connection
     */
    public static Ingest start(
            List<Api> endpoints,
            Duration interval,
            String database,
            String collection,
            Ledger ledger,
            int run,
            long seed) {
        var ingest = new Ingest(endpoints, interval, database, collection, ledger);
        for (int connection = 0; connection < CONNECTIONS; connection++) {
            Writer writer =
                    ingest
                    .new Writer(run * CONNECTIONS + connection, new Random(seed + connection));
            ingest.writers.add(Thread.ofPlatform().name("writer-" + connection).start(writer::run));
        }
        return ingest;
    }

    /** Stops all connections. On return, every request has a recorded result or is in doubt. */
    @Override
    public void close() {
        stopping = true;
        for (Thread writer : writers) {
            try {
                writer.join();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new AssertionError(interrupted);
            }
        }
    }

    /**
     * A failed request.
     *
     * @param status the HTTP status, or 0 if there was no response
     */
    public record Failure(String path, int status, String text) {}

    /** Returns the failed requests. */
    public List<Failure> failures() {
        return List.copyOf(failures);
    }

    private final class Writer {
        private final int number;
        private final Random random;
        private final List<Version> live = new ArrayList<>();
        private long nextId;
        private int nextText;
        private int nextKey;

        Writer(int number, Random random) {
            this.number = number;
            this.random = random;
            this.nextId = number * 1_000_000L;
        }

        void run() {
            while (!stopping) {
                sleepBetweenRequests();
                switch (random.nextInt(10)) {
                    case 0, 1, 2, 3 ->
                            writeBinary(
                                    "/add_binary_ids",
                                    Stream.generate(() -> Version.first(RowId.of(nextId++)))
                                            .limit(BATCH)
                                            .toList());
                    case 4, 5 ->
                            writeJson(
                                    "/add",
                                    Stream.generate(() ->
                                                    Version.first(
                                                            RowId.of(
                                                                    "w"
                                                                            + number
                                                                            + "-"
                                                                            + nextText++)))
                                            .limit(BATCH)
                                            .toList());
                    case 6, 7 ->
                            writeJson(
                                    "/upsert", takeLiveRows().stream().map(Version::next).toList());
                    case 8 -> delete(takeLiveRows().stream().map(Version::tombstone).toList());
                    default -> writeJson("/add", batchWithExistingId());
                }
            }
        }

        private void sleepBetweenRequests() {
            if (interval.isZero()) return; // parkNanos(0) would still yield the CPU
            LockSupport.parkNanos(interval.toNanos());
        }

        /**
         * Returns new rows mixed with an existing one. That row's group must reject its entire
         * part.
         */
        private List<Version> batchWithExistingId() {
            var rows =
                    new ArrayList<Version>(
                            Stream.generate(() -> Version.first(RowId.of(nextId++)))
                                    .limit(5)
                                    .toList());
            if (!live.isEmpty()) rows.add(2, live.get(random.nextInt(live.size())).next());
            return rows;
        }

        /**
         * Removes a few rows from the live set. They are added back when their write is
         * acknowledged.
         */
        private List<Version> takeLiveRows() {
            var taken = new ArrayList<Version>();
            for (int i = 0; i < 5 && !live.isEmpty(); i++) {
                taken.add(live.remove(random.nextInt(live.size())));
            }
            return taken;
        }

        private void writeJson(String path, List<Version> rows) {
            if (rows.isEmpty()) return;
            post(
                    path,
                    rows,
                    Map.of(
                            "database_name",
                            database,
                            "collection_name",
                            collection,
                            "ids",
                            ids(rows),
                            "vectors",
                            rows.stream().map(Version::vector).toList(),
                            "fields",
                            rows.stream().map(Version::fields).toList()));
        }

        private void writeBinary(String path, List<Version> rows) {
            var body = new BinaryBodyBuilder();
            rows.forEach(row -> body.vector(row.vector()));
            rows.forEach(row -> body.id(((RowId.IntId) row.id()).value()));
            body.fields(rows.stream().map(Version::fields).toList());
            String query =
                    "?database_name=%s&collection_name=%s&dim=%d&n_vectors=%d&ids_encoding=raw&return_ids=false"
                            .formatted(database, collection, Version.DIMENSION, rows.size());
            send(path + query, rows, "application/octet-stream", body.bytes());
        }

        private void delete(List<Version> tombstones) {
            if (tombstones.isEmpty()) return;
            post(
                    "/delete",
                    tombstones,
                    Map.of(
                            "database_name",
                            database,
                            "collection_name",
                            collection,
                            "ids",
                            ids(tombstones)));
        }

        private void post(String path, List<Version> rows, Map<String, ?> body) {
            send(
                    path,
                    rows,
                    "application/json",
                    Api.JSON.writeValueAsString(body).getBytes(StandardCharsets.UTF_8));
        }

        /**
         * Sends a request to one coordinator after another, until no row is in doubt or all have
         * been tried.
         */
        private void send(String path, List<Version> rows, String type, byte[] body) {
            Map<String, String> headers =
                    Map.of(
                            "Content-Type",
                            type,
                            "Idempotency-Key",
                            collection + "-" + number + "-" + nextKey++);
            rows.forEach(ledger::inDoubt);
            Map<RowId, Outcome> outcomes = new HashMap<>();
            for (int attempt = 0;
                    attempt < endpoints.size()
                            && (attempt == 0 || outcomes.containsValue(Outcome.IN_DOUBT));
                    attempt++) {
                Map<RowId, Outcome> attemptOutcomes =
                        sendOnce(
                                endpoints.get((number + attempt) % endpoints.size()),
                                path,
                                rows,
                                headers,
                                body);
                attemptOutcomes.forEach(
                        (id, outcome) -> outcomes.merge(id, outcome, Outcome::afterRetry));
            }
            rows.forEach(row -> recordOutcome(row, Objects.requireNonNull(outcomes.get(row.id()))));
        }

        private Map<RowId, Outcome> sendOnce(
                Api endpoint,
                String path,
                List<Version> rows,
                Map<String, String> headers,
                byte[] body) {
            Map<RowId, Outcome> outcomes = new HashMap<>();
            try {
                ApiResponse response = endpoint.send("POST", path, headers, body);
                rows.forEach(row -> outcomes.put(row.id(), Outcome.of(response)));
                outcomes.putAll(Outcome.perRow(response));
                if (response.status() != 200) {
                    failures.add(new Failure(path, response.status(), response.text()));
                }
            } catch (IOException noResponse) {
                failures.add(new Failure(path, 0, noResponse.toString()));
                rows.forEach(row -> outcomes.put(row.id(), Outcome.IN_DOUBT));
            }
            return outcomes;
        }

        private void recordOutcome(Version row, Outcome outcome) {
            switch (outcome) {
                case ACKNOWLEDGED -> {
                    ledger.acknowledged(row);
                    if (!row.deleted()) live.add(row);
                }
                case REJECTED -> ledger.rejected(row);
                case IN_DOUBT -> {
                    // The existing row of a conflicting batch is still in the live set. Remove it,
                    // because its version is in doubt.
                    live.removeIf(other -> other.id().equals(row.id()));
                    ledger.inDoubt(row);
                }
            }
        }
    }

    enum Outcome {
        ACKNOWLEDGED,
        REJECTED,
        IN_DOUBT;

        /** Returns the outcome of every row that the response does not list explicitly. */
        static Outcome of(ApiResponse response) {
            return switch (response.status()) {
                case 200 -> ACKNOWLEDGED;
                case 400, 404, 409, 413, 429, 503 -> REJECTED;
                default -> IN_DOUBT;
            };
        }

        /**
         * Combines this outcome with that of a retry. Only success resolves an in-doubt row,
         * because a rejected retry says nothing about the earlier attempt.
         */
        Outcome afterRetry(Outcome retry) {
            return this == IN_DOUBT && retry == REJECTED
                    ? IN_DOUBT
                    : this == IN_DOUBT ? retry : this;
        }

        /** Returns the outcome of each row that a {@code partial_write} error lists. */
        static Map<RowId, Outcome> perRow(ApiResponse response) {
            if (response.status() == 200 || !response.text().startsWith("{")) return Map.of();
            JsonNode error = response.json();
            var perRow = new HashMap<RowId, Outcome>();
            error.path("written").forEach(id -> perRow.put(id(id), ACKNOWLEDGED));
            error.path("refused").forEach(id -> perRow.put(id(id), REJECTED));
            error.path("unknown").forEach(id -> perRow.put(id(id), IN_DOUBT));
            return perRow;
        }

        private static RowId id(JsonNode json) {
            return json.isString() ? RowId.of(json.stringValue()) : RowId.of(json.longValue());
        }
    }

    private static List<Object> ids(List<Version> rows) {
        return rows.stream().map(row -> ObservedRow.json(row.id())).toList();
    }
}
