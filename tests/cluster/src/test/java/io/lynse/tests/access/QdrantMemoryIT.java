package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks that small stored data cannot be multiplied beyond the memory for requests. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QdrantMemoryIT {

    private Server node;
    private Api rest;

    /** One point has 1,000 values at {@code n} and a text of 100 kB. Five have 20,000 keys. */
    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        List<Integer> ports = FreePorts.find(2);
        var properties = new HashMap<String, Object>();
        properties.put("lynse.qdrant.http-port", ports.get(1));
        properties.put("lynse.http.request-heap", "16MB");
        node = Server.node(directory, "127.0.0.1", ports.get(0), properties);
        rest = Api.at(ports.get(1));
        send("PUT", "", "{'vectors': {'size': 1, 'distance': 'Dot'}}").orFail("create");
        send("PUT", "/index", "{'field_name': 'n', 'field_schema': 'integer'}").orFail("index");
        String point =
                "{'points': [{'id': %d, 'vector': [1], 'payload': {'n': [%s], 'text': '%s'}}]}";
        send("PUT", "/points", point.formatted(0, numbers(1_000), "x".repeat(100_000)))
                .orFail("upsert");
        for (int id = 1; id <= 5; id++) {
            send(
                            "PUT",
                            "/points",
                            point.formatted(id, "", "")
                                    .replace("'text'", "'keys': [" + numbers(20_000) + "], 'text'"))
                    .orFail("upsert");
        }
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void aPointIsChargedForEachOfItsGroups() throws IOException {
        String query =
                "{'query': [1], 'group_by': 'n', 'group_size': 1, 'with_payload': true, 'limit':"
                        + " %d}";

        send("POST", "/points/query/groups", query.formatted(10)).orFail("few groups");
        assertThat(send("POST", "/points/query/groups", query.formatted(1_000)).status())
                .isEqualTo(413);
    }

    @Test
    void theKeysOfGroupedPointsAreCharged() throws IOException {
        String query = "{'query': [1], 'group_by': 'keys', 'limit': 5}";

        assertThat(send("POST", "/points/query/groups", query).status()).isEqualTo(413);
    }

    @Test
    void aPointIsChargedForEachOfItsOrderValues() throws IOException {
        String scroll = "{'order_by': 'n', 'limit': %d}";

        send("POST", "/points/scroll", scroll.formatted(10)).orFail("few values");
        assertThat(send("POST", "/points/scroll", scroll.formatted(1_000)).status()).isEqualTo(400);
    }

    private static String numbers(int count) {
        return IntStream.range(0, count)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(","));
    }

    private ApiResponse send(String method, String path, String singleQuoted) throws IOException {
        return rest.send(
                method,
                "/collections/c" + path,
                Map.of("Content-Type", "application/json"),
                singleQuoted.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
