package io.lynse.tests.processes.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.CoordinatorStatus;
import io.lynse.testkit.process.Node;
import io.lynse.tests.processes.ReplicatedGroup;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The smallest cluster in which every alert can be triggered. It has {@code sg0} with a replica,
 * {@code sg1} with a single node that gets the file and disk faults, and two coordinators. All
 * three shard nodes are metadata owners. Rebuilds are throttled, and the coordinators have little
 * request memory.
 */
final class AlertsCluster implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final Map<String, Object> ROWS =
            Map.of("database_name", "watched", "collection_name", "rows");
    private static final int DIM = 1024;
    private static final int LARGE_ROWS = 768; // 3 MiB
    // So that a rebuild of one group's half takes at least six seconds.
    private static final int LARGE_WRITES = 4;
    private static final int CONCURRENT_CLIENTS = 8;
    // Enough ids that a write reaches both groups.
    private static final List<String> SMALL_WRITE_IDS = List.of("abcdefghijklmnop".split(""));

    private final Cluster cluster;
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();

    AlertsCluster(Path directory) throws IOException {
        cluster =
                Cluster.builder(directory)
                        .group("a", "b")
                        .group("c")
                        .metadataOwners("a", "b", "c")
                        .coordinators("first", "second")
                        .customize(
                                List.of("a", "b"),
                                node ->
                                        node.withEnvironment(
                                                Map.of("LYNSE_CATCH_UP_MB_PER_SEC", "1")))
                        .customize(
                                List.of("first", "second"),
                                node ->
                                        node.withEnvironment(
                                                Map.of("LYNSE_HTTP_REQUEST_MEMORY", "4MB")))
                        .build();
    }

    AlertsCluster start() throws IOException {
        cluster.start().awaitReady();
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        api().post("/create_database", Map.of("database_name", "watched")).status()
                                        == 200
                                && api().post(
                                                        "/required_collection",
                                                        RequestBodies.merge(
                                                                ROWS, Map.of("dim", DIM)))
                                                .status()
                                        == 200);
        for (int i = 0; i < LARGE_WRITES; i++) {
            await().atMost(TIMEOUT).until(() -> writeLargeBatch() == 200);
        }
        return this;
    }

    /**
     * Writes the Prometheus configuration for this cluster and these rules, and returns its path.
     */
    Path writePrometheusConfig(ShortenedAlertRules rules) throws IOException {
        Files.writeString(cluster.directory().resolve("rules.yaml"), rules.text());
        return Files.writeString(
                cluster.directory().resolve("prometheus.yml"),
                """
                global: {scrape_interval: 1s, evaluation_interval: 1s}
                rule_files: [rules.yaml]
                scrape_configs:
                  - {job_name: lynse-shard, static_configs: [{targets: [%s]}]}
                  - {job_name: lynse-coordinator, static_configs: [{targets: [%s]}]}
                """
                        .formatted(
                                targets(cluster.shards().stream()),
                                targets(cluster.coordinators().stream())));
    }

    private static String targets(Stream<Node> nodes) {
        return nodes.map(node -> "'127.0.0.1:" + node.port() + "'")
                .collect(Collectors.joining(", "));
    }

    Path directory() {
        return cluster.directory();
    }

    Api api() {
        return cluster.api();
    }

    /** Returns the current primary of {@code sg0}. */
    Node primary() throws IOException {
        String uri = group().path("primary").asString();
        return cluster.members(0).stream()
                .filter(node -> node.uri().equals(uri))
                .findFirst()
                .orElseThrow();
    }

    Node replica() throws IOException {
        List<Node> replicatedGroup = cluster.members(0);
        return primary() == replicatedGroup.getFirst()
                ? replicatedGroup.getLast()
                : replicatedGroup.getFirst();
    }

    /** The only member of {@code sg1}. */
    Node singleMember() {
        return cluster.node("c");
    }

    /**
     * Waits for a leading coordinator and returns it. After the leader stalls, there is briefly
     * none.
     */
    Node leader() {
        return await().atMost(TIMEOUT)
                .until(
                        () ->
                                cluster.coordinators().stream()
                                        .filter(CoordinatorStatus::isLeader)
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    Node standby() {
        List<Node> coordinators = cluster.coordinators();
        return leader() == coordinators.getFirst()
                ? coordinators.getLast()
                : coordinators.getFirst();
    }

    boolean isHealthy() throws IOException {
        return api().clusterInfo().path("degraded_reasons").isEmpty();
    }

    private JsonNode group() throws IOException {
        return api().clusterInfo().at("/shard_groups/0");
    }

    void rebuild(Node replica) {
        await().atMost(TIMEOUT)
                .until(() ->
                        api().post("/cluster/rebuild", Map.of("group", "sg0", "uri", replica.uri()))
                                        .status()
                                == 200);
    }

    /** Writes asynchronously. A replica that misses the write leaves the in-sync set. */
    void writeRowsAsync() {
        Future<?> _ =
                clients.submit(() ->
                        api().post(
                                        "/upsert",
                                        RequestBodies.merge(
                                                ROWS,
                                                Map.of(
                                                        "ids",
                                                        SMALL_WRITE_IDS,
                                                        "vectors",
                                                        Collections.nCopies(
                                                                SMALL_WRITE_IDS.size(),
                                                                new float[DIM])))));
    }

    /** Starts concurrent writes and searches, and ignores their results. */
    void sendLoadAsync() {
        for (int i = 0; i < CONCURRENT_CLIENTS; i++) {
            Future<?> _ =
                    clients.submit(() ->
                            api().post(
                                            "/search",
                                            RequestBodies.merge(
                                                    ROWS, Map.of("vector", new float[DIM]))));
            Future<?> _ = clients.submit(this::writeLargeBatch);
        }
    }

    private int writeLargeBatch() throws IOException {
        return api().postBinary(
                        "/bulk_add_binary?database_name=watched&collection_name=rows&dim="
                                + DIM
                                + "&n_vectors="
                                + LARGE_ROWS,
                        new byte[LARGE_ROWS * DIM * Float.BYTES])
                .status();
    }

    /** Restarts {@link #singleMember} with default settings and waits until it is ready. */
    void restoreSingleMember(ReplicatedGroup.Steps whileStopped) throws IOException {
        restartSingleMember(whileStopped, Map.of());
        singleMember().awaitReady();
    }

    /** Restarts {@link #singleMember} with other settings. It may never become ready. */
    void restartSingleMember(ReplicatedGroup.Steps whileStopped, Map<String, String> settings)
            throws IOException {
        if (singleMember().isAlive()) singleMember().stop();
        whileStopped.run();
        cluster.reconfigure(singleMember().name(), settings).start();
    }

    /**
     * Flips one bit of a file in the data directory of {@link #singleMember}. A second call
     * restores it.
     */
    void flipBit(String name) throws IOException {
        Path file;
        try (Stream<Path> files = Files.walk(singleMember().dataDirectory())) {
            file =
                    files.filter(each -> each.getFileName().toString().startsWith(name))
                            .min(Path::compareTo)
                            .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(file);
        assertThat(bytes).isNotEmpty();
        bytes[bytes.length / 2] ^= 0x10;
        Files.write(file, bytes);
    }

    @Override
    public void close() {
        clients.shutdownNow();
        cluster.close();
    }
}
