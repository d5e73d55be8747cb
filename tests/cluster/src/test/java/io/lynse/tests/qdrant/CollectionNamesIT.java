package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.qdrant.client.grpc.Points.CountPoints;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.web.util.UriUtils;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Uses collection and alias names with spaces and any letters through both APIs. */
@ExtendWith(SharedServers.class)
class CollectionNamesIT {
    private static final String DATABASE = "any_letters";

    /** Has 1,017 bytes, and a surrogate pair where a restore shortens it for its marker. */
    private static final String LONGEST = "x" + "😀".repeat(254);

    private static final List<String> NAMES =
            List.of("Company Docs", "知识库", "user@example.com", "a+b;c=50%25 #[1]..", LONGEST);

    @Test
    void qdrantsRoutesServeEveryName(SharedLayouts layouts) throws IOException {
        EqualNode node = layouts.equalNode();
        Api rest = Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
        try (var grpc = QdrantChannel.at(node.qdrantGrpcPort())) {
            for (String name : NAMES) {
                String path = path(name);
                send(rest, "PUT", path, "{'vectors': {'size': 1, 'distance': 'Dot'}}").orFail(name);
                send(rest, "PUT", path + "/points", "{'points': [{'id': 1, 'vector': [2]}]}")
                        .orFail(name);

                assertThat(rest.get(path).json().at("/result/points_count").asInt()).isEqualTo(1);
                assertThat(rest.get("/collections").json().findValuesAsString("name"))
                        .contains(name);
                assertThat(rest.get("/metrics").text())
                        .contains("collection_points{id=\"" + name + "\"} 1\n");
                byte[] count =
                        CountPoints.newBuilder().setCollectionName(name).build().toByteArray();
                assertThat(grpc.status("qdrant.Points/Count", "", count)).isEqualTo(Code.OK);

                send(rest, "DELETE", path, "").orFail(name);
                assertThat(rest.get(path).status()).isEqualTo(404);
            }
        }
    }

    @Test
    void qdrantsRoutesRefuseInvalidNames(SharedLayouts layouts) throws IOException {
        Api rest = Api.at(layouts.equalNode().qdrantRestPort()).withTimeout(Server.TIMEOUT);
        for (String name : List.of("a:b", "a*", "a\nb", "padded ", LONGEST + "x")) {
            ApiResponse refused = send(rest, "PUT", path(name), "{}");
            assertThat(refused.status()).as(name).isEqualTo(422);
            assertThat(refused.text()).contains("collection_name");
        }
        String padded = "{'actions': [{'delete_alias': {'alias_name': ' a'}}]}";
        assertThat(send(rest, "POST", "/collections/aliases", padded).status()).isEqualTo(422);
        assertThat(send(rest, "PUT", "/collections/a;%FF", "{}").status()).isEqualTo(400);
    }

    @ParameterizedTest
    @EnumSource
    void theNativeApiStoresAliasesAndRestoresSuchNames(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        String name = "知识库 Docs";
        String alias = "Live 文档";
        api.call("/create_database", Map.of("database_name", DATABASE));
        api.call("/required_collection", request(name, Map.of("dim", 1)));
        api.call(
                "/change_aliases",
                Map.of(
                        "database_name",
                        DATABASE,
                        "actions",
                        List.of(
                                Map.of(
                                        "action",
                                        "create",
                                        "alias_name",
                                        alias,
                                        "collection_name",
                                        name))));
        api.call("/add", request(alias, Map.of("ids", List.of(7), "vectors", List.of(List.of(2)))));

        Map<String, Object> snapshot = Map.of("snapshot_path", DATABASE + "-" + layout);
        api.call("/snapshot_collection", request(name, snapshot));
        api.call("/restore_collection", request(LONGEST, snapshot));

        assertThat(
                        api.call("/search", request(LONGEST, Map.of("vector", List.of(1), "k", 5)))
                                .findValue("ids"))
                .hasToString("[7]");
        assertThat(api.get("/api/v1/collections").json().findValuesAsString("name"))
                .contains(name, LONGEST);
        api.call("/drop_database", Map.of("database_name", DATABASE));
    }

    private static Map<String, Object> request(String collection, Map<String, Object> fields) {
        var body = new HashMap<>(fields);
        body.put("database_name", DATABASE);
        body.put("collection_name", collection);
        return body;
    }

    /** Like most clients, leaves the characters unencoded that a path segment allows. */
    private static String path(String name) {
        return "/collections/" + UriUtils.encodePathSegment(name, StandardCharsets.UTF_8);
    }

    static ApiResponse send(Api api, String method, String path, String singleQuoted)
            throws IOException {
        return api.send(
                method,
                path,
                Map.of("Content-Type", "application/json"),
                singleQuoted.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
