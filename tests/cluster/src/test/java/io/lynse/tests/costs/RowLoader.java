package io.lynse.tests.costs;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.BinaryBodyBuilder;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * A collection with 384 dimensions and about 150 bytes of fields per row, and the requests that
 * fill and search it. Every batch reuses the same vectors with different ids.
 *
 * @param apis the servers; each request goes to a random one, as behind a load balancer
 */
record RowLoader(List<Api> apis, String collection) {

    static final int DIMENSION = 384;
    static final int BATCH = 1_000;
    private static final int CONNECTIONS = 4;
    private static final int SEARCH_CONNECTIONS = 8;
    private static final int QUERIES = 32;
    private static final int HITS = 10;
    private static final String DATABASE = "costs";
    private static final byte[] BODY = body();

    private static byte[] body() {
        var random = new Random(7);
        var body = new BinaryBodyBuilder();
        for (int row = 0; row < BATCH; row++) body.vector(vector(random));
        return body.fields(IntStream.range(0, BATCH).mapToObj(row -> fields(row, random)).toList())
                .bytes();
    }

    static float[] vector(Random random) {
        var vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) vector[i] = (float) random.nextGaussian();
        return vector;
    }

    private static Map<String, ?> fields(int row, Random random) {
        var text = new StringBuilder();
        while (text.length() < 100) {
            text.append(Integer.toString(random.nextInt(1_000_000), Character.MAX_RADIX))
                    .append(' ');
        }
        return Map.of("title", "row " + row, "text", text.toString(), "number", row);
    }

    /** Creates an empty collection, replacing any existing one. */
    static RowLoader recreate(ServerCluster cluster, String collection) {
        return recreate(List.of(cluster.api()), collection);
    }

    static RowLoader recreate(List<Api> apis, String collection) {
        return recreate(apis, collection, 0);
    }

    /** Creates an empty collection that spans this many shard groups, or the default for 0. */
    static RowLoader recreate(List<Api> apis, String collection, int shards) {
        var rows = new RowLoader(apis, collection);
        var options = new HashMap<String, Object>(Map.of("dim", DIMENSION, "drop_if_exists", true));
        if (shards > 0) options.put("shards", shards);
        Map<String, ?> database = Map.of("database_name", DATABASE);
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        rows.api().post("/create_database", database).status() == 200
                                && rows.post("/required_collection", options).status() == 200);
        return rows;
    }

    /** Posts a request, with the database and collection names added to the body. */
    ApiResponse post(String path, Map<String, ?> body) throws IOException {
        return api().post(path, named(body));
    }

    private Api api() {
        return apis.get(ThreadLocalRandom.current().nextInt(apis.size()));
    }

    private Map<String, ?> named(Map<String, ?> body) {
        var named = new HashMap<String, Object>(body);
        named.put("database_name", DATABASE);
        named.put("collection_name", collection);
        return named;
    }

    /** Returns the number of shard groups that the collection spans. */
    long groupCount() throws IOException {
        JsonNode collections =
                api().get("/cluster_info").orFail("/cluster_info").params().required("collections");
        return collections
                .required(DATABASE + "/" + collection)
                .required("bucket_to_group")
                .valueStream()
                .distinct()
                .count();
    }

    /**
     * Writes {@link #BATCH} rows with ids starting at {@code first}.
     *
     * @param verb {@code add} or {@code upsert}
     */
    ApiResponse writeBatch(String verb, long first) throws IOException {
        String path = verb.equals("add") ? "/add_binary_ids" : "/upsert_binary";
        return api().postBinary(
                        "%s?database_name=%s&collection_name=%s&dim=%d&n_vectors=%d&ids_encoding=range&ids_start=%d&return_ids=false"
                                .formatted(path, DATABASE, collection, DIMENSION, BATCH, first),
                        BODY);
    }

    /**
     * Adds {@code count} rows with ids starting at {@code first}, over several connections. Returns
     * when all are acknowledged.
     */
    void addRows(long first, int count) throws IOException {
        var next = new AtomicLong(first);
        Callable<Long> connection =
                () -> {
                    long id = next.getAndAdd(BATCH);
                    for (; id < first + count; id = next.getAndAdd(BATCH)) {
                        writeBatch("add", id).orFail("add");
                    }
                    return id;
                };
        runConcurrently(CONNECTIONS, connection);
    }

    /**
     * Sends searches over several connections for the duration. Returns the searches per second.
     */
    double searchRate(Duration duration) throws IOException {
        long start = System.nanoTime();
        return search("/search", duration) / ((System.nanoTime() - start) / 1e9);
    }

    /** Like {@link #searchRate}, for a path with options. Returns the number of searches. */
    int search(String path, Duration duration) throws IOException {
        var random = new Random(13);
        // The bodies are serialized first, because the client shares the CPU with the servers.
        List<String> bodies =
                IntStream.range(0, QUERIES)
                        .mapToObj(_ -> named(Map.of("vector", vector(random), "k", HITS)))
                        .map(Api.JSON::writeValueAsString)
                        .toList();
        var sent = new AtomicInteger();
        long start = System.nanoTime();
        runConcurrently(
                SEARCH_CONNECTIONS,
                () -> {
                    while (System.nanoTime() - start < duration.toNanos()) {
                        String body = bodies.get(sent.getAndIncrement() % QUERIES);
                        JsonNode result = api().postJson(path, body).orFail("search").params();
                        if (result.at("/items/ids").size() != HITS) {
                            throw new IOException("expected " + HITS + " hits: " + result);
                        }
                    }
                    return sent.get();
                });
        return sent.get();
    }

    static <T> void runConcurrently(int count, Callable<T> connection) throws IOException {
        try (var threads = Executors.newFixedThreadPool(count)) {
            for (Future<T> done : threads.invokeAll(Collections.nCopies(count, connection))) {
                done.get();
            }
        } catch (ExecutionException failed) {
            throw new IOException("a request failed: " + failed.getCause(), failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }
}
