package io.lynse.tests.upgrade;

import static io.lynse.tests.upgrade.Release040Features.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.events.model.StreamLimit;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes and verifies the format versions 20 to 22: block summaries and block lists, an ingest
 * rate, more than 1,000 streams in one shard group, and long time slices. {@link
 * AllFeaturesUpgradeRun} checks the compressed manifests of version 19 for every release.
 */
final class Release070Formats implements AddedFeatures {
    private static final String TRACES = "traces";
    private static final String TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736";

    /** The event seals its block. */
    private static final String TRACE_LINE = "trace_id=" + TRACE_ID + " " + "x".repeat(10_000);

    private static final String RATE = "ingest_bytes_per_second";
    private static final Map<String, ?> SET_RATE =
            Map.of("stream", TRACES, RATE, "2mb", "confirm", true);
    private static final int TEAMS = StreamLimit.ORIGINAL.streamsMax() + 1;
    private static final int SLICED_ENTRIES = 60;

    private final EqualCluster cluster;
    private final Path store;
    private final RoundRobin client;
    private ContinuousLoad.Operation check = () -> {};

    Release070Formats(EqualCluster cluster, Path store, RoundRobin client) {
        this.cluster = cluster;
        this.store = store;
        this.client = client;
    }

    /** Checks that the upgraded cluster writes none of these formats before the finalization. */
    @Override
    public void continueAfterUpgrade() throws IOException {
        assertThat(RemoteBlocks.summarizedStreams(store)).isEmpty();
        assertThat(RemoteBlocks.hasBlockLists(store)).as("block lists").isFalse();
        ApiResponse refusal = cluster.node(0).api().post("/cluster/set-retention", SET_RATE);
        assertThat(refusal.status()).as(refusal::text).isEqualTo(409);
    }

    @Override
    public void useNewFormats() throws IOException {
        write();
        assertThat(longSlicesFromMillis(cluster.node(0))).isPositive();
    }

    @Override
    public List<ContinuousLoad.Operation> backupChecks() {
        return List.of(check);
    }

    @Override
    public void verifyAll() throws IOException {
        check.run();
    }

    void write() throws IOException {
        client.call("/cluster/set-retention", SET_RATE);
        client.send("/api/v1/ingest/raw", Map.of("X-Index", TRACES), TRACE_LINE.getBytes(UTF_8));
        eventually(() -> assertThat(RemoteBlocks.summarizedStreams(store)).contains(TRACES));
        assertThat(RemoteBlocks.hasBlockLists(store)).as("block lists").isTrue();

        NumberedLogs sliced = NumberedLogs.aroundStartOfLongSlices(client);
        sliced.ingest(SLICED_ENTRIES);
        long fromMillis = longSlicesFromMillis(cluster.node(0));
        check = () -> verify(sliced, fromMillis);
    }

    /** Returns a check of the current contents, which are empty before {@link #write}. */
    ContinuousLoad.Operation currentContents() {
        return check;
    }

    /**
     * Creates all streams in one shard group. Call it after every check of a repeated push, because
     * Loki entries are no longer spread once a group has 500 streams.
     */
    void exceedOriginalStreamLimit() throws IOException {
        String events =
                IntStream.range(0, TEAMS)
                        .mapToObj("{\"index\":\"team-%1$d\",\"event\":\"team=%1$d\"}"::formatted)
                        .collect(Collectors.joining("\n"));
        JsonNode response = client.send("/api/v1/ingest", Map.of(), events.getBytes(UTF_8)).json();
        assertThat(response.at("/data/accepted").asInt()).isEqualTo(TEAMS);
        assertThat(query("index=team-* | stats count, sum(team)").at("/rows/0"))
                .map(JsonNode::asInt)
                .isEqualTo(List.of(TEAMS, IntStream.range(0, TEAMS).sum()));
    }

    private void verify(NumberedLogs sliced, long fromMillis) throws IOException {
        assertThat(query("index=" + TRACES + " " + TRACE_ID).path("events"))
                .map(event -> event.path("_raw").asString())
                .containsExactly(TRACE_LINE);
        JsonNode streams = client.send("GET", "/api/v1/indexes", Map.of(), new byte[0], 200).json();
        assertThat(streams.at("/data/indexes"))
                .filteredOn(stream -> stream.path("name").asString().equals(TRACES))
                .map(stream -> stream.path(RATE).asLong(0))
                .containsExactly(2L << 20);

        for (Node node : cluster.nodes()) {
            assertThat(longSlicesFromMillis(node))
                    .as("the start of the long slices on " + node.name())
                    .isEqualTo(fromMillis);
            // A node with another start would send these retries to other shard groups.
            sliced.push(0, SLICED_ENTRIES);
        }
        sliced.verifyAll();
    }

    /** Returns 0 for a cluster that has had long slices since it was formed. */
    private static long longSlicesFromMillis(Node node) {
        Path cache = node.dataDirectory().resolve("cluster_state.cache.json");
        return Api.JSON.readTree(cache).path("long_slices_from_millis").asLong(0);
    }

    private JsonNode query(String query) throws IOException {
        return client.sendJson("POST", "/api/v1/query", Map.of("q", query)).path("data");
    }
}
