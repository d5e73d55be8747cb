package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.backup.BackupClient;

import org.awaitility.core.ThrowingRunnable;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Uses what release 0.4.0 stores in the format versions 11 to 13: {@link NumberedDocuments}, a
 * changed replication factor, a finished and an unfinished resharding, spread log events, content
 * ids, a LogQL alert rule and an expiry hold. That release also writes a snapshot and a backup. A
 * {@link Tenant} uses a limited key.
 */
final class Release040Features implements AddedFeatures {
    /** The nodes keep this setting, so only the metadata has the raised factor. */
    static final Map<String, String> VARIABLES = Map.of("LYNSE_CLUSTER_REPLICATION_FACTOR", "2");

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int FACTOR = 3;
    private static final Map<String, ?> BACKUP = Map.of("name", "before-the-upgrade");
    private static final Map<String, ?> EXPIRING =
            Map.of("database_name", "shop", "collection_name", "expiring");

    /** A request with this many events of one host is spread, and seals its block. */
    private static final int BUSY_BATCH = 200;

    /**
     * Members of release 0.5.0 or older keep the first keys only for 65,536 entries of any kind.
     */
    private static final Duration WRITE_PAUSE = Duration.ofMillis(400);

    private final EqualCluster cluster;
    private final RoundRobin client;
    private final NumberedAlerts alerts;
    private final NumberedDocuments documents;
    private final NumberedRows resharded;
    private final NumberedLogs sliced;
    private final NumberedLogs busyHost;
    private final Tenant tenant;

    Release040Features(
            EqualCluster cluster,
            RoundRobin client,
            RoundRobin qdrantClient,
            NumberedAlerts alerts) {
        this.cluster = cluster;
        this.client = client;
        this.alerts = alerts;
        documents = new NumberedDocuments(client, qdrantClient);
        resharded = new NumberedRows(client, "resharded", "FLAT-L2");
        sliced = NumberedLogs.inTimeSlices(client);
        busyHost = NumberedLogs.ofBusyHost(client);
        tenant = new Tenant(client);
    }

    @Override
    public void create() throws IOException {
        tenant.create();
        createExpiringRows();
        raiseReplicationFactor();

        firstNode()
                .callWithRetry(
                        "/required_collection",
                        resharded.request(Map.of("dim", NumberedRows.DIMENSION, "shards", 1)));
        resharded.create(firstNode(), 200);
        reshard(resharded.request(Map.of()), 3);
        finishResharding(resharded.request(Map.of()));

        documents.create(200);
        // The grace period lasts beyond the upgrade.
        reshard(NumberedDocuments.NATIVE_NAME, 2);

        for (Node node : cluster.nodes()) {
            eventually(() ->
                    assertThat(node.api().clusterInfo().findPath("sliced_from_millis").asLong(0))
                            .isPositive());
        }
        sliced.ingest(500);
        for (int request = 0; request < 4; request++) busyHost.ingest(BUSY_BATCH);
        alerts.createLogQlRule();
        eventually(this::assertExpiredRowIsKept);
        new BackupClient(firstNode()).run("create", BACKUP);
    }

    @Override
    public List<ContinuousLoad.Operation> operations() {
        return List.of(
                () -> {
                    documents.add(2);
                    documents.read();
                    resharded.add(4);
                    resharded.read();
                    LockSupport.parkNanos(WRITE_PAUSE.toNanos());
                },
                () -> {
                    sliced.ingest(4);
                    // Both releases must select the same group and content id for a retry.
                    sliced.push(sliced.count() - 4, sliced.count());
                },
                () -> {
                    sliced.queryLogQl();
                    busyHost.sendRaw(0, BUSY_BATCH);
                    busyHost.query();
                    tenant.verify();
                    LockSupport.parkNanos(WRITE_PAUSE.toNanos());
                });
    }

    @Override
    public void continueAfterFinalization() throws IOException {
        finishResharding(NumberedDocuments.NATIVE_NAME);
        documents.restoreSnapshot();
        new BackupClient(firstNode()).run("verify", BACKUP);
    }

    @Override
    public void verifyAll() throws IOException {
        // The old release recorded these content ids and keys.
        sliced.push(0, 500);
        for (int first = 0; first < busyHost.count(); first += BUSY_BATCH)
            busyHost.sendRaw(first, first + BUSY_BATCH);
        sliced.verifyAll();
        sliced.queryLogQl();
        busyHost.verifyAll();
        documents.verifyAll();
        resharded.verifyAll();
        tenant.verify();
        assertExpiredRowIsKept();
        assertThat(get("/cluster_info?tables=false").at("/topology/replication_factor").asInt())
                .isEqualTo(FACTOR);
    }

    void restoreSnapshot() throws IOException {
        documents.restoreSnapshot();
    }

    /** Returns the check that a backup must pass if it begins after this call. */
    ContinuousLoad.Operation backupCheck() {
        int points = documents.count();
        int rows = resharded.count();
        int entries = sliced.count();
        return () -> {
            documents.verifyFirst(points);
            resharded.verifyFirst(rows);
            sliced.verifyFirst(entries);
            busyHost.verifyAll();
            tenant.verify();
            assertExpiredRowIsKept();
        };
    }

    private void raiseReplicationFactor() throws IOException {
        JsonNode change =
                client.call(
                        "/cluster/set-replication-factor",
                        Map.of("replication_factor", FACTOR, "confirm", true));
        assertThat(change.required("changed").asBoolean()).isTrue();
        for (Node node : cluster.nodes()) {
            eventually(() ->
                    assertThat(node.api().clusterInfo().required("shard_groups"))
                            .allMatch(group -> group.required("replicas").size() == FACTOR - 1));
            EqualCluster.awaitHealthy(node, cluster.nodes().size());
        }
    }

    private void reshard(Map<String, ?> collection, int shards) throws IOException {
        JsonNode plan =
                client.call(
                        "/cluster/reshard",
                        RequestBodies.merge(collection, Map.of("shards", shards)));
        assertThat(plan.required("started").asBoolean()).isTrue();
        eventually(() -> assertThat(reshardingStages()).containsExactly("grace_period"));
    }

    private void finishResharding(Map<String, ?> collection) throws IOException {
        client.call("/cluster/reshard/finish", collection);
        eventually(() -> assertThat(reshardingStages()).isEmpty());
    }

    private List<String> reshardingStages() throws IOException {
        return get("/cluster/reshard").required("reshardings").findValuesAsString("stage");
    }

    private void createExpiringRows() throws IOException {
        firstNode()
                .callWithRetry(
                        "/required_collection",
                        RequestBodies.merge(
                                EXPIRING,
                                Map.of("dim", 1, "expire_field", "until", "auto_compact", true)));
        var fields =
                List.of(
                        Map.of("until", "2020-01-01T00:00:00Z"),
                        Map.of("until", "2200-01-01T00:00:00Z"));
        var rows =
                Map.of(
                        "ids",
                        List.of(0, 1),
                        "vectors",
                        List.of(List.of(0), List.of(1)),
                        "fields",
                        fields);
        client.call("/add", RequestBodies.merge(EXPIRING, rows));
    }

    /** Without the expiry hold, an automatic compaction could remove the deleted row. */
    private void assertExpiredRowIsKept() throws IOException {
        assertThat(client.call("/list_deleted_ids", EXPIRING).required("ids"))
                .map(JsonNode::asInt)
                .containsExactly(0);
    }

    private JsonNode get(String path) throws IOException {
        return client.send("GET", path, Map.of(), new byte[0], 200).params();
    }

    private Api firstNode() {
        return cluster.node(0).api();
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(250)).untilAsserted(assertion);
    }
}
