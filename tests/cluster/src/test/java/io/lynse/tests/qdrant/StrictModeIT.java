package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.qdrant.client.grpc.Points.ScrollPoints;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

@ExtendWith(SharedServers.class)
class StrictModeIT {
    private static final String BY_CITY =
            "{'filter': {'must': [{'key': 'city', 'match': {'value': 'Oslo'}}]}}";

    private final EqualNode node;
    private final Api rest;

    StrictModeIT(SharedLayouts layouts) throws IOException {
        node = layouts.equalNode();
        rest = Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
    }

    @Test
    void theDefaultsOfQdrantCloudRequireIndexesAlsoThroughAnAlias() throws IOException {
        create(
                "strict-cloud",
                "'unindexed_filtering_retrieve': false, 'unindexed_filtering_update': false,"
                        + " 'max_payload_index_count': 1");
        upsert("strict-cloud", 0, 3, "Oslo").orFail("upsert");
        send(
                        "POST",
                        "aliases",
                        "{'actions': [{'create_alias': {'collection_name': 'strict-cloud',"
                                + " 'alias_name': 'strict-alias'}}]}")
                .orFail("alias");

        assertRejected(send("POST", "strict-alias/points/scroll", BY_CITY), 400, "Index required");
        assertRejected(
                send(
                        "POST",
                        "strict-alias/points/batch",
                        "{'operations': [{'delete': {'points': [0]}}, {'delete': "
                                + BY_CITY
                                + "}]}"),
                400,
                "Index required");
        assertThat(count("strict-alias", "{}")).isEqualTo(3);

        index("strict-alias", "city").orFail("index");
        assertThat(count("strict-alias", BY_CITY)).isEqualTo(3);
        assertRejected(index("strict-cloud", "other"), 400, "payload indices");
    }

    @Test
    void aChangeKeepsTheOtherLimitsAndAppliesOverGrpc() throws IOException {
        create("strict-grpc", "'max_query_limit': 5");
        change("strict-grpc", "'max_timeout': 9");
        byte[] scroll =
                ScrollPoints.newBuilder()
                        .setCollectionName("strict-grpc")
                        .setLimit(6)
                        .build()
                        .toByteArray();

        try (var grpc = QdrantChannel.at(node.qdrantGrpcPort())) {
            assertThat(grpc.status("qdrant.Points/Scroll", "", scroll))
                    .isEqualTo(Status.Code.INVALID_ARGUMENT);
            change("strict-grpc", "'enabled': false");
            assertThat(grpc.status("qdrant.Points/Scroll", "", scroll)).isEqualTo(Status.Code.OK);
        }
    }

    @Test
    void aFullCollectionAcceptsDeletesAndThenWritesAgain() throws IOException {
        create("strict-size", "'max_points_count': 10");
        upsert("strict-size", 0, 10, "Oslo").orFail("fill");
        assertRejected(upsert("strict-size", 10, 11, "Oslo"), 400, "Max points count");

        change("strict-size", "'max_points_count': 100, 'max_collection_vector_size_bytes': 81");
        upsert("strict-size", 10, 11, "x".repeat(5_000)).orFail("below the limit");
        assertRejected(upsert("strict-size", 11, 12, "Oslo"), 400, "Max vector storage size");

        change(
                "strict-size",
                "'max_collection_vector_size_bytes': 1000, 'max_collection_payload_size_bytes':"
                        + " 5000");
        assertRejected(
                send("POST", "strict-size/points/payload", "{'points': [1], 'payload': {'a': 1}}"),
                400,
                "Max payload storage size");
        send("POST", "strict-size/points/delete", "{'points': [10]}").orFail("delete");
        upsert("strict-size", 11, 12, "Oslo").orFail("after the delete");
        assertThat(count("strict-size", "{}")).isEqualTo(11);
    }

    @Test
    void theVectorSizeIncludesMultivectors() throws IOException {
        send(
                        "PUT",
                        "strict-multi",
                        "{'vectors': {'size': 2, 'distance': 'Dot', 'multivector_config':"
                                + " {'comparator': 'max_sim'}}}")
                .orFail("create");
        change("strict-multi", "'enabled': true, 'max_collection_vector_size_bytes': 1000");
        String points = "{'points': [{'id': 1, 'vector': [" + "[1, 2], ".repeat(200) + "[3, 4]]}]}";

        send("PUT", "strict-multi/points", points).orFail("fill");
        assertRejected(send("PUT", "strict-multi/points", points), 400, "Max vector storage size");
    }

    @Test
    void aRateLimitSaysWhetherARetryCanSucceed() throws IOException {
        create("strict-rate", "'max_timeout': 9");
        upsert("strict-rate", 0, 3, "Oslo").orFail("upsert");
        index("strict-rate", "city").orFail("index");
        change("strict-rate", "'read_rate_limit': 1, 'write_rate_limit': 2");

        ApiResponse tooLarge = send("POST", "strict-rate/points/delete", BY_CITY);
        assertRejected(tooLarge, 429, "Write rate limit");
        assertThat(tooLarge.headers().firstValue("Retry-After")).isEmpty();
        assertThat(count("strict-rate", "{}")).isEqualTo(3);

        // A very slow machine can earn a token between two requests.
        ApiResponse limited = send("POST", "strict-rate/points/count", "{}");
        for (int i = 0; i < 5 && limited.status() == 200; i++)
            limited = send("POST", "strict-rate/points/count", "{}");
        assertRejected(limited, 429, "Read rate limit");
        assertThat(limited.headers().firstValueAsLong("Retry-After").orElseThrow())
                .isBetween(1L, 60L);
    }

    private void create(String name, String limits) throws IOException {
        send(
                        "PUT",
                        name,
                        "{'vectors': {'size': 2, 'distance': 'Dot'}, 'shard_number': 2,"
                                + " 'strict_mode_config': {'enabled': true, "
                                + limits
                                + "}}")
                .orFail("create");
    }

    private void change(String name, String limits) throws IOException {
        send("PATCH", name, "{'strict_mode_config': {" + limits + "}}").orFail("change");
    }

    private ApiResponse index(String name, String field) throws IOException {
        return send(
                "PUT",
                name + "/index",
                "{'field_name': '" + field + "', 'field_schema': 'keyword'}");
    }

    private ApiResponse upsert(String name, int from, int to, String city) throws IOException {
        List<String> points =
                IntStream.range(from, to)
                        .mapToObj(id ->
                                "{'id': %d, 'vector': [1, 0], 'payload': {'city': '%s'}}"
                                        .formatted(id, city))
                        .toList();
        return send("PUT", name + "/points", "{'points': " + points + "}");
    }

    private long count(String name, String body) throws IOException {
        return send("POST", name + "/points/count", body)
                .orFail("count")
                .json()
                .at("/result/count")
                .asLong();
    }

    private ApiResponse send(String method, String path, String body) throws IOException {
        return rest.send(
                method,
                "/collections/" + path,
                Map.of("Content-Type", "application/json"),
                body.replace('\'', '"').getBytes(UTF_8));
    }

    private static void assertRejected(ApiResponse response, int status, String reason) {
        assertThat(response.toString()).startsWith(status + " ").contains(reason);
    }
}
