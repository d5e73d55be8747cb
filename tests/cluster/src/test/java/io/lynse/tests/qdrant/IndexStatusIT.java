package io.lynse.tests.qdrant;

import static io.lynse.tests.qdrant.CollectionNamesIT.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Waits for an index as Qdrant's clients do. */
@ExtendWith(SharedServers.class)
class IndexStatusIT {
    private static final String PATH = "/collections/index_status";

    @Test
    void greenMeansThatOnlyASmallTailIsUnindexed(SharedLayouts layouts) throws IOException {
        Api rest = Api.at(layouts.equalNode().qdrantRestPort()).withTimeout(Server.TIMEOUT);
        send(
                        rest,
                        "PUT",
                        PATH,
                        "{'vectors': {'size': 2, 'distance': 'Euclid'}, 'shard_number': 1,"
                                + " 'hnsw_config': {'m': 4, 'ef_construct': 8}}")
                .orFail("create");
        upsert(rest, 0, 10);
        assertThat(indexedOnceGreen(rest)).isZero();
        upsert(rest, 10, 2_100);
        assertThat(indexedOnceGreen(rest)).isEqualTo(2_100);
        upsert(rest, 2_100, 2_110);
        assertThat(indexedOnceGreen(rest)).isEqualTo(2_100);
        send(rest, "DELETE", PATH, "").orFail("delete");
    }

    private static int indexedOnceGreen(Api rest) {
        JsonNode info =
                await().atMost(Server.TIMEOUT)
                        .until(
                                () -> rest.get(PATH).json().required("result"),
                                result -> result.required("status").asString().equals("green"));
        return info.required("indexed_vectors_count").asInt();
    }

    private static void upsert(Api rest, int from, int to) throws IOException {
        String points =
                IntStream.range(from, to)
                        .mapToObj(id ->
                                "{'id': " + id + ", 'vector': [" + id % 50 + ", " + id / 50 + "]}")
                        .collect(Collectors.joining(","));
        send(rest, "PUT", PATH + "/points", "{'points': [" + points + "]}").orFail("upsert");
    }
}
