package io.lynse.tests.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.BinaryBodyBuilder;

import tools.jackson.databind.JsonNode;

import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;

/** One collection with many short vectors and exact search. Its ids have no gaps. */
final class LargeCollection implements Content.Growing {

    static final String DATABASE = "large";
    static final String NAME = "rows";

    private static final Map<String, String> TARGET =
            Map.of("database_name", DATABASE, "collection_name", NAME);
    private static final int DIMENSION = 32;
    private static final int BATCH_ROWS = 20_000;
    private static final int SEARCHES = 20;

    private final ClusterClient client;
    private final int firstRows;
    private int rows;

    LargeCollection(ClusterClient client, int firstRows) {
        this.client = client;
        this.firstRows = firstRows;
    }

    @Override
    public void fill() {
        client.call("/create_database", Map.of("database_name", DATABASE));
        call("/required_collection", Map.of("dim", DIMENSION));
        while (rows < firstRows) add(Math.min(BATCH_ROWS, firstRows - rows));
    }

    @Override
    public void write(Random random) {
        add(1 + random.nextInt(5));
    }

    private void add(int count) {
        var body = new BinaryBodyBuilder();
        for (int id = rows; id < rows + count; id++) body.vector(vector(id));
        for (int id = rows; id < rows + count; id++) body.id(id);
        String path =
                "/upsert_binary?database_name=%s&collection_name=%s&dim=%s&n_vectors=%s&return_ids=false"
                        .formatted(DATABASE, NAME, DIMENSION, count);
        client.respond("POST", path, "application/octet-stream", body.bytes()).orFail(path);
        rows += count;
    }

    /** The count reveals any lost row, because no id is written twice or deleted. */
    @Override
    public void verify() {
        assertThat(call("/collection_shape", Map.of()).at("/shape/0").asInt()).isEqualTo(rows);
        for (int step = 0; step <= SEARCHES; step++) {
            int id = (int) ((rows - 1L) * step / SEARCHES);
            JsonNode hits = call("/search", Map.of("vector", vector(id), "k", 1));
            assertThat(hits.at("/items/ids/0").asInt()).isEqualTo(id);
        }
    }

    private JsonNode call(String path, Map<String, ?> body) {
        return client.call(path, RequestBodies.merge(TARGET, body));
    }

    /** Returns a unit vector, which has the highest inner product with itself. */
    private static float[] vector(int id) {
        double[] values = new SplittableRandom(id).doubles(DIMENSION, -1, 1).toArray();
        double length = Math.sqrt(Arrays.stream(values).map(x -> x * x).sum());
        var vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) vector[i] = (float) (values[i] / length);
        return vector;
    }

    @Override
    public String toString() {
        return "a collection with " + rows + " rows";
    }
}
