package io.lynse.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

class StatusScreenTest {

    private static final JsonNode MISSING = MissingNode.getInstance();

    private final ObjectNode info = JsonNodeFactory.instance.objectNode();
    private final ObjectNode status = JsonNodeFactory.instance.objectNode();
    private final ObjectNode health = JsonNodeFactory.instance.objectNode();
    private final StatusSample sample =
            new StatusSample(info, status, health, "", MISSING, MISSING, List.of());

    @Test
    void coordinatorsAreListedWithTheirVersions() {
        ObjectNode coordinator =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("coordinator_uri", "http://x:1")
                        .put("version", "0.2.0");
        coordinator
                .putArray("other_coordinators")
                .addObject()
                .put("uri", "http://y:1")
                .put("version", "");

        assertThat(
                        StatusScreen.lines(
                                new StatusSample(
                                        info, status, health, "", coordinator, MISSING, List.of()),
                                true))
                .contains("coordinators: http://x:1 0.2.0, http://y:1 unknown");
    }

    @Test
    void memoryIsShownForTheNodesThatReportTheirPlan() {
        addCluster(-1);
        health.put("status", "healthy");
        ObjectNode memory = ((ObjectNode) status.path("nodes").get(0)).putObject("memory");
        memory.putObject("off_heap").put("used_bytes", 0).put("max_bytes", 1 << 30);
        memory.putObject("heap")
                .put("used_bytes", 80 << 20)
                .put("max_bytes", 320 << 20)
                .putArray("shares")
                .addObject()
                .put("name", "shard_queries")
                .put("used_bytes", 60 << 20)
                .put("reserved_bytes", 16 << 20)
                .put("max_bytes", 64 << 20)
                .put("refused", 7);

        List<String> lines = StatusScreen.lines(sample, true);

        assertFits(lines);
        assertThat(lines.get(2)).endsWith("MEMORY");
        assertThat(lines.get(3)).startsWith("node-0").endsWith(" 25%");
        assertThat(lines.get(4)).startsWith("node-1").endsWith(" -");
        assertThat(StatusDetail.lines(sample).stream().map(line -> line.replaceAll(" +", " ")))
                .containsSubsequence(
                        "memory of node-0",
                        "heap 80.0 MiB 16.0 MiB 320.0 MiB 7",
                        " shard_queries 60.0 MiB 16.0 MiB 64.0 MiB 7")
                .doesNotContain("memory of node-1");
    }

    @Test
    void onlyMemorySharesWithUseOrRefusalsAreListed() {
        addCluster(-1);
        var shares = ((ObjectNode) status.at("/nodes/0")).withArray("/memory/heap/shares");
        shares.addObject().put("name", "idle").put("used_bytes", 0).put("reserved_bytes", 16 << 20);
        shares.addObject().put("name", "busy").put("used_bytes", 1);
        shares.addObject().put("name", "refusing").put("used_bytes", 0).put("refused", 1);

        assertThat(String.join("\n", StatusDetail.lines(sample)))
                .contains("busy", "refusing", "16.0 MiB")
                .doesNotContain("idle");
    }

    @Test
    void heapAndDiskAreShownForTheShardNodesThatReportThem() {
        var nodes = status.withArray("nodes");
        nodes.addObject()
                .put("id", "new")
                .put("heap_used_bytes", 80 << 20)
                .put("disk_free_bytes", 1 << 30);
        nodes.addObject().put("id", "old");

        assertThat(NodeSummary.compactTable(nodes.valueStream().toList(), false))
                .map(line -> line.replaceAll(" +", " "))
                .containsExactly(
                        "NODE STATE VERSION PRIMARIES REPLICAS HEAP DISK FREE",
                        "new - - - - 80.0 MiB 1.0 GiB",
                        "old - - - - - -");
    }

    @Test
    void largeHealthyClusterFitsWithEveryNodeAndItsVersion() {
        addCluster(-1);
        health.put("status", "healthy");
        List<String> lines = StatusScreen.lines(sample, true);
        assertFits(lines);
        assertThat(lines)
                .startsWith("cluster healthy, 10 of 10 nodes up, leader node-0")
                .endsWith("groups: 12 healthy", "collections: 100");
        for (int node = 0; node < 10; node++) {
            assertThat(lines.get(3 + node)).matches("node-%d +up +1\\.%d .*".formatted(node, node));
        }
    }

    @Test
    void problemsDisplaceHealthyNodesButNotTheNodeThatIsDown() {
        addCluster(9);
        health.put("status", "degraded");
        addProblem("node_not_healthy", "warning", "word ".repeat(25) + "end");
        addProblem("upload_failing", "warning", "The bucket is unreachable.");
        status.putObject("object_store").put("location", "s3://b/");
        for (int group = 0; group < 12; group++) {
            status.withArray("moves").addObject().put("group", "g" + group).put("to", "node-1");
        }
        List<String> lines = StatusScreen.lines(sample, true);
        assertFits(lines);
        assertThat(String.join("\n", lines))
                .containsSubsequence(
                        "9 of 10 nodes up",
                        "degraded: [node_not_healthy] word",
                        "word end",
                        "action: Fix node_not_healthy.",
                        "command: lynse fix",
                        "degraded: [upload_failing] The bucket is unreachable.",
                        "node-9  down",
                        "more nodes: ",
                        "groups: 9 healthy, 3 degraded",
                        "g7 g8 g9: node-9 unhealthy",
                        "moving g0 to node-1",
                        "10 more moves",
                        "uploads to s3://b/");
    }

    @Test
    void onlyAReplicaThatCatchesUpDegradesItsGroup() {
        addCluster(-1);
        health.put("status", "degraded");
        status.put("replication_factor", 3);
        List<String> kinds = List.of("move", "add", "catch_up");
        for (int group = 0; group < kinds.size(); group++) {
            status.withArray("moves")
                    .addObject()
                    .put("group", "g" + group)
                    .put("to", "node-2")
                    .put("kind", kinds.get(group));
            info.withArray("/shard_groups/" + group + "/replicas")
                    .addObject()
                    .put("uri", "grpc://host2:9400/g" + group + "-9")
                    .put("state", "stale");
        }

        assertThat(String.join("\n", StatusScreen.lines(sample, true)))
                .containsSubsequence(
                        "replication factor 3",
                        "groups: 11 healthy, 1 degraded",
                        "moving g0 to node-2",
                        "adding a replica of g1 on node-2",
                        "g2 is catching up on node-2");
        info.withArray("degraded_reasons").add("g0-9 is out of sync");
        assertThat(String.join("\n", StatusDetail.lines(sample)))
                .containsSubsequence("g0-9  ?  copying", "g1-9  ?  copying", "g2-9  ?  stale")
                .doesNotContain("out of sync");
    }

    @Test
    void theVerboseOutputHasTheSameHealthAndProblemsAsTheScreen() {
        addCluster(-1);
        status.put("status", "healthy");
        health.put("status", "degraded")
                .withArray("problems")
                .addObject()
                .put("code", "keys_differ")
                .put("cause", "The keys files differ.");

        assertThat(StatusDetail.lines(sample))
                .contains(
                        "degraded: [keys_differ] The keys files differ.",
                        "cluster degraded, 10 nodes, leader node-0");
    }

    @Test
    void scriptsGetEveryProblemOnOneEscapedLine() {
        addCluster(-1);
        health.put("status", "down");
        String cause = "word ".repeat(40);
        for (int i = 0; i < 20; i++) addProblem("p" + i, "critical", cause + "\u001b[2J\n");
        addProblem("metadata_not_replicated", "info", "One owner.");
        List<String> lines = StatusScreen.lines(sample, false);
        assertThat(lines)
                .contains("info: [metadata_not_replicated] One owner.")
                .filteredOn(line -> line.startsWith("degraded: ["))
                .hasSize(20)
                .allMatch(line -> line.endsWith(cause + "\\u001b[2J\\n"));
        assertThat(StatusWatch.frame(StatusWatch.Display.SCREEN, "updated", lines))
                .startsWith("\u001b[H\u001b[2Kcluster down")
                .contains("more lines")
                .satisfies(frame -> assertThat(frame.lines()).hasSizeLessThanOrEqualTo(24));
    }

    @Test
    void healthOfAnOlderServerComesFromTheOtherRoutes() {
        addCluster(-1);
        info.withArray("degraded_reasons").add("one owner");
        info.withArray("degraded_codes").add("metadata_not_replicated");
        var older = new StatusSample(info, MISSING, MISSING, "", MISSING, MISSING, List.of());
        assertThat(older.level()).isEqualTo(HealthLevel.HEALTHY);
        info.withArray("degraded_reasons").add("b is down");
        assertThat(StatusScreen.lines(older, false))
                .startsWith("cluster degraded")
                .contains("degraded: b is down");
        info.withArray("shard_groups").addObject().put("name", "late").put("leads", false);
        assertThat(StatusScreen.lines(older, false))
                .startsWith("cluster down")
                .contains("  late: no working primary");
    }

    private static void assertFits(List<String> lines) {
        assertThat(lines).hasSizeLessThan(24).allMatch(line -> line.length() <= 100);
    }

    private void addProblem(String code, String severity, String cause) {
        health.withArray("problems")
                .addObject()
                .put("code", code)
                .put("severity", severity)
                .put("cause", cause)
                .put("action", "Fix " + code + ".")
                .put("command", "lynse fix");
    }

    /** Adds 10 nodes, 12 groups of three members, and 100 collections. */
    private void addCluster(int downNode) {
        status.putArray("moves");
        for (int node = 0; node < 10; node++) {
            status.withArray("nodes")
                    .addObject()
                    .put("id", "node-" + node)
                    .put("address", "host" + node + ":9400")
                    .put("state", node == downNode ? "down" : "up")
                    .put("leader", node == 0);
        }
        for (int number = 0; number < 12; number++) {
            ObjectNode group = info.withArray("shard_groups").addObject().put("name", "g" + number);
            for (int member = 0; member < 3; member++) {
                int node = (number + member) % 10;
                group.withArray("nodes")
                        .addObject()
                        .put("uri", "grpc://host%d:9400/g%d-%d".formatted(node, number, member))
                        .put("state", node == downNode ? "unhealthy" : "healthy")
                        .put("release", "1." + node);
            }
        }
        for (int i = 0; i < 100; i++) info.withObject("collections").putObject("db/c" + i);
    }
}
