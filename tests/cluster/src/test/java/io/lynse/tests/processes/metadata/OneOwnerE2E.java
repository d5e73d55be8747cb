package io.lynse.tests.processes.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.status.ProblemCode;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.StatusProblems;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A cluster with a single metadata owner that stores no rows, and two single-node groups. Tests the
 * loss of the owner's disk, and changing from one owner to three and back.
 */
class OneOwnerE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Map<String, Object> ROWS =
            Map.of("database_name", "kept", "collection_name", "rows");

    private Cluster cluster;
    private Node owner;
    private Node coordinator;

    @BeforeEach
    void start() throws IOException {
        cluster = Cluster.builder("one-owner").singleNodeGroups(2).metadataOwners("owner").build();
        owner = cluster.node("owner");
        coordinator = cluster.coordinator();
        cluster.start().awaitReady();
        awaitCreated("kept");
        coordinator.api().call("/required_collection", RequestBodies.merge(ROWS, Map.of("dim", 1)));
        upsert("before");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theMetadataOfAWipedOwnerIsRecoveredFromTheCache() throws IOException {
        owner.kill();
        Repository.deleteAll(owner.dataDirectory());
        owner.start().awaitReady();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        StatusProblems.assertReports(
                                metadata(),
                                ProblemCode.OWNER_DATA_LOST,
                                "metadata recover --from-cache"));
        upsert("without");
        ApiResponse rejected =
                coordinator.api().post("/create_database", Map.of("database_name", "more"));
        assertThat(rejected.status()).isEqualTo(503);
        assertThat(rejected.error()).contains(owner.uri(), "known collections continue");
        assertThat(coordinator.api().get("/metrics").text())
                .contains("lynse_metadata_degraded 1.0", "lynse_meta_decides 0.0");

        coordinator.stop();
        coordinator.start();
        assertThat(coordinator.awaitExit()).isEqualTo(1);
        assertThat(coordinator.output()).contains("metadata recover --from-cache");

        Exit unconfirmed = recover();
        assertThat(unconfirmed.code()).as(unconfirmed.output()).isNotZero();
        String confirm = unconfirmed.output().replaceAll("(?s).*--confirm-cluster (\\S+).*", "$1");
        Exit confirmed = recover("--confirm-cluster", confirm);
        assertThat(confirmed.code()).as(confirmed.output()).isZero();

        coordinator.start().awaitReady();
        awaitCreated("again");
        assertThat(read("before")).isNotEmpty();
        assertThat(read("without")).isNotEmpty();
        upsert("after");
    }

    @Test
    void oneOwnerBecomesThreeAndOneAgain() throws IOException {
        changeOwners(owner.uri(), cluster.primary(0).uri(), cluster.primary(1).uri());
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(metadata().path("healthy_owners").asInt()).isEqualTo(3));
        assertThat(metadata().path("mode").asString()).isEqualTo("replicated");
        assertThat(metadata().path("warnings").toString())
                .contains("does not affect an existing cluster");
        assertThat(
                        coordinator
                                .api()
                                .post(
                                        "/cluster/change-owners",
                                        Map.of(
                                                "owners",
                                                List.of(owner.uri(), cluster.primary(0).uri())))
                                .status())
                .isEqualTo(400);
        owner.kill();
        awaitCreated("without_the_first");
        owner.start().awaitReady();
        changeOwners(cluster.primary(1).uri());
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(metadata().path("mode").asString()).isEqualTo("single"));
        owner.kill();
        awaitCreated("with_the_last_alone");
        upsert("after");
        assertThat(read("before")).isNotEmpty();
    }

    private void changeOwners(String... uris) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        coordinator
                                        .api()
                                        .post(
                                                "/cluster/change-owners",
                                                Map.of("owners", List.of(uris)))
                                        .status()
                                == 200);
    }

    private JsonNode metadata() throws IOException {
        return coordinator.api().coordinatorStatus().path("metadata");
    }

    private void upsert(String id) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        coordinator
                                        .api()
                                        .post(
                                                "/upsert",
                                                RequestBodies.merge(
                                                        ROWS,
                                                        Map.of(
                                                                "ids",
                                                                List.of(id),
                                                                "vectors",
                                                                List.of(List.of(1.0)))))
                                        .status()
                                == 200);
    }

    private JsonNode read(String id) throws IOException {
        return coordinator
                .api()
                .call("/read_by_only_id", RequestBodies.merge(ROWS, Map.of("id", id)))
                .get("item");
    }

    private void awaitCreated(String database) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        coordinator
                                        .api()
                                        .post("/create_database", Map.of("database_name", database))
                                        .status()
                                == 200);
    }

    /** The exit code and output of a command. */
    private record Exit(int code, String output) {}

    private Exit recover(String... more) throws IOException {
        List<String> arguments =
                Stream.concat(
                                Stream.of(
                                        "metadata",
                                        "recover",
                                        "--from-cache",
                                        "--cluster-config",
                                        "./cluster.json",
                                        "--cluster-state",
                                        "./cluster_state.cache.json"),
                                Stream.of(more))
                        .toList();
        try (LynseProcess process =
                LynseProcess.start("recover", cluster.directory(), Map.of(), arguments)) {
            int code = process.awaitExit();
            return new Exit(code, process.output());
        }
    }
}
