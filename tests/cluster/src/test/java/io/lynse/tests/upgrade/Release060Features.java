package io.lynse.tests.upgrade;

import static io.lynse.tests.upgrade.Release040Features.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.version.FormatLevel;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.upgrade.ContinuousLoad.Operation;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Adds what release 0.6.0 stores in the format versions 16 and 17: removed vectors, mapped graphs,
 * snapshots with both, and erasures. With that release, {@link Release050Features} also writes drop
 * records and the log layout of version 18.
 */
final class Release060Features implements AddedFeatures {
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final EqualCluster cluster;
    private final RoundRobin client;
    private final Release050Features earlier;
    private final IndexedArticles migrated;
    private final ChangingModels models;
    private final FormatLevel level;
    private final List<String> erasureIds = new ArrayList<>();
    private Operation restoreSnapshot = () -> {};
    private boolean rolledBack;

    Release060Features(
            EqualCluster cluster,
            RoundRobin client,
            RoundRobin qdrantClient,
            Release050Features earlier,
            FormatLevel level) {
        this.cluster = cluster;
        this.client = client;
        this.earlier = earlier;
        migrated = new IndexedArticles(qdrantClient, "migrated");
        models = new ChangingModels(client);
        this.level = level;
    }

    @Override
    public void create() throws IOException {
        for (Node node : cluster.nodes()) {
            eventually(() ->
                    assertThat(node.api().clusterInfo().path("format_level").asInt(0))
                            .isEqualTo(level.number()));
        }
        migrated.create();
        reviseAndErase();
        // Without the C2 compiler, only a named vector has a graph file that can be mapped.
        migrated.changeModel("new");
        models.create(cluster.node(0).api());
        earlier.create();
        restoreAndTakeSnapshot();
    }

    @Override
    public List<Operation> operations() {
        var operations = new ArrayList<>(earlier.operations());
        Operation read = migrated::read;
        operations.add(read.thenPause(PAUSE));
        return operations;
    }

    @Override
    public void continueAfterRestart() throws IOException {
        earlier.continueAfterRestart();
        models.changeModel();
        reviseAndErase();
        // A pin delays erasures until its node restarts, so the last upgrade creates none.
        if (!rolledBack) models.checkpoint();
    }

    @Override
    public void continueAfterUpgrade() throws IOException {
        earlier.continueAfterUpgrade();
        restoreAndTakeSnapshot();
    }

    @Override
    public void continueAfterRollback() throws IOException {
        rolledBack = true;
        earlier.continueAfterRollback();
        restoreAndTakeSnapshot();
    }

    @Override
    public void continueAfterFinalization() throws IOException {
        models.changeModel();
        reviseAndErase();
        earlier.continueAfterFinalization();
        restoreAndTakeSnapshot();
        // Every member must complete the erasures of both releases. The backups keep the rows.
        for (String id : erasureIds)
            eventually(() -> assertThat(erasureState(id)).isIn("copies_remain", "awaiting_sweep"));
    }

    @Override
    public List<Operation> backupChecks() {
        var checks = new ArrayList<>(earlier.backupChecks());
        checks.addAll(currentContents());
        return checks;
    }

    @Override
    public void verifyAll() throws IOException {
        earlier.verifyAll();
        for (Operation check : currentContents()) check.run();
    }

    private List<Operation> currentContents() {
        return List.of(migrated.currentContents(), models.currentContents());
    }

    /** The erasure rewrites the segment, with its index files and its mapped graph. */
    private void reviseAndErase() throws IOException {
        migrated.revise();
        erasureIds.add(
                client.call("/erase", migrated.nativeName()).required("erasure_id").asString());
    }

    private String erasureState(String id) throws IOException {
        var request = RequestBodies.merge(migrated.nativeName(), Map.of("erasure_id", id));
        return client.call("/erasure_status", request).required("state").asString();
    }

    /** Restores the snapshot of the previous phase, and takes one for the next phase. */
    private void restoreAndTakeSnapshot() throws IOException {
        restoreSnapshot.run();
        eventually(() -> assertThat(migrated.status()).isEqualTo("green"));
        migrated.currentContents().run();
        restoreSnapshot = migrated.snapshot();
    }
}
