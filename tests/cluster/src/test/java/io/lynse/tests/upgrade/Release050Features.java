package io.lynse.tests.upgrade;

import static io.lynse.tests.upgrade.Release040Features.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.upgrade.ContinuousLoad.Operation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Adds atomic loads to {@link Release040Features}, and the data that release 0.6.0 handles
 * differently: {@link IndexedArticles}, {@link AgentLogs}, and dropped collections and streams.
 */
final class Release050Features implements AddedFeatures {
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** The stream's only event seals its block. */
    private static final String PADDING = "x".repeat(10_000);

    private final EqualCluster cluster;
    private final RoundRobin client;
    private final Release040Features earlier;
    private final IndexedArticles articles;
    private final AgentLogs agent;
    private final NumberedRows recreated;

    /** Release 0.6.0 already has index files, erasure and the removal of vectors. */
    private final boolean fromRelease050;

    private int generation;

    Release050Features(
            EqualCluster cluster,
            RoundRobin client,
            RoundRobin qdrantClient,
            Release040Features earlier,
            String previousRelease) {
        fromRelease050 = previousRelease.equals("0.5.0");
        this.cluster = cluster;
        this.client = client;
        this.earlier = earlier;
        articles = new IndexedArticles(qdrantClient, "articles");
        agent = new AgentLogs(client);
        recreated = new NumberedRows(client, "recreated", "FLAT-L2");
    }

    @Override
    public void create() throws IOException {
        articles.create();
        agent.push();
        earlier.create();
        createGeneration();
    }

    @Override
    public List<Operation> operations() {
        var operations = new ArrayList<>(earlier.operations());
        for (Operation operation : List.<Operation>of(agent::push, agent::query, articles::read))
            operations.add(operation.thenPause(PAUSE));
        return operations;
    }

    /**
     * Drops a collection and a stream, creates both again, and loads a snapshot over a collection.
     */
    @Override
    public void continueAfterRestart() throws IOException {
        verifyGeneration();
        client.call("/drop_collection", recreated.request(Map.of()));
        recreated.forgetLatest(recreated.count());
        client.send("DELETE", "/api/v1/indexes/recreated", Map.of(), new byte[0], 200);
        createGeneration();
    }

    @Override
    public void continueAfterUpgrade() throws IOException {
        for (Node node : cluster.nodes()) {
            eventually(() ->
                    assertThat(collectionsWith(node, "index"))
                            .as("the collections with index files on " + node.name())
                            .containsAnyElementsOf(collectionsWith(node, "graph")));
        }
        eventually(() ->
                assertThat(client.call("/list_indexes", articles.nativeName()).required("indexes"))
                        .as("the graphs, and the field, text and sparse indexes")
                        .filteredOn(index -> index.required("indexed_rows").asLong() > 0)
                        .hasSizeGreaterThanOrEqualTo(5));
        reviseArticles();
        if (!fromRelease050) return;
        assertNeedsFinalization("/erase", Map.of());
        assertNeedsFinalization("/remove_vector_field", Map.of("field_name", "default"));
        assertNeedsFinalization(
                "/build_index", Map.of("index_mode", "HNSW-L2", "params", Map.of("on_disk", true)));
    }

    /** Release 0.5.0 must keep no file that it cannot update. */
    @Override
    public void continueAfterRollback() throws IOException {
        reviseArticles();
        if (!fromRelease050) return;
        for (Node node : cluster.nodes()) assertThat(derivedFiles(node, "(index|graph)")).isEmpty();
    }

    @Override
    public void continueAfterFinalization() throws IOException {
        agent.skipToLabelRouting();
        client.call("/erase", articles.nativeName());
        earlier.continueAfterFinalization();
        continueAfterRestart();
        articles.changeModel("old");
        eventually(() -> assertThat(articles.status()).isEqualTo("green"));
        // The backups keep the earlier revisions.
        eventually(() ->
                assertThat(
                                client.call("/erasure_status", articles.nativeName())
                                        .path("state")
                                        .asString())
                        .isEqualTo("copies_remain"));
    }

    @Override
    public void verifyAll() throws IOException {
        earlier.verifyAll();
        articles.currentContents().run();
        agent.verifyAll();
        verifyGeneration();
    }

    @Override
    public List<Operation> backupChecks() {
        int pushes = agent.count();
        int rows = recreated.count();
        return List.of(
                earlier.backupCheck(),
                articles.currentContents(),
                () -> agent.verifyFirst(pushes),
                () -> recreated.verifyFirst(rows));
    }

    private void reviseArticles() throws IOException {
        articles.revise();
        eventually(() -> assertThat(articles.status()).isEqualTo("green"));
        articles.currentContents().run();
    }

    /** Each generation has fewer rows than the previous one, so a surviving shard is noticed. */
    private void createGeneration() throws IOException {
        generation++;
        recreated.create(
                cluster.node(generation % cluster.nodes().size()).api(), 100 - 5 * generation);
        byte[] line = ("generation=" + generation + " " + PADDING).getBytes(StandardCharsets.UTF_8);
        client.send("/api/v1/ingest/raw", Map.of("X-Index", "recreated"), line);
        earlier.restoreSnapshot();
    }

    private void verifyGeneration() throws IOException {
        recreated.verifyRows();
        assertThat(
                        client.sendJson("POST", "/api/v1/query", Map.of("q", "index=recreated"))
                                .at("/data/events"))
                .map(event -> event.path("generation").asInt())
                .containsExactly(generation);
    }

    private void assertNeedsFinalization(String route, Map<String, ?> arguments)
            throws IOException {
        ApiResponse refusal =
                cluster.node(0)
                        .api()
                        .post(route, RequestBodies.merge(articles.nativeName(), arguments));
        assertThat(refusal.status()).as(refusal::text).isEqualTo(409);
        assertThat(refusal.error()).contains("finalize-upgrade");
    }

    private List<Path> collectionsWith(Node node, String extension) {
        return derivedFiles(node, extension).stream().map(Path::getParent).toList();
    }

    /** The names of a collection's files begin with their segment, unlike those of log streams. */
    private List<Path> derivedFiles(Node node, String extension) {
        return RemoteBlocks.files(
                cluster.directory().resolve("data").resolve(node.name()),
                path -> path.matches(".*/collections/\\d+/_[^/]*\\." + extension));
    }
}
