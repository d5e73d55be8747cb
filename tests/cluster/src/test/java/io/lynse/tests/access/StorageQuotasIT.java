package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Uses the storage quotas through a node that forwards to the leader. Each test has its own key.
 * The JSON has single quotes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StorageQuotasIT {
    private static final String NODE = "node-key-0123456789";
    private static final Map<String, String> LIMITS =
            Map.of(
                    "points", "databases=qdrant collections=points-* stored_bytes=1mb",
                    "copies", "databases=qdrant collections=copies-* stored_bytes=1mb",
                    "counted", "databases=qdrant collections=counted-* max_collections=2",
                    "shop", "databases=shop stored_bytes=1mb max_collections=2",
                    "texts", "databases=texts* stored_bytes=1mb",
                    "schemas", "databases=qdrant collections=schemas-* stored_bytes=64kb",
                    "logs", "streams=logs-* stored_bytes=1mb",
                    "streams", "streams=streams-* max_streams=2",
                    "proxy", "gateway streams=proxy-* max_streams=1");

    private final Random random = new Random(1);
    private EqualNode leader;
    private EqualNode follower;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        var lines = new StringBuilder();
        LIMITS.forEach((name, limits) ->
                lines.append("%s admin %s %s\n".formatted(name, key(name), limits)));
        String yaml = EqualNode.keys(NODE, Files.writeString(directory.resolve("keys"), lines));
        leader = EqualNode.seed(directory, "a", yaml);
        leader.api()
                .withKey(NODE)
                .callWithRetry("/create_database", Map.of("database_name", "qdrant"));
        follower = leader.join(directory, "b", yaml);
        follower.api()
                .withKey(NODE)
                .callWithRetry("/create_database", Map.of("database_name", "shop"));
    }

    @AfterAll
    void stop() {
        follower.close();
        leader.close();
    }

    @Test
    void pointsStopAtTheQuotaAndResumeAfterADelete() throws IOException {
        Api rest = rest(follower, "points");
        create(rest, "points-a").orFail("create");
        for (int id = 0; id < 3; id++) upsert(rest, "points-a", id).orFail("upsert");

        assertRefused(upsert(rest, "points-a", 3), 403, "stored_bytes=1048576");
        awaitUseOnLeader("points", "points-a", 800_000);
        assertRefused(upsert(rest(leader, "points"), "points-a", 3), 403, "stored_bytes");
        String points = "POST /collections/points-a/points";
        assertRefused(
                send(
                        rest,
                        points + "/payload",
                        "{'points':[0,1,2],'payload':{'more':'%s'}}".formatted(text(100_000))),
                403,
                "stored_bytes");
        JsonNode usage = usage("points");
        assertThat(usage.at("/used/stored_bytes").asLong()).isBetween(800_000L, 1_048_576L);
        assertThat(usage.at("/quotas/stored_bytes").asLong()).isEqualTo(1_048_576);
        assertThat(usage.required("used_is_estimate").asBoolean()).isFalse();
        assertThat(
                        follower.api()
                                .withKey(NODE)
                                .metric(
                                        "lynse_key_refused_requests_total{key=\"points\",quota=\"stored_bytes\"}"))
                .isEqualTo(2);

        // A key without the quota can exceed it, and the tenant must then be able to free space.
        upsert(Api.at(follower.qdrantRestPort()).withKey(NODE), "points-a", 3).orFail("operator");
        String small = "{'points':[{'id':9,'vector':[1,2]}]}";
        await().untilAsserted(() ->
                assertRefused(
                        send(rest, "PUT /collections/points-a/points", small),
                        403,
                        "stored_bytes"));
        send(rest, points + "/scroll", "{'with_payload':false}").orFail("read");
        send(rest, points + "/payload/delete", "{'points':[0],'keys':['text']}").orFail("keys");
        send(rest, points + "/payload/clear", "{'points':[1]}").orFail("clear");
        send(rest, points + "/vectors/delete", "{'points':[1],'vector':['']}").orFail("vectors");
        send(rest, points + "/delete", "{'points':[2]}").orFail("by id");
        send(rest, points + "/delete", "{'filter':{'must':[{'has_id':[0,1,3]}]}}")
                .orFail("by filter");
        api("points")
                .call("/compact", Map.of("database_name", "qdrant", "collection_name", "points-a"));
        await().untilAsserted(
                        () -> assertThat(upsert(rest, "points-a", 4).status()).isEqualTo(200));
    }

    @Test
    void snapshotsCountOnEveryNodeEvenAfterTheirCollectionIsDropped() throws IOException {
        Api rest = rest(follower, "copies");
        create(rest, "copies-a").orFail("create");
        upsert(rest, "copies-a", 0).orFail("upsert");
        String snapshots = "/collections/copies-a/snapshots";
        String name =
                send(rest, "POST " + snapshots, "")
                        .orFail("snapshot")
                        .json()
                        .at("/result/name")
                        .asString();
        send(rest, "POST " + snapshots, "").orFail("second snapshot");

        assertRefused(send(rest, "POST " + snapshots, ""), 403, "stored_bytes");
        String recovery = "{'location':'file:///copies-a/%s'}".formatted(name);
        assertRefused(
                send(rest, "PUT /collections/copies-b/snapshots/recover", recovery),
                409,
                "stored_bytes");
        assertThat(rest.get(snapshots).json().required("result")).hasSize(2);

        send(rest, "DELETE /collections/copies-a", "").orFail("drop");
        create(rest, "copies-c").orFail("create");
        await().untilAsserted(() -> {
            // Only a write makes this node measure the leader's snapshots.
            upsert(rest, "copies-c", 0, 4).orFail("small upsert");
            assertThat(usage("copies").at("/used/stored_bytes").asLong())
                    .isBetween(600_000L, 700_000L);
        });
        assertRefused(upsert(rest, "copies-c", 0, 600_000), 403, "stored_bytes");
        send(rest, "DELETE " + snapshots + "/" + name, "").orFail("delete the snapshot");
        await().untilAsserted(() ->
                assertThat(upsert(rest, "copies-c", 0, 600_000).status()).isEqualTo(200));
    }

    @Test
    void concurrentCreationsDoNotExceedTheNumberOfCollections() throws Exception {
        var creations = new ArrayList<Callable<Integer>>();
        for (int i = 0; i < 6; i++) {
            Api rest = rest(i % 2 == 0 ? follower : leader, "counted");
            String name = "counted-" + i;
            creations.add(() -> create(rest, name).status());
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(threads.invokeAll(creations))
                    .map(Future::resultNow)
                    .containsExactlyInAnyOrder(200, 200, 403, 403, 403, 403);
        }

        Api rest = rest(follower, "counted");
        assertRefused(create(rest, "counted-x"), 403, "max_collections=2");
        // The collection counted-x, with vectors of size 2 and the cosine distance
        byte[] request = HexFormat.of().parseHex("0a09636f756e7465642d7852060a0408021001");
        try (var grpc = QdrantChannel.at(follower.qdrantGrpcPort())) {
            assertThatThrownBy(() ->
                            grpc.call(
                                    "qdrant.Collections/Create",
                                    key("counted"),
                                    request,
                                    CallOptions.DEFAULT))
                    .hasMessageContainingAll("RESOURCE_EXHAUSTED", "max_collections=2");
        }
        String existing =
                rest(leader, "counted")
                        .get("/collections")
                        .json()
                        .at("/result/collections/0/name")
                        .asString();
        send(rest, "DELETE /collections/" + existing, "").orFail("drop");
        create(rest, "counted-x").orFail("create after a drop");
    }

    @Test
    void nativeWritesImportsAndRestoresHaveTheSameQuotas() throws IOException {
        Api api = api("shop");
        for (String name : List.of("a", "b", "b"))
            call(api, "/required_collection", name, "'dim':1").orFail(name);
        assertRefused(call(api, "/required_collection", "c", "'dim':1"), 403, "max_collections");
        call(api, "/snapshot_collection", "b", "'snapshot_path':'empty'").orFail("snapshot");
        assertRefused(
                call(api, "/restore_collection", "c", "'snapshot_path':'empty'"),
                409,
                "max_collections");
        send(api, "POST /snapshot_database", "{'database_name':'shop','snapshot_path':'all'}")
                .orFail("snapshot");
        send(
                        api,
                        "POST /restore_database",
                        "{'database_name':'shop','snapshot_path':'all','overwrite':true}")
                .orFail("restore at the limit");

        String row = "'ids':[%d],'vectors':[[1]],'fields':[{'text':'%s'}]";
        call(api, "/add", "a", row.formatted(1, text(400_000))).orFail("add");
        call(api, "/export_collection", "a", "'export_path':'one'").orFail("export");
        assertRefused(
                call(api, "/export_collection", "a", "'export_path':'two'"), 403, "stored_bytes");
        assertRefused(
                call(api, "/import_collection", "b", "'export_path':'one','overwrite':true"),
                409,
                "stored_bytes");
        ApiResponse refused = call(api, "/add", "a", row.formatted(2, text(800_000)));
        assertRefused(refused, 403, "stored_bytes");
        assertThat(refused.json().required("code").asString()).isEqualTo("storage_quota_exceeded");
        assertRefused(
                api.postBinary(
                        "/write_blob?database_name=shop&collection_name=a&key=k",
                        new byte[800_000]),
                403,
                "stored_bytes");

        send(api, "POST /drop_collection", "{'database_name':'shop','collection_name':'a'}")
                .orFail("drop");
        await().untilAsserted(() ->
                assertThat(call(api, "/import_collection", "c", "'export_path':'one'").status())
                        .isEqualTo(200));
    }

    @Test
    void descriptionsAndPropertiesCountAndCanShrinkBeyondTheQuota() throws IOException {
        Api api = api("texts");
        String a = "{'database_name':'texts','collection_name':'a',%s}";
        String open = "POST /required_collection";
        String describe = "POST /update_collection_description";
        String description = "'description':'%s'";
        send(api, "POST /create_database", "{'database_name':'texts'}").orFail("database");
        String tooLarge = a.formatted(description.formatted(text(1_100_000)));
        assertRefused(send(api, open, tooLarge), 403, "stored_bytes");
        send(api, open, a.formatted(description.formatted(text(900_000)))).orFail("create");
        assertRefused(send(api, describe, tooLarge), 403, "stored_bytes");
        String properties = a.formatted("'properties':{'k':'%s'}".formatted(text(200_000)));
        assertRefused(send(api, open, properties), 403, "stored_bytes");

        send(
                        follower.api().withKey(NODE),
                        describe,
                        a.formatted(description.formatted(text(1_500_000))))
                .orFail("operator");
        var attempts = new AtomicInteger();
        String small = a.formatted("'properties':{'k':'%s'}");
        await().untilAsserted(() ->
                assertRefused(
                        send(api, open, small.formatted(text(4 * attempts.incrementAndGet()))),
                        403,
                        "stored_bytes"));
        assertRefused(
                send(api, "POST /create_database", "{'database_name':'texts2'}"),
                403,
                "stored_bytes");
        assertRefused(
                send(api, open, "{'database_name':'texts','collection_name':'b'}"),
                403,
                "stored_bytes");
        assertRefused(
                send(api, "POST /create_vector_field", a.formatted("'field_name':'f','dim':1")),
                403,
                "stored_bytes");

        send(api, open, tooLarge).orFail("open the existing collection");
        send(api, open, a.formatted("'auto_compact':true,'expire_field':'t'")).orFail("expiry");
        send(api, describe, tooLarge).orFail("shorten");
        send(api, open, a.formatted("'drop_if_exists':true")).orFail("replace");
        await().untilAsserted(
                        () -> assertThat(send(api, open, properties).status()).isEqualTo(200));
    }

    @Test
    void qdrantMetadataAndAliasesCount() throws IOException {
        Api rest = rest(follower, "schemas");
        String metadata = "'metadata':{'k':'%s'}".formatted(text(100_000));
        String definition = "{'vectors':{'size':2,'distance':'Dot'},%s}".formatted(metadata);
        assertRefused(send(rest, "PUT /collections/schemas-a", definition), 403, "stored_bytes");
        create(rest, "schemas-a").orFail("create");
        assertRefused(
                send(rest, "PATCH /collections/schemas-a", "{%s}".formatted(metadata)),
                403,
                "stored_bytes");

        String aliases = "POST /collections/aliases";
        send(rest, aliases, aliasActions(0)).orFail("first aliases");
        send(rest, aliases, aliasActions(100)).orFail("more aliases");
        assertRefused(send(rest, aliases, aliasActions(200)), 403, "stored_bytes");
        send(rest, aliases, aliasActions(0)).orFail("existing aliases");
        send(rest, "DELETE /collections/schemas-a", "").orFail("drop");
    }

    /** Creates 100 aliases with 25 kB of names. */
    private static String aliasActions(int first) {
        String action =
                "{'create_alias':{'collection_name':'schemas-a','alias_name':'schemas-%s'}}";
        return IntStream.range(first, first + 100)
                .mapToObj(i -> action.formatted("x".repeat(240) + i))
                .collect(Collectors.joining(",", "{'actions':[", "]}"));
    }

    @Test
    void shippersAreAskedToRetryUntilAStreamIsDropped() throws IOException {
        Api api = api("logs");
        String lines =
                Stream.generate(() -> text(10_000)).limit(60).collect(Collectors.joining("\n"));
        byte[] body = lines.getBytes(StandardCharsets.UTF_8);
        Map<String, String> index = Map.of("X-Index", "logs-a", "Content-Type", "text/plain");
        api.send("POST", "/api/v1/ingest/raw", index, body).orFail("ingest");

        ApiResponse refused = api.send("POST", "/api/v1/ingest/raw", index, body);
        assertRefused(refused, 429, "stored_bytes");
        assertThat(refused.headers().firstValue("Retry-After")).isPresent();

        send(api, "DELETE /api/v1/indexes/logs-a", "").orFail("drop");
        await().untilAsserted(() ->
                assertThat(api.send("POST", "/api/v1/ingest/raw", index, body).status())
                        .isEqualTo(200));
    }

    @Test
    void aRefusedStreamSparesTheOthersAndIsStoredByARetry() throws IOException {
        Api api = api("streams");
        ingest(api, "first", "streams-a", "streams-b").orFail("two streams");

        assertRefused(ingest(api, "second", "streams-c"), 400, "max_streams=2");
        assertThat(ingest(api, "third", "streams-a", "streams-c").orFail("in part").text())
                .contains("max_streams=2");
        assertThat(streams(api)).containsExactly("streams-a", "streams-b");
        assertThat(usage("streams").at("/used/max_streams").asInt()).isEqualTo(2);

        send(api, "DELETE /api/v1/indexes/streams-b", "").orFail("drop");
        await().untilAsserted(() ->
                assertThat(ingest(api, "third", "streams-a", "streams-c").text())
                        .doesNotContain("max_streams"));
        assertThat(streams(api)).containsExactly("streams-a", "streams-c");
    }

    private static List<String> streams(Api api) throws IOException {
        return api.get("/api/v1/indexes").json().findValuesAsString("name");
    }

    private static ApiResponse ingest(Api api, String idempotencyKey, String... streams)
            throws IOException {
        String events =
                Stream.of(streams)
                        .map("{\"index\":\"%s\",\"event\":\"x\"}"::formatted)
                        .collect(Collectors.joining(",", "[", "]"));
        return api.send(
                "POST",
                "/api/v1/ingest",
                Map.of("Idempotency-Key", idempotencyKey, "Content-Type", "application/json"),
                events.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aGatewaysTenantDoesNotSeeTheUseOfOtherTenants() throws IOException {
        Api gateway = follower.api().withKey(key("proxy"));
        String path = "/api/v1/ingest/raw";
        gateway.send("POST", path, Map.of("X-Scope-OrgID", "proxy-a"), new byte[] {'x'})
                .orFail(path);

        ApiResponse refused =
                gateway.send("POST", path, Map.of("X-Scope-OrgID", "proxy-b"), new byte[] {'x'});

        assertThat(refused.text()).contains("max_streams=1").doesNotContain("it uses");
    }

    private static void assertRefused(ApiResponse response, int status, String quota) {
        assertThat(response.toString())
                .startsWith(Integer.toString(status))
                .contains("quota " + quota);
    }

    /**
     * A recent measurement lacks the writes through the follower. A refusal starts the next one.
     */
    private void awaitUseOnLeader(String name, String collection, long bytesMin) {
        Api api = leader.api().withKey(key(name));
        await().until(() -> {
            assertRefused(
                    upsert(rest(leader, name), collection, 0, 1_100_000), 403, "stored_bytes");
            return api.get("/api/v1/cluster/usage?local=true")
                            .json()
                            .requiredAt("/data/usage/0/used/stored_bytes")
                            .asLong()
                    >= bytesMin;
        });
    }

    private JsonNode usage(String name) throws IOException {
        return api(name).get("/api/v1/cluster/usage?local=true").json().requiredAt("/data/usage/0");
    }

    private static ApiResponse create(Api rest, String collection) throws IOException {
        return send(
                rest, "PUT /collections/" + collection, "{'vectors':{'size':2,'distance':'Dot'}}");
    }

    private ApiResponse upsert(Api rest, String collection, int id) throws IOException {
        return upsert(rest, collection, id, 300_000);
    }

    private ApiResponse upsert(Api rest, String collection, int id, int bytes) throws IOException {
        return send(
                rest,
                "PUT /collections/" + collection + "/points",
                "{'points':[{'id':%s,'vector':[1,2],'payload':{'text':'%s'}}]}"
                        .formatted(id, text(bytes)));
    }

    private static ApiResponse call(Api api, String path, String collection, String members)
            throws IOException {
        return send(
                api,
                "POST " + path,
                "{'database_name':'shop','collection_name':'%s',%s}"
                        .formatted(collection, members));
    }

    private static ApiResponse send(Api api, String request, String json) throws IOException {
        String[] words = request.split(" ", 2);
        return api.send(
                words[0],
                words[1],
                Map.of("Content-Type", "application/json"),
                json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    /** Returns text that hardly compresses. */
    private String text(int length) {
        var bytes = new byte[length / 4 * 3];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private Api api(String name) {
        return follower.api().withKey(key(name));
    }

    private static Api rest(EqualNode node, String name) {
        return Api.at(node.qdrantRestPort()).withKey(key(name)).withTimeout(Server.TIMEOUT);
    }

    private static String key(String name) {
        return name + "-key-0123456789abcdef";
    }
}
