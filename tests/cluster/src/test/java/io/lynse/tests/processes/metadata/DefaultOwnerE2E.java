package io.lynse.tests.processes.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** With two shard groups, the first primary is the only metadata owner by default. */
class DefaultOwnerE2E {

    @Test
    void writesNameTheMissingOwnerAndTheLoggedCommandEnablesFailover() throws IOException {
        try (Cluster cluster =
                Cluster.builder("default-owner").group("a", "b").group("c").build()) {
            cluster.start().awaitServing();
            Map<String, Object> rows = Map.of("database_name", "db", "collection_name", "rows");
            Map<String, Object> write =
                    RequestBodies.merge(
                            rows,
                            Map.of(
                                    "ids",
                                    List.of(1, 2, 3, 4, 5, 6, 7, 8),
                                    "vectors",
                                    Collections.nCopies(8, List.of(1.0))));
            cluster.api().callWithRetry("/create_database", Map.of("database_name", "db"));
            cluster.api().callWithRetry("/required_collection", rows);
            cluster.api().callWithRetry("/upsert", write);
            String output = cluster.coordinator().output();
            assertThat(output).contains("lynse cluster change-owners");
            Node owner = cluster.node("a");

            owner.kill();
            ApiResponse failed = cluster.api().post("/upsert", write);
            assertThat(failed.error()).contains("the only metadata owner, " + owner.uri());

            owner.start().awaitReady();
            cluster.awaitServing();
            cluster.api().callWithRetry("/create_database", Map.of("database_name", "more"));
            String command =
                    output.replaceAll("(?s).*'lynse (cluster change-owners [^']*)'.*", "$1");
            try (LynseProcess process =
                    LynseProcess.start(
                            "change-owners",
                            cluster.directory(),
                            Map.of(),
                            List.of(command.split(" ")))) {
                assertThat(process.awaitExit()).as(process.output()).isZero();
            }
            owner.kill();
            assertThat(cluster.api().postWithRetry("/upsert", write).status()).isEqualTo(200);
        }
    }
}
