package io.lynse.tests.processes.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Map;

/**
 * Runs a node without {@code LYNSE_JAVA_OPTS}. Most other tests disable the C2 compiler, and with
 * it all SIMD code.
 */
@Tag("smoke")
class ShippedJvmOptionsE2E {

    private static final String COLLECTION = "\"database_name\":\"d\",\"collection_name\":\"c\"";

    @Test
    void theEngineAndLuceneUseSimdKernels() throws IOException {
        int port = FreePorts.find(1).getFirst();
        try (Node node =
                Node.shard("single", port, Repository.freshDirectory("shipped-jvm-options"))
                        .withEnvironment(Map.of("LYNSE_JAVA_OPTS", ""))) {
            Api api = node.start().awaitReady().api();
            post(api, "/create_database", "\"database_name\":\"d\"");
            post(api, "/required_collection", COLLECTION + ",\"dim\":2");
            post(api, "/add", COLLECTION + ",\"ids\":[1,2],\"vectors\":[[1,0],[0,1]]");
            // Lucene selects its implementation at its first use.
            post(api, "/checkpoint", COLLECTION);

            assertThat(post(api, "/search", COLLECTION + ",\"vector\":[0,1],\"k\":1"))
                    .contains("\"ids\":[2]");
            assertThat(node.output())
                    .contains("\"kernels\":\"simd\"", "Java vector incubator API enabled");
        }
    }

    private static String post(Api api, String path, String members) throws IOException {
        return api.postJson(path, "{" + members + "}").orFail(path).text();
    }
}
