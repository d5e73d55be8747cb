package io.lynse.tests.commands;

import static io.lynse.testkit.http.RequestBodies.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.model.version.FormatLevel;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.FullDiskCluster;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Tests the routes and the command of resharding as an operator uses them. */
@ExtendWith(SharedServers.class)
class ReshardRoutesIT {
    private static final String START = "/cluster/reshard";
    private static final String CANCEL = START + "/cancel";
    private static final String FINISH = START + "/finish";

    @ParameterizedTest
    @EnumSource(names = {"COORDINATOR", "EQUAL_NODE"})
    void aCollectionIsReshardedAndEveryCommandCanBeRepeated(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        var lynse = new Commands(api);
        Map<String, String> docs = stored(api, "reshard-routes");
        api.call(
                "/change_aliases",
                Map.of(
                        "database_name",
                        "reshard-routes",
                        "actions",
                        List.of(
                                Map.of(
                                        "action",
                                        "create",
                                        "alias_name",
                                        "live",
                                        "collection_name",
                                        "docs"))));

        assertThat(lynse.run("cluster", "reshard", "reshard-routes/live", "--shards=2"))
                .contains("reshard-routes/docs has 2 shards");

        JsonNode repeated = api.call(START, merge(docs, Map.of("shards", 2)));
        assertThat(repeated.path("started").asBoolean()).isFalse();
        assertThat(repeated.path("switched").asBoolean()).isTrue();
        assertRefused(api.post(START, merge(docs, Map.of("shards", 1))), 409, "--finish");
        assertRefused(api.post(CANCEL, docs), 409, "switched");
        assertThat(lynse.run("status")).contains("reshard-routes/docs from 1 to 2 shards");
        assertThat(api.metric("lynse_reshardings_running")).isPositive();

        assertThat(lynse.run("cluster", "reshard", "reshard-routes/docs", "--finish"))
                .contains("is complete");

        assertThat(api.get(START).text()).doesNotContain("reshard-routes");
        assertThat(api.call(FINISH, docs).path("changed").asBoolean()).isFalse();
        assertThat(lynse.run("cluster", "reshard", "reshard-routes/docs", "--shards=2"))
                .contains("already has 2 shards");
        assertThat(api.call("/count", docs).path("count").asInt()).isEqualTo(FullDiskCluster.ROWS);
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(eventTypes(api, "reshard-routes/docs"))
                                .containsExactly(
                                        "resharding_started",
                                        "resharding_switched",
                                        "resharding_finished"));
    }

    @ParameterizedTest
    @EnumSource(names = {"COORDINATOR", "EQUAL_NODE"})
    void aDryRunCountsBlobsAndStartsNothing(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        Map<String, String> docs = stored(api, "reshard-dry");
        byte[] blob = new byte[1 << 20];
        new Random(1).nextBytes(blob);
        api.postBinary("/write_blob?database_name=reshard-dry&collection_name=docs&key=k", blob)
                .orFail("write_blob");
        api.call("/checkpoint", docs);

        JsonNode plan = api.call(START, merge(docs, Map.of("shards", 2, "dry_run", true)));

        assertThat(plan.path("groups")).hasSize(2);
        assertThat(
                        plan.path("estimate").findValues("needed_bytes").stream()
                                .mapToLong(JsonNode::asLong)
                                .sum())
                .isGreaterThan(2L * blob.length);
        assertThat(plan.path("obstacles")).isEmpty();
        assertThat(api.get(START).orFail("list").text()).doesNotContain("reshard-dry");
    }

    @Test
    void badInputIsRefused(SharedLayouts layouts) throws IOException {
        Api api = layouts.server(Layout.COORDINATOR).api();
        Map<String, String> docs = stored(api, "reshard-input");

        for (Object shards : List.of(0, -1, 3, 1L << 40, 1.5, "2"))
            assertRefused(api.post(START, merge(docs, Map.of("shards", shards))), 400, "shards");
        assertThat(api.post(START, docs).text()).contains("missing field `shards`");
        assertThat(api.post(START, merge(docs, Map.of("shards", 2, "dryrun", true))).text())
                .contains("unknown field `dryrun`");
        assertThat(api.post(CANCEL, merge(docs, Map.of("dry_run", true))).text())
                .contains("unknown field `dry_run`");
        assertRefused(api.post(CANCEL, merge(docs, Map.of("collection_name", "x"))), 404, "x");
        assertThat(api.get(START).orFail("list").text()).doesNotContain("reshard-input");
    }

    @Test
    void aStandaloneNodeSaysWhatToDo(SharedLayouts layouts) throws IOException {
        Api api = layouts.standalone().api();
        var body = Map.of("database_name", "a", "collection_name", "b", "shards", 2);

        assertRefused(api.post(START, body), 409, "lynse cluster adopt");
    }

    @Test
    void aFullDiskIsRefusedUnlessForcedAndTheReshardingCanBeCancelled(@TempDir Path directory)
            throws IOException {
        Map<String, String> docs = Map.of("database_name", "db", "collection_name", "docs");
        try (var cluster = FullDiskCluster.start(directory, docs)) {
            Api api = cluster.api();
            var lynse = new Commands(api);
            String full = cluster.nodes().uris().get(1);
            Map<String, Object> start = merge(docs, Map.of("shards", 2));

            assertThat(lynse.runAndFail("cluster", "reshard", "db/docs", "--shards=2", "--dry-run"))
                    .contains("sg0 sg1", "obstacle: node " + full);
            assertRefused(api.post(START, start), 409, "node " + full + " needs 1 MiB of disk");
            var metadata = cluster.coordinator().context().getBean(MetadataAuthority.class);
            assertThat(metadata.image().formatLevel()).isLessThan(FormatLevel.RESHARDING.number());

            lynse.run("cluster", "reshard", "db/docs", "--shards=2", "--force", "--detach");

            assertThat(api.call(START, start).path("started").asBoolean()).isFalse();
            assertRefused(api.post(FINISH, docs), 409, "not switched");
            assertThat(api.call(CANCEL, docs).path("changed").asBoolean()).isTrue();
            cluster.freeDisk();
            assertThat(lynse.run("cluster", "reshard", "db/docs", "--cancel"))
                    .contains("has 1 shard");
            assertThat(api.call(CANCEL, docs).path("changed").asBoolean()).isFalse();
            assertThat(api.call("/count", docs).path("count").asInt())
                    .isEqualTo(FullDiskCluster.ROWS);
        }
    }

    private static Map<String, String> stored(Api api, String database) {
        Map<String, String> docs = Map.of("database_name", database, "collection_name", "docs");
        FullDiskCluster.storeInOneShard(api, docs);
        return docs;
    }

    private static List<String> eventTypes(Api api, String name) throws IOException {
        return api.get("/api/v1/cluster/events")
                .json()
                .at("/data/events")
                .valueStream()
                .filter(event -> event.path("message").asString().contains(name))
                .map(event -> event.path("type").asString())
                .toList();
    }

    private static void assertRefused(ApiResponse response, int status, String text) {
        assertThat(response.status()).as("%s", response).isEqualTo(status);
        assertThat(response.error()).contains(text);
    }
}
