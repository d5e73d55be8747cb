package io.lynse.tests.processes.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.processes.api.RandomWorkload.Request;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Applies one random workload to a single node and to three shard groups, and compares every kind
 * of read. To try another workload, set the system property {@code lynse.workload.seed}.
 */
class SameResultsE2E {
    private static final long SEED = Long.getLong("lynse.workload.seed", 1);
    private static final double SCORE_TOLERANCE = 1e-5;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int PAGE_ROWS = 97;

    private final RandomWorkload workload = new RandomWorkload(SEED);

    @Test
    void threeGroupsReturnTheResultsOfOneNode() throws IOException {
        Path directory = Repository.freshDirectory("same-results-node");
        String[] snapshotRoot = {
            "--snapshot-root", directory.resolve("snapshots").toAbsolutePath().toString()
        };
        try (Node node = Node.shard("n", FreePorts.find(1).getFirst(), directory, snapshotRoot);
                Cluster cluster =
                        Cluster.builder("same-results")
                                .group("a1", "a2")
                                .group("b")
                                .group("c")
                                .metadataOwners("b")
                                .coordinatorFlags(snapshotRoot)
                                .build()) {
            node.start();
            cluster.start().awaitServing();
            node.awaitReady();
            var single = new Target(node.api(), "rows");
            var sharded = new Target(cluster.api(), "rows");
            var writer = new MirroredWriter(single, sharded);

            for (Target target : List.of(single, sharded)) {
                target.call(new Request("/create_database", Map.of()));
            }
            workload.create(writer);
            for (int round = 1; round <= 6; round++) {
                workload.writeRound(writer);
                if (round % 3 == 0) assertSameReads("round " + round, single, sharded);
            }
            workload.compact(writer);
            writer.write(new Request("/build_index", Map.of("index_mode", "FLAT-L2")));
            workload.writeRound(writer);
            assertSameReads("after compaction", single, sharded);

            assertSameReads("restored on the node", single, sharded.copyTo(node, "from_cluster"));
            assertSameReads(
                    "restored on the cluster",
                    single,
                    single.copyTo(cluster.coordinator(), "from_node"));

            killPrimaryOfFirstGroup(cluster);
            assertSameReads("after the failover", single, sharded);
            workload.writeRound(writer);
            assertSameReads("after writes to the promoted replica", single, sharded);

            assertCoverage(single, sharded, cluster.node("c"));
        }
    }

    private static void killPrimaryOfFirstGroup(Cluster cluster) throws IOException {
        await("the replica is in sync")
                .atMost(TIMEOUT)
                .until(
                        () -> firstGroup(cluster).at("/replicas/0/state").asString(),
                        "active"::equals);
        String primary = firstGroup(cluster).required("primary").asString();
        cluster.members(0).stream()
                .filter(member -> member.uri().equals(primary))
                .forEach(Node::kill);
        await("the replica is promoted")
                .atMost(TIMEOUT)
                .until(() -> !firstGroup(cluster).required("primary").asString().equals(primary));
        cluster.awaitWritable();
    }

    private static JsonNode firstGroup(Cluster cluster) throws IOException {
        return cluster.api().clusterInfo().requiredAt("/shard_groups/0");
    }

    /** Checks {@code allow_partial} before and after the only member of {@code sg2} is killed. */
    private void assertCoverage(Target single, Target sharded, Node member) throws IOException {
        List<Request> searches = workload.searches();
        for (Request search : searches) {
            ApiResponse response = sharded.post(search.with("allow_partial", true));
            assertThat(response.orFail(search.path()).params().required("coverage"))
                    .isEqualTo(
                            Api.JSON.readTree(
                                    """
                                    {"partial": false, "groups": 3, "responded": 3, "missing": []}
                                    """));
            assertThat(response.headers().firstValue("X-Lynse-Partial")).isEmpty();
        }
        JsonNode lostIds =
                new Target(member.api(), "rows")
                        .call(new Request("/query", Map.of("return_ids_only", true)))
                        .required("result");
        assertThat(lostIds).isNotEmpty();
        member.kill();
        // The node then has the same live rows as the two remaining groups.
        single.call(new Request("/delete", Map.of("ids", lostIds)));

        for (Request search : searches) {
            ApiResponse response = sharded.post(search.with("allow_partial", true));
            JsonNode partial = response.orFail(search.path()).params();
            JsonNode coverage = partial.required("coverage");
            assertThat(coverage.required("partial").asBoolean()).isTrue();
            assertThat(coverage.required("groups").asInt()).isEqualTo(3);
            assertThat(coverage.required("responded").asInt()).isEqualTo(2);
            assertThat(coverage.required("missing").findValuesAsString("group"))
                    .containsExactly("sg2");
            assertThat(coverage.requiredAt("/missing/0/reason").asString()).isNotBlank();
            assertThat(response.headers().firstValue("X-Lynse-Partial")).hasValue("sg2");
            assertSameHits("partial " + search, single.call(search), partial);
        }
        assertThat(sharded.post(searches.getFirst()).status()).isEqualTo(503);
    }

    private void assertSameReads(String stage, Target expected, Target actual) throws IOException {
        String context = "seed %d, %s: ".formatted(SEED, stage);
        var searches = new ArrayList<>(workload.searches());
        workload.searches().forEach(search -> searches.add(search.with("offset", 7)));
        var reads = new ArrayList<Request>();
        for (String path :
                List.of(
                        "/count",
                        "/list_deleted_ids",
                        "/list_vector_fields",
                        "/collection_shape")) {
            reads.add(new Request(path, Map.of()));
        }
        reads.add(new Request("/count", Map.of("include_deleted", true)));
        reads.add(new Request("/tail", Map.of("n", 20)));
        var pagedReads = new ArrayList<>(List.of(new Request("/query_vectors", Map.of())));
        for (String where : workload.filters()) {
            workload.searches().forEach(search -> searches.add(search.with("where", where)));
            reads.add(new Request("/count", Map.of("where", where)));
            pagedReads.add(new Request("/query", Map.of("where", where, "include_deleted", false)));
        }

        for (Request search : searches) {
            assertSameHits(context + search, expected.call(search), actual.call(search));
        }
        for (Request read : reads) {
            assertThat(actual.call(read)).as("%s%s", context, read).isEqualTo(expected.call(read));
        }
        for (Request read : pagedReads) {
            assertThat(actual.pages(read))
                    .as("%s%s", context, read)
                    .isEqualTo(expected.pages(read));
        }
        for (String key : RandomWorkload.BLOB_KEYS) {
            assertThat(actual.readBlob(key))
                    .as("%sblob %s", context, key)
                    .isEqualTo(expected.readBlob(key));
        }
    }

    private static void assertSameHits(String context, JsonNode expected, JsonNode actual) {
        List<JsonNode> expectedLists = expected.findParents("scores");
        List<JsonNode> actualLists = actual.findParents("scores");
        assertThat(actualLists).as("%s", context).isNotEmpty().hasSameSizeAs(expectedLists);
        for (int i = 0; i < expectedLists.size(); i++) {
            JsonNode wanted = expectedLists.get(i);
            JsonNode hits = actualLists.get(i);
            assertThat(hits.required("ids")).as("%s", context).isNotEmpty();
            for (String key : List.of("ids", "fields")) {
                assertThat(hits.required(key)).as("%s", context).isEqualTo(wanted.required(key));
            }
            assertThat(scores(hits))
                    .as("%s", context)
                    .containsExactly(scores(wanted), within(SCORE_TOLERANCE));
        }
    }

    private static double[] scores(JsonNode hits) {
        return hits.required("scores").valueStream().mapToDouble(JsonNode::asDouble).toArray();
    }

    /** Sends each write to both targets, and requires the same response. */
    private record MirroredWriter(Target single, Target sharded) implements RandomWorkload.Writer {
        @Override
        public JsonNode write(Request request) throws IOException {
            JsonNode expected = single.call(request);
            JsonNode actual = sharded.call(request);
            for (String key : List.of("ids", "deleted", "vectors_removed", "field")) {
                assertThat(actual.path(key))
                        .as("seed %d: %s of %s", SEED, key, request.path())
                        .isEqualTo(expected.path(key));
            }
            return expected;
        }

        @Override
        public void writeBlob(String key, byte[] value) throws IOException {
            for (Target target : List.of(single, sharded)) {
                target.api().postBinary("/write_blob" + target.blobQuery(key), value).orFail(key);
                assertThat(target.readBlob(key)).isEqualTo(value);
            }
        }
    }

    /** A collection on a server. */
    private record Target(Api api, String collection) {
        ApiResponse post(Request request) throws IOException {
            Map<String, ?> names = Map.of("database_name", "db", "collection_name", collection);
            return api.post(request.path(), RequestBodies.merge(names, request.body()));
        }

        /** Returns the response's parameters, without the collection's name. */
        JsonNode call(Request request) throws IOException {
            return post(request)
                    .orFail(request.path())
                    .params()
                    .asObject()
                    .without("collection_name");
        }

        List<JsonNode> pages(Request read) throws IOException {
            Request first = read.with("limit", PAGE_ROWS);
            JsonNode page = call(first);
            var pages = new ArrayList<>(List.of(page.required("result")));
            while (!page.required("next_cursor").isNull()) {
                page = call(first.with("cursor", page.required("next_cursor").asString()));
                pages.add(page.required("result"));
            }
            assertThat(pages).as("pages of %s", read).hasSizeGreaterThan(1);
            return pages;
        }

        /** Returns no bytes if the blob is absent. */
        byte[] readBlob(String key) throws IOException {
            ApiResponse response = api.get("/read_blob" + blobQuery(key));
            assertThat(response.status()).as("%s", response).isIn(200, 204);
            return response.body();
        }

        String blobQuery(String key) {
            return "?database_name=db&collection_name=%s&key=%s"
                    .formatted(collection, URLEncoder.encode(key, StandardCharsets.UTF_8));
        }

        /** Takes a snapshot, and restores it on another server under the given name. */
        Target copyTo(Node server, String name) throws IOException {
            call(new Request("/snapshot_collection", Map.of("snapshot_path", name)));
            var copy = new Target(server.api(), name);
            copy.call(new Request("/restore_collection", Map.of("snapshot_path", name)));
            return copy;
        }
    }
}
