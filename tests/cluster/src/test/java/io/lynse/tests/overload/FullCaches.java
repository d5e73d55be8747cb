package io.lynse.tests.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.tests.overload.Request.Port;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Fills the memory that a node must evict for requests, as a long uptime does: the indexes of small
 * segments, and the results of log queries.
 */
final class FullCaches {

    /** Three quarters of the share in a heap of 512 MB. */
    private static final long FIELD_INDEX_BYTES = 48 << 20;

    private static final long RESULT_BYTES = 32 << 20;
    private static final int ROUNDS_MAX = 400;
    private static final int COLLECTIONS_PER_STEP = 70;
    private static final int POINTS = 400;

    private final List<TrialNode> nodes;
    private final TrialData data;
    private final RandomGenerator random = new SplittableRandom(2);

    FullCaches(List<TrialNode> nodes, TrialData data) {
        this.nodes = nodes;
        this.data = data;
    }

    /**
     * Sends each request to every node, because a node reads its own replicas. The queries come
     * last, because a write invalidates their results.
     */
    void fill() throws IOException {
        for (int first = 0;
                first < ROUNDS_MAX && least("field_indexes") < FIELD_INDEX_BYTES;
                first += COLLECTIONS_PER_STEP) {
            List<String> names =
                    IntStream.range(first, first + COLLECTIONS_PER_STEP)
                            .mapToObj(n -> "cached-" + n)
                            .toList();
            names.forEach(this::createSmallCollection);
            // The route /checkpoint would flush at once, but it pins the log for a day.
            await().atMost(Duration.ofMinutes(5))
                    .until(() -> shareBytes("vector_memtables").getMax() == 0);
            for (TrialNode node : nodes) names.forEach(name -> searchText(node, name));
        }
        for (int n = 0; n < ROUNDS_MAX && least("result_cache") < RESULT_BYTES; n++) {
            String query = "from main bytes>" + n + " | stats count by session, message | head 1";
            for (TrialNode node : nodes) {
                // A large result is cached when it is requested for the second time.
                node.admin().postWithRetry("/api/v1/query", Map.of("q", query));
                node.admin().postWithRetry("/api/v1/query", Map.of("q", query));
            }
        }
        System.out.printf(
                "each node holds at least %d MiB of field indexes and %d MiB of results%n",
                least("field_indexes") >> 20, least("result_cache") >> 20);
        assertThat(least("field_indexes")).isGreaterThanOrEqualTo(FIELD_INDEX_BYTES);
        assertThat(least("result_cache")).isGreaterThanOrEqualTo(RESULT_BYTES);
    }

    private void createSmallCollection(String name) {
        data.createCollection(name, Map.of("vectors", Map.of("size", 1, "distance", "Euclid")));
        Object points = IntStream.range(0, POINTS).mapToObj(this::point).toList();
        data.send(
                Port.QDRANT_REST,
                "PUT",
                "/collections/" + name + "/points",
                Api.JSON.writeValueAsString(Map.of("points", points)),
                Map.of());
    }

    private void searchText(TrialNode node, String name) {
        node.admin()
                .callWithRetry(
                        "/text_search",
                        Map.of(
                                "database_name",
                                TrialData.DATABASE,
                                "collection_name",
                                name,
                                "text",
                                "a"));
    }

    private Map<String, Object> point(int id) {
        return Map.of(
                "id", id,
                "vector", List.of(id),
                "payload", Map.of("text", TrialData.words(1000, random)));
    }

    private long least(String share) throws IOException {
        return shareBytes(share).getMin();
    }

    /** Returns the use of a heap share on the nodes. */
    private LongSummaryStatistics shareBytes(String share) throws IOException {
        String series = "lynse_memory_share_bytes{kind=\"heap\",share=\"" + share + "\"}";
        var bytes = new LongSummaryStatistics();
        for (TrialNode node : nodes) bytes.accept((long) node.admin().metric(series));
        return bytes;
    }
}
