package io.lynse.tests.costs;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.BinaryBodyBuilder;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * A collection with 384 dimensions and about 150 bytes of fields per row, and the requests that
 * fill it. Every batch reuses the same vectors with different ids.
 */
record RowLoader(Api api, String collection) {

    static final int DIMENSION = 384;
    static final int BATCH = 1_000;
    private static final int CONNECTIONS = 4;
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
        var rows = new RowLoader(cluster.api(), collection);
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () ->
                                rows.api
                                                        .post(
                                                                "/create_database",
                                                                Map.of("database_name", DATABASE))
                                                        .status()
                                                == 200
                                        && rows.post(
                                                                "/required_collection",
                                                                Map.of(
                                                                        "dim",
                                                                        DIMENSION,
                                                                        "drop_if_exists",
                                                                        true))
                                                        .status()
                                                == 200);
        return rows;
    }

    /** Posts a request, with the database and collection names added to the body. */
    ApiResponse post(String path, Map<String, ?> body) throws IOException {
        var named = new HashMap<String, Object>(body);
        named.put("database_name", DATABASE);
        named.put("collection_name", collection);
        return api.post(path, named);
    }

    /**
     * Writes {@link #BATCH} rows with ids starting at {@code first}.
     *
     * @param verb {@code add} or {@code upsert}
     */
    ApiResponse writeBatch(String verb, long first) throws IOException {
        String path = verb.equals("add") ? "/add_binary_ids" : "/upsert_binary";
        return api.postBinary(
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
        try (var threads = Executors.newFixedThreadPool(CONNECTIONS)) {
            for (Future<Long> done :
                    threads.invokeAll(Collections.nCopies(CONNECTIONS, connection))) {
                done.get();
            }
        } catch (ExecutionException failed) {
            throw new IOException("not all rows were added", failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }
}
