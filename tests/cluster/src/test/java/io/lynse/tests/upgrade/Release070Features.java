package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.upgrade.ContinuousLoad.Operation;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Adds what release 0.7.0 stores in the format versions 19 to 22: small collections, and {@link
 * Release070Formats}. The cluster has that release's default number of shard groups, which must
 * never change.
 */
final class Release070Features implements AddedFeatures {
    private static final int DEFAULT_GROUPS = 12;
    private static final int SMALL_COLLECTIONS = 8;

    private static final String LEVELS =
            """
            {"n":1,"detected_level":"error"}
            {"n":2,"level":"ERROR"}
            {"n":3,"detected_level":"audit"}
            """;

    private final EqualCluster cluster;
    private final RoundRobin client;
    private final Release070Formats formats;
    private final List<NumberedRows> small;

    Release070Features(EqualCluster cluster, RoundRobin client, Release070Formats formats) {
        this.cluster = cluster;
        this.client = client;
        this.formats = formats;
        small =
                IntStream.range(0, SMALL_COLLECTIONS)
                        .mapToObj(i -> new NumberedRows(client, "small-" + i, "FLAT-L2"))
                        .toList();
    }

    @Override
    public void create() throws IOException {
        for (NumberedRows rows : small) rows.create(cluster.node(0).api(), 10);
        formats.write();
        client.send("/api/v1/ingest/raw", Map.of("X-Index", "levels"), LEVELS.getBytes(UTF_8));
    }

    @Override
    public List<Operation> operations() {
        return List.of(this::queryStoredLevel);
    }

    @Override
    public void continueAfterUpgrade() throws IOException {
        assertThat(numbersWithLevel("error")).containsExactly(1);
    }

    @Override
    public void continueAfterFinalization() throws IOException {
        for (int i = 0; i < cluster.nodes().size(); i++)
            assertThat(numbersWithLevel("error")).containsExactly(1, 2);
    }

    /** The result is the same whether the level is derived or not. */
    private void queryStoredLevel() throws IOException {
        assertThat(numbersWithLevel("audit")).containsExactly(3);
    }

    private List<Integer> numbersWithLevel(String level) throws IOException {
        String query = "from levels detected_level=%s | stats count by n | sort n".formatted(level);
        byte[] body = Api.JSON.writeValueAsBytes(Map.of("q", query));
        JsonNode rows = client.send("/api/v1/query", Map.of(), body).json().at("/data/rows");
        return rows.valueStream().map(row -> row.path(0).asInt()).toList();
    }

    @Override
    public boolean hasIdleStreams() {
        return true;
    }

    @Override
    public void continueAfterRestart() throws IOException {
        for (NumberedRows rows : small) rows.add(1);
        verifyAll();
    }

    @Override
    public List<Operation> backupChecks() {
        var checks = new ArrayList<Operation>();
        checks.add(formats.currentContents());
        checks.add(this::verifyGroups);
        for (NumberedRows rows : small) {
            int count = rows.count();
            checks.add(() -> rows.verifyFirst(count));
        }
        return checks;
    }

    @Override
    public void verifyAll() throws IOException {
        for (NumberedRows rows : small) rows.verifyRows();
        formats.currentContents().run();
        verifyGroups();
    }

    private void verifyGroups() throws IOException {
        Node node = cluster.nodes().getLast();
        assertThat(node.api().clusterInfo().required("shard_groups")).hasSize(DEFAULT_GROUPS);
    }
}
