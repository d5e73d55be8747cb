package io.lynse.tests.processes.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;
import io.lynse.tests.BinaryBodyBuilder;
import io.lynse.tests.processes.QuickLocalCluster;
import io.lynse.tests.processes.SharedServers;
import io.lynse.tests.processes.SharedServers.SharedCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Checks the guarantees that a cluster gives a client, regardless of concurrent clients. */
@ExtendWith(SharedServers.class)
class ClusterGuaranteesE2E {

    private static final Map<String, Object> ROWS =
            Map.of("database_name", "promises", "collection_name", "rows");

    private final QuickLocalCluster cluster;
    private final Api api;

    ClusterGuaranteesE2E(SharedCluster shared) {
        this.cluster = shared.cluster();
        this.api = shared.api();
    }

    @BeforeEach
    void freshCollection() throws IOException {
        api.callWithRetry(
                "/create_database", Map.of("database_name", "promises", "drop_if_exists", true));
        api.callWithRetry("/required_collection", RequestBodies.merge(ROWS, Map.of("dim", 2)));
    }

    @AfterEach
    void drop() throws IOException {
        api.callWithRetry("/drop_database", Map.of("database_name", "promises"));
    }

    @Test
    void theNextSearchSeesAnAcknowledgedWrite() throws IOException {
        for (int i = 0; i < 50; i++) {
            api.call(
                    "/upsert",
                    RequestBodies.merge(
                            ROWS,
                            Map.of(
                                    "ids",
                                    List.of("row-" + i),
                                    "vectors",
                                    List.of(List.of(i + 1, 0)))));

            assertThat(search(1).get("ids")).isEqualTo(Api.JSON.readTree("[\"row-" + i + "\"]"));
        }
    }

    @Test
    void generatedIdsAreUnique() throws Exception {
        int batches = 10;
        int rows = 50;
        byte[] body = zeros(rows);
        List<Callable<List<Long>>> writers = new ArrayList<>();
        for (int writer = 0; writer < 4; writer++) {
            writers.add(() -> {
                var ids = new ArrayList<Long>();
                for (int attempt = 0;
                        ids.size() < batches * rows && attempt < 10 * batches;
                        attempt++) {
                    ids.addAll(addWithGeneratedIds(rows, body));
                }
                return ids;
            });
        }
        // Another client inserts ids that are about to be generated. The generator must skip them.
        writers.add(() -> {
            var ids = new ArrayList<Long>();
            for (long id = 0; id < 2_000; id += 97) {
                ApiResponse response =
                        api.post(
                                "/add",
                                RequestBodies.merge(
                                        ROWS,
                                        Map.of(
                                                "ids",
                                                List.of(id),
                                                "vectors",
                                                List.of(List.of(1, 1)))));
                if (response.status() == 200) {
                    ids.add(id);
                } else {
                    assertThat(response.error()).isEqualTo("external id " + id + " already exists");
                }
            }
            return ids;
        });

        var all = new ArrayList<Long>();
        for (List<Long> ids : inParallel(writers)) all.addAll(ids);

        assertThat(all).doesNotHaveDuplicates().hasSizeGreaterThanOrEqualTo(4 * batches * rows);
        assertThat(api.call("/collection_shape", ROWS).at("/shape/0").intValue())
                .isEqualTo(all.size());
    }

    /**
     * Adds rows with generated ids. Returns the ids of the rows that were written, which can be
     * some or none if the metadata was unavailable.
     */
    private List<Long> addWithGeneratedIds(int rows, byte[] body) throws IOException {
        ApiResponse response =
                api.postBinary(
                        "/bulk_add_binary?database_name=promises&collection_name=rows&dim=2&return_ids=true&n_vectors="
                                + rows,
                        body);
        if (response.status() == 503 && response.isMetadataUnavailable()) return List.of();
        boolean partly = response.status() == 409 && response.isMetadataError();
        return (partly
                        ? response.json().path("written")
                        : response.orFail("bulk_add").params().path("ids"))
                .valueStream()
                .map(JsonNode::longValue)
                .toList();
    }

    @Test
    void oneOfManyAddsOfTheSameIdWins() throws Exception {
        List<Callable<Integer>> writers = new ArrayList<>();
        for (int writer = 0; writer < 8; writer++) {
            int number = writer;
            writers.add(() ->
                    api.post(
                                    "/add",
                                    RequestBodies.merge(
                                            ROWS,
                                            Map.of(
                                                    "ids",
                                                    List.of("race"),
                                                    "vectors",
                                                    List.of(List.of(number, 1)),
                                                    "fields",
                                                    List.of(Map.of("writer", number)))))
                            .status());
        }

        List<Integer> statuses = inParallel(writers);

        assertThat(statuses).containsOnlyOnce(200);
        JsonNode row =
                api.call("/read_by_only_id", RequestBodies.merge(ROWS, Map.of("id", "race")))
                        .get("item");
        assertThat(row.at("/2/0/writer").intValue())
                .as("vector and fields are the winner's")
                .isEqualTo(row.at("/0/0/0").intValue())
                .isEqualTo(statuses.indexOf(200));
    }

    @Test
    void recreatedCollectionIsEmpty() throws IOException {
        api.call(
                "/add",
                RequestBodies.merge(
                        ROWS,
                        Map.of(
                                "ids",
                                List.of(1, 2, 3, 4),
                                "vectors",
                                List.of(
                                        List.of(1, 0),
                                        List.of(2, 0),
                                        List.of(3, 0),
                                        List.of(4, 0)))));
        api.callWithRetry("/drop_collection", ROWS);

        assertThat(
                        api.postWithRetry(
                                        "/search",
                                        RequestBodies.merge(ROWS, Map.of("vector", List.of(1, 0))))
                                .status())
                .isEqualTo(404);
        api.callWithRetry("/required_collection", RequestBodies.merge(ROWS, Map.of("dim", 2)));
        assertThat(api.call("/collection_shape", ROWS).get("shape"))
                .isEqualTo(Api.JSON.readTree("[0,2]"));
        assertThat(search(10).get("ids")).isEmpty();
    }

    /** In this scenario, LynseDB loses the fields of some rows. */
    @Test
    void concurrentFirstWritesKeepAllRowsAndFields() throws Exception {
        Map<String, Object> fresh = Map.of("database_name", "promises", "collection_name", "fresh");
        api.callWithRetry("/required_collection", RequestBodies.merge(fresh, Map.of("dim", 0)));
        int rows = 1_000;
        List<Callable<ApiResponse>> writers = new ArrayList<>();
        for (int row = 0; row < rows; row++) {
            Map<String, Object> add =
                    RequestBodies.merge(
                            fresh,
                            Map.of(
                                    "ids",
                                    List.of(row),
                                    "vectors",
                                    List.of(List.of(row, 1, 0)),
                                    "fields",
                                    List.of(Map.of("row", row))));
            // Retry after overload or unavailable metadata. Both guarantee that nothing was
            // written; otherwise the retry would find its id taken.
            writers.add(() ->
                    await().atMost(120, SECONDS)
                            .pollInSameThread()
                            .pollDelay(Duration.ZERO)
                            .pollInterval(Duration.ofMillis(50))
                            .until(
                                    () -> api.post("/add", add),
                                    response ->
                                            response.status() != 429
                                                    && !(response.status() == 503
                                                            && response.isMetadataUnavailable())));
        }
        assertThat(inParallel(writers)).filteredOn(response -> response.status() != 200).isEmpty();

        List<Integer> ids = IntStream.range(0, rows).boxed().toList();
        JsonNode items =
                api.call("/read_by_only_id", RequestBodies.merge(fresh, Map.of("id", ids)))
                        .get("item");
        for (int row = 0; row < rows; row++) {
            assertThat(items.at("/0/" + row + "/0").intValue()).isEqualTo(row);
            assertThat(items.at("/2/" + row + "/row").intValue()).isEqualTo(row);
        }
        // Each row's field holds its id, so querying ranges of 100 still detects every missing or
        // misplaced row.
        for (int from = 0; from < rows; from += 100) {
            String where = "row >= " + from + " AND row < " + (from + 100);
            JsonNode found =
                    api.call(
                                    "/query",
                                    RequestBodies.merge(
                                            fresh, Map.of("where", where, "return_ids_only", true)))
                            .get("result");
            assertThat(found.valueStream().map(JsonNode::intValue))
                    .containsExactlyInAnyOrderElementsOf(ids.subList(from, from + 100));
        }
        assertThat(api.call("/collection_shape", fresh).get("shape"))
                .isEqualTo(Api.JSON.readTree("[1000,3]"));
    }

    /** A write that bypassed the coordinator would exist on only one member. */
    @Test
    void memberRejectsDirectWrites() throws IOException {
        api.call(
                "/add",
                RequestBodies.merge(
                        ROWS,
                        Map.of(
                                "ids",
                                List.of(1, 2),
                                "vectors",
                                List.of(List.of(1, 0), List.of(2, 0)))));
        for (Node member : cluster.nodes().subList(0, 4)) {
            for (ApiResponse rejected : sendDirectWrites(member.api())) {
                assertThat(rejected.status()).as("%s: %s", member.name(), rejected).isEqualTo(409);
                assertThat(rejected.error()).contains(api.base());
                assertThat(rejected.error())
                        .contains("is a member of shard group", "write through its coordinator at");
            }
        }
        Set<String> databases = new HashSet<>();
        api.get("/list_databases")
                .params()
                .get("databases")
                .forEach(name -> databases.add(name.stringValue()));
        assertThat(databases).contains("promises").doesNotContain("past-the-coordinator");
        assertThat(search(10).get("ids")).hasSize(2);
    }

    /** Sends every kind of change directly to a member, for both existing and unknown names. */
    private static List<ApiResponse> sendDirectWrites(Api member) throws IOException {
        var responses = new ArrayList<ApiResponse>();
        responses.add(
                member.post("/create_database", Map.of("database_name", "past-the-coordinator")));
        responses.add(
                member.post(
                        "/create_database",
                        Map.of("database_name", "promises", "drop_if_exists", true)));
        for (String drop : List.of("/drop_database", "/delete_database")) {
            for (String database : List.of("promises", "unknown")) {
                responses.add(member.post(drop, Map.of("database_name", database)));
            }
        }
        responses.add(
                member.post(
                        "/required_collection",
                        RequestBodies.merge(ROWS, Map.of("dim", 2, "drop_if_exists", true))));
        for (String collection : List.of("rows", "unknown")) {
            Map<String, Object> name =
                    Map.of("database_name", "promises", "collection_name", collection);
            for (String change : List.of("/drop_collection", "/compact", "/remove_index")) {
                responses.add(member.post(change, name));
            }
            if (!collection.equals("rows")) {
                responses.add(
                        member.post(
                                "/required_collection",
                                RequestBodies.merge(name, Map.of("dim", 2))));
            }
            responses.add(
                    member.post(
                            "/update_description",
                            RequestBodies.merge(name, Map.of("description", "x"))));
            responses.add(
                    member.post(
                            "/build_index",
                            RequestBodies.merge(name, Map.of("index_mode", "HNSW-L2"))));
            for (String tombstonePath : List.of("/delete", "/restore")) {
                responses.add(
                        member.post(
                                tombstonePath,
                                RequestBodies.merge(name, Map.of("ids", List.of(1)))));
            }
            for (String write : List.of("/add", "/upsert")) {
                responses.add(
                        member.post(
                                write,
                                RequestBodies.merge(
                                        name,
                                        Map.of(
                                                "ids",
                                                List.of(7),
                                                "vectors",
                                                List.of(List.of(1, 0))))));
            }
            responses.add(
                    member.postBinary(
                            "/bulk_add_binary?database_name=promises&collection_name="
                                    + collection
                                    + "&dim=2&n_vectors=1",
                            zeros(1)));
            for (String write :
                    List.of(
                            "/add_binary_ids",
                            "/upsert_binary",
                            "/add_records_binary",
                            "/upsert_records_binary")) {
                responses.add(
                        member.postBinary(
                                write
                                        + "?database_name=promises&collection_name="
                                        + collection
                                        + "&dim=2&n_vectors=1",
                                new BinaryBodyBuilder().vector(0, 0).id(7).bytes()));
            }
        }
        return responses;
    }

    /** Without writes, the coordinator's probes of real nodes must report zero lag. */
    @Test
    void reportsReplicationLagOfEveryMember() throws IOException {
        api.call(
                "/add",
                RequestBodies.merge(
                        ROWS,
                        Map.of(
                                "ids",
                                List.of(1, 2, 3),
                                "vectors",
                                List.of(List.of(1, 0), List.of(2, 0), List.of(3, 0)))));
        await().atMost(60, SECONDS)
                .untilAsserted(() -> {
                    for (JsonNode group :
                            api.get("/cluster_info").orFail("info").params().get("shard_groups")) {
                        JsonNode primary = group.at("/nodes/0");
                        JsonNode replica = group.at("/nodes/1");
                        assertThat(
                                        List.of(
                                                primary.at("/role").asString(),
                                                replica.at("/role").asString()))
                                .containsExactly("primary", "replica");
                        assertThat(replica.at("/last_lsn").longValue())
                                .isPositive()
                                .isEqualTo(primary.at("/last_lsn").longValue());
                        assertThat(replica.at("/lag").longValue(-1)).isZero();
                        assertThat(replica.at("/lag_seconds").doubleValue(-1)).isZero();
                    }
                });
        String metrics = api.get("/metrics").text();
        assertThat(
                        metrics.lines()
                                .filter(line -> line.startsWith("lynse_replication_lag_entries{"))
                                .toList())
                .hasSize(4)
                .allMatch(line -> line.endsWith(" 0.0"));
        assertThat(
                        metrics.lines()
                                .filter(line -> line.startsWith("lynse_replication_lag_seconds{"))
                                .toList())
                .hasSize(4)
                .allMatch(line -> line.endsWith(" 0.0"));
    }

    private JsonNode search(int k) throws IOException {
        return api.call(
                        "/search",
                        RequestBodies.merge(ROWS, Map.of("vector", List.of(1, 0), "k", k)))
                .get("items");
    }

    private static byte[] zeros(int rows) {
        var body = new BinaryBodyBuilder();
        for (int row = 0; row < rows; row++) body.vector(0, 0);
        return body.bytes();
    }

    private static <T> List<T> inParallel(List<Callable<T>> calls) throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var results = new ArrayList<T>();
            for (Future<T> future : threads.invokeAll(calls)) results.add(future.get());
            return results;
        }
    }
}
