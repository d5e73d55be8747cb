package io.lynse.tests.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Changes the replication factor of equal nodes whose files keep the factor 1. */
@ExtendWith(SharedServers.class)
class ReplicationFactorIT {

    private static final String COMMAND = "set-replication-factor";
    private static final int ROWS_PER_WRITE = 16;
    private static final Map<String, String> ROWS =
            Map.of("database_name", "shop", "collection_name", "rows");

    @Test
    void theFactorRisesSurvivesARestartWithTheOldFileAndFalls(@TempDir Path directory)
            throws IOException {
        try (EqualNode first = EqualNode.seed(directory, "first", "")) {
            Api api = first.api();
            var lynse = new Commands(api);
            api.callWithRetry("/create_database", Map.of("database_name", "shop"));
            api.callWithRetry(
                    "/required_collection",
                    RequestBodies.merge(ROWS, Map.of("dim", 1, "shards", EqualNode.GROUPS)));
            write(api, 0);
            assertThat(lynse.runAndFail("cluster", COMMAND, "2")).contains("Too few nodes");

            int port;
            try (EqualNode second = first.join(directory, "second", "")) {
                port = URI.create(second.api().base()).getPort();
                assertThat(lynse.run("cluster", COMMAND, "2", "--dry-run"))
                        .contains("Nothing was changed");
                assertThat(factor(api)).isOne();

                assertThat(new Commands(second.api()).run("cluster", COMMAND, "2"))
                        .contains("1 -> 2", "min_active_members: 1, and 2 once");
                awaitMembers(api, 2);
                write(api, 1);
            }

            try (Server second =
                    Server.equalNode(
                            directory.resolve("second.yaml"),
                            directory.resolve("second"),
                            "127.0.0.1",
                            port)) {
                awaitMembers(second.api(), 2);
                write(second.api(), 2);

                assertThat(lynse.runAndFail("cluster", COMMAND, "1"))
                        .contains("Members to delete: 2", "min_active_members: 2 -> 1");
                assertThat(factor(api)).isEqualTo(2);

                lynse.run("cluster", COMMAND, "1", "--yes");
                awaitMembers(api, 1);
                write(api, 3);
                assertThat(second.api().callWithRetry("/count", ROWS).required("count").asInt())
                        .isEqualTo(4 * ROWS_PER_WRITE);
                assertThat(lynse.run("cluster", COMMAND, "1")).contains("already 1");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"STANDALONE, lynse cluster adopt", "COORDINATOR, lynse cluster add-replica"})
    void otherLayoutsNameTheirOwnCommands(Layout layout, String advice, SharedLayouts layouts)
            throws IOException {
        assertThat(new Commands(layouts.server(layout).api()).errorOf("cluster", COMMAND, "2"))
                .contains(advice);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {}                                           | replication_factor
                    {"replication_factor": null}                 | replication_factor
                    {"replication_factor": 0}                    | between 1 and 9
                    {"replication_factor": -1}                   | between 1 and 9
                    {"replication_factor": 4294967297}           | between 1 and 9
                    {"replication_factor": 1.5}                  | replication_factor
                    {"replication_factor": "2"}                  | replication_factor
                    {"replication_factor": 2, "confirm": "true"} | confirm
                    {"replication_factor": 2, "dry_run": null}   | dry_run
                    {"replication_factor": 2, "preview": true}   | preview
                    """)
    void rejectsBadInput(String body, String named, SharedLayouts layouts) throws IOException {
        ApiResponse response = layouts.equalNode().api().postJson("/cluster/" + COMMAND, body);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.text()).contains(named);
    }

    private static void write(Api api, int number) {
        List<Integer> ids =
                IntStream.range(number * ROWS_PER_WRITE, (number + 1) * ROWS_PER_WRITE)
                        .boxed()
                        .toList();
        api.callWithRetry(
                "/upsert",
                RequestBodies.merge(
                        ROWS, Map.of("ids", ids, "vectors", ids.stream().map(List::of).toList())));
    }

    private static int factor(Api api) throws IOException {
        return api.clusterInfo().at("/topology/replication_factor").asInt();
    }

    /**
     * Waits until the factor, the minimum and the in-sync members of each group have this number.
     */
    private static void awaitMembers(Api api, int members) {
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() -> {
                    JsonNode cluster = api.clusterInfo();
                    assertThat(cluster.at("/topology/replication_factor").asInt())
                            .isEqualTo(members);
                    assertThat(cluster.path("min_active_members").asInt()).isEqualTo(members);
                    for (JsonNode group : cluster.required("shard_groups")) {
                        assertThat(group.required("replicas").findValuesAsString("state"))
                                .hasSize(members - 1)
                                .allMatch("active"::equals);
                    }
                    assertThat(
                                    api.get("/api/v1/cluster/status")
                                            .json()
                                            .at("/data/status")
                                            .asString())
                            .isEqualTo("healthy");
                });
    }
}
