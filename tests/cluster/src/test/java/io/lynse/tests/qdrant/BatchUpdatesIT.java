package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sends many updates by id in one request. The JSON in this class has single quotes. */
@ExtendWith(SharedServers.class)
class BatchUpdatesIT {
    private static final String VECTORS =
            "{'vectors':{'a':{'size':2,'distance':'Dot'},'b':{'size':2,'distance':'Cosine'}},"
                    + "'sparse_vectors':{'s':{}}}";
    private static final int IDS = 12;

    private EqualNode node;
    private Api qdrant;

    @BeforeEach
    void connect(SharedLayouts layouts) throws IOException {
        node = layouts.equalNode();
        qdrant = Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
    }

    @Test
    void aBatchHasTheResultOfItsOperationsInOrder() throws IOException {
        long seed = Long.getLong("lynse.seed", 1);
        var random = new Random(seed);
        for (String collection : List.of("batch_merged", "batch_single")) {
            call(qdrant, "PUT /collections/" + collection, VECTORS);
            // The comparison includes the deleted rows.
            call(
                    node.api(),
                    "POST /required_collection",
                    "{'database_name':'qdrant','collection_name':'%s','auto_compact':false}"
                            .formatted(collection));
        }
        for (int round = 0; round < 12; round++) {
            var operations = new ArrayList<String>();
            for (int i = 0; i < 20; i++) {
                String operation = operation(random);
                ApiResponse response = batch("batch_single", List.of(operation));
                assertThat(response.status()).as("%s: %s", operation, response).isIn(200, 404);
                if (response.status() == 200) operations.add(operation);
            }

            batch("batch_merged", operations).orFail("seed " + seed + ": " + operations);

            assertThat(contents("batch_merged"))
                    .as("seed %d: %s", seed, operations)
                    .isEqualTo(contents("batch_single"));
        }
    }

    /** Returns the live points, and the insertion order of all rows, including the deleted ones. */
    private List<JsonNode> contents(String collection) throws IOException {
        String name = "'database_name':'qdrant','collection_name':'" + collection + "'";
        return List.of(
                call(
                                qdrant,
                                "POST /collections/" + collection + "/points/scroll",
                                "{'limit':100,'with_vector':true}")
                        .get("result"),
                call(node.api(), "POST /list_deleted_ids", "{" + name + "}").at("/params/ids"),
                call(node.api(), "POST /head", "{" + name + ",'n':100}").at("/params/head"));
    }

    private static String operation(Random random) {
        var ids = new TreeSet<Integer>();
        for (int i = random.nextInt(2); i >= 0; i--) ids.add(random.nextInt(IDS));
        String target =
                random.nextInt(10) == 0
                        ? "'filter':{'must':[{'key':'x','range':{'lt':5}}]}"
                        : "'points':" + ids;
        String points =
                ids.stream()
                        .map(id ->
                                "{'id':%d,'vector':%s,'payload':%s}"
                                        .formatted(id, vectors(random), payload(random)))
                        .toList()
                        .toString();
        String updateFilter =
                random.nextInt(10) == 0
                        ? ",'update_filter':{'must':[{'is_empty':{'key':'y'}}]}"
                        : "";
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> "{'upsert':{'points':%s%s}}".formatted(points, updateFilter);
            case 3 ->
                    "{'upsert':{'points':%s,'update_mode':'%s'}}"
                            .formatted(points, pick(random, "insert_only", "update_only"));
            case 4 -> "{'delete':{'points':%s}}".formatted(ids);
            case 5 -> "{'set_payload':{%s,'payload':%s}}".formatted(target, payload(random));
            case 6 ->
                    "{'set_payload':{%s,'payload':%s,'key':'%s'}}"
                            .formatted(target, payload(random), pick(random, "x", "y.x", "y[]"));
            case 7 -> "{'overwrite_payload':{%s,'payload':%s}}".formatted(target, payload(random));
            case 8 ->
                    "{'delete_payload':{%s,'keys':['%s']}}"
                            .formatted(target, pick(random, "x", "y.x", "y[].x"));
            case 9 -> "{'clear_payload':{%s}}".formatted(target);
            case 10 ->
                    "{'update_vectors':{'points':[{'id':%d,'vector':%s}]%s}}"
                            .formatted(ids.first(), vectors(random), updateFilter);
            default ->
                    "{'delete_vectors':{%s,'vector':['%s']}}"
                            .formatted(target, pick(random, "a", "b", "s"));
        };
    }

    private static String vectors(Random random) {
        String a = "'a':[%s,1]".formatted(random.nextFloat());
        String b = "'b':[1,%s]".formatted(random.nextFloat());
        String s = "'s':{'indices':[%d],'values':[0.5]}".formatted(random.nextInt(9));
        return "{" + pick(random, a, b, s, a + "," + b, a + "," + b + "," + s) + "}";
    }

    private static String payload(Random random) {
        int n = random.nextInt(10);
        String value = pick(random, "" + n, n + ".0", "null", "{'x':" + n + "}", "[{'x':1},'é']");
        return "{'" + pick(random, "x", "y", "z") + "':" + value + "}";
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Test
    void aThousandOperationsAreOneWritePerShardGroup() throws IOException {
        call(qdrant, "PUT /collections/batch_count", VECTORS);
        var operations = new ArrayList<String>();
        for (int id = 0; id < 250; id++) {
            operations.add("{'upsert':{'points':[{'id':%d,'vector':{'a':[1,2]}}]}}".formatted(id));
            operations.add("{'set_payload':{'points':[%1$d],'payload':{'n':%1$d}}}".formatted(id));
            operations.add("{'delete_vectors':{'points':[%d],'vector':['a']}}".formatted(id));
            operations.add("{'delete':{'points':[%d]}}".formatted(id / 2));
        }
        long before = node.server().metric("lynse_member_last_lsn");

        batch("batch_count", operations).orFail("batch");

        // The margin is for background entries, such as checksums.
        assertThat(node.server().metric("lynse_member_last_lsn") - before)
                .isLessThan(EqualNode.GROUPS + 10);
        assertThat(
                        call(qdrant, "POST /collections/batch_count/points/count", "{}")
                                .at("/result/count")
                                .asInt())
                .isEqualTo(125);
        assertThat(
                        call(qdrant, "GET /collections/batch_count/points/249", "")
                                .at("/result/payload/n")
                                .asInt())
                .isEqualTo(249);
    }

    @Test
    void aBatchWithAnInvalidOperationWritesNothing() throws IOException {
        call(qdrant, "PUT /collections/batch_invalid", VECTORS);
        String upsert = "{'upsert':{'points':[{'id':1,'vector':{'a':[1,2]}}]}}";

        assertThat(
                        batch("batch_invalid", List.of(upsert, "{'clear_payload':{'points':[2]}}"))
                                .status())
                .isEqualTo(404);
        assertThat(batch("batch_invalid", List.of(upsert, upsert.replace("1,2", "1"))).status())
                .isEqualTo(400);

        assertThat(
                        call(qdrant, "POST /collections/batch_invalid/points/count", "{}")
                                .at("/result/count")
                                .asInt())
                .isZero();
    }

    @ParameterizedTest
    @EnumSource
    void theNativeApiGivesEachRowItsOwnChanges(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        String name = "{'database_name':'batch_updates','collection_name':'c'";
        String ids = name + ",'ids':" + list(Integer::toString);
        call(api, "POST /create_database", "{'database_name':'batch_updates'}");
        call(api, "POST /required_collection", name + "}");
        call(
                api,
                "POST /replace",
                ids
                        + ",'vectors':"
                        + list(_ -> "[1]")
                        + ",'fields':"
                        + list("{'n':%d,'old':1}"::formatted)
                        + "}");
        String changes = ",'changes':" + list(id -> "{'unset':['old'],'set':{'m':" + 2 * id + "}}");

        JsonNode result = call(api, "POST /update", ids + changes + ",'where':'n > 0'}");

        assertThat(result.at("/params/changed").asInt()).isEqualTo(IDS - 1);
        for (String invalid :
                List.of(
                        ids + ",'changes':[{}]}",
                        ids + changes + ",'set':{}}",
                        name + ",'ids':[1],'changes':[{'sett':{}}]}",
                        name + ",'ids':[1],'changes':[{'set_path':'a'}]}",
                        name + ",'ids':[1,1],'changes':[{},{}]}")) {
            assertThat(send(api, "POST /update", invalid).status()).as(invalid).isEqualTo(400);
        }
        JsonNode rows = call(api, "POST /head", name + ",'n':100}").at("/params/head/2");
        assertThat(rows)
                .isEqualTo(
                        Api.JSON.readTree(
                                list(id ->
                                                id == 0
                                                        ? "{'n':0,'old':1}"
                                                        : "{'n':%d,'m':%d}".formatted(id, 2 * id))
                                        .replace('\'', '"')));
    }

    private static String list(IntFunction<String> element) {
        return IntStream.range(0, IDS).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
    }

    private ApiResponse batch(String collection, List<String> operations) throws IOException {
        return send(
                qdrant,
                "POST /collections/" + collection + "/points/batch",
                "{'operations':" + operations + "}");
    }

    private static JsonNode call(Api api, String route, String body) throws IOException {
        return send(api, route, body).orFail(route).json();
    }

    private static ApiResponse send(Api api, String route, String body) throws IOException {
        String[] parts = route.split(" ", 2);
        return api.send(
                parts[0],
                parts[1],
                Map.of("Content-Type", "application/json"),
                body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
