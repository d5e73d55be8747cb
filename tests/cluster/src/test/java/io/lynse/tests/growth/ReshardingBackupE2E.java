package io.lynse.tests.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.backup.BackupClient;
import io.lynse.tests.growth.Items.Row;
import io.lynse.tests.growth.ReshardingDebugger.Point;
import io.lynse.tests.ledger.Version;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Takes backups at each stage of a resharding from one shard group to three, and restores each into
 * a new cluster. Every stage has other rows, so a restore that mixes two stages is detected.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReshardingBackupE2E {
    private static final int GROUPS = 3;
    private static final int ROWS = 400;
    private static final String STORE_VARIABLE = "LYNSE_STORAGE_OBJECT_STORE_DIR";

    /** The content that a restore must have. */
    private record Content(List<Row> rows, Map<String, String> blobs) {
        static Content of(Items items) {
            return new Content(
                    items.rows(Map.of()),
                    items.blobKeys().stream()
                            .collect(Collectors.toMap(key -> key, items::readBlob)));
        }

        void assertStoredIn(Items items) {
            Content actual = of(items);
            FixedContent.assertSameRows(actual.rows, rows);
            assertThat(actual.blobs).isEqualTo(blobs);
        }
    }

    /** One equal node with a directory store. */
    private record Deployment(EqualCluster cluster, Items items, ReshardCommand reshard)
            implements AutoCloseable {
        static Deployment start(String name, Map<String, String> variables) throws IOException {
            int qdrantPort = FreePorts.find(1).getFirst();
            var cluster =
                    new EqualCluster(name, 1, GROUPS, "--qdrant-http-port=" + qdrantPort)
                            .withStore(variables);
            var items = new Items(List.of(cluster.node(0).api()), List.of(Api.at(qdrantPort)));
            cluster.start();
            return new Deployment(
                    cluster,
                    items,
                    new ReshardCommand(cluster.directory(), cluster.node(0), items));
        }

        @Override
        public void close() {
            cluster.close();
        }
    }

    private final Map<String, Content> contents = new HashMap<>();
    private Path stores;
    private FixedContent fixed;

    @BeforeAll
    void reshardAndTakeBackups() throws IOException {
        stores = Repository.freshDirectory("resharding-backup-stores");
        try (var debugger = new ReshardingDebugger();
                var original =
                        Deployment.start(
                                "resharding-backup",
                                Map.of(
                                        STORE_VARIABLE,
                                        stores.resolve("original").toString(),
                                        "LYNSE_JAVA_OPTS",
                                        debugger.javaOptions()))) {
            Items items = original.items();
            fixed = new FixedContent(items, ROWS);
            var changing = new ChangingContent(items, fixed);
            backUp(original, "before", change(changing, items));

            debugger.runTo(Point.PARTLY_COPIED);
            original.reshard().run("--shards", Integer.toString(GROUPS), "--detach");
            debugger.awaitSuspended();
            backUp(original, "copying", change(changing, items));

            continueTo(debugger, Point.BEFORE_SEAL);
            Content sealed = change(changing, items);
            continueTo(debugger, Point.SEALED);
            backUp(original, "sealed", sealed);
            // The groups' restore points are from the last backup, when the target was not open.
            continueTo(debugger, Point.SWITCHED);
            copyStore(original, "switch", sealed);

            Content switched = change(changing, items);
            awaitUploads(original);
            copyStore(original, "writes-after-switch", switched);
            backUp(original, "switched", change(changing, items));

            debugger.release();
            original.reshard().awaitGracePeriod();
            backUp(original, "grace-period", change(changing, items));

            original.reshard().run("--finish");
            original.reshard().awaitEnd();
            backUp(original, "finished", change(changing, items));
            changing.assertStored();
            // The older backups need the files of the dropped source.
            new BackupClient(original.cluster().node(0).api()).run("sweep", Map.of());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"before", "copying", "sealed", "switched", "grace-period", "finished"})
    void aBackupRestoresOneWholeCollection(String backup) throws IOException {
        assertRestores(
                backup,
                Map.of(
                        STORE_VARIABLE,
                        stores.resolve("original").toString(),
                        "LYNSE_RESTORE_FROM_BACKUP",
                        backup));
    }

    @ParameterizedTest
    @ValueSource(strings = {"switch", "writes-after-switch"})
    void theRestorePointsAfterTheSwitchRestoreOneWholeCollection(String store) throws IOException {
        assertRestores(
                store,
                Map.of(
                        STORE_VARIABLE,
                        stores.resolve(store).toString(),
                        "LYNSE_RESTORE_FROM_BUCKET",
                        "true"));
    }

    private void assertRestores(String name, Map<String, String> variables) throws IOException {
        try (var restored = Deployment.start("resharding-restore-" + name, variables)) {
            Items items = restored.items();
            Objects.requireNonNull(contents.get(name)).assertStoredIn(items);
            fixed.assertUnchanged(items);
            fixed.assertDeletedRowsAreRestorable(items);
            int rows = items.rows(Map.of()).size();
            // A generated id must not collide with a restored one.
            items.postBinary(
                    "/bulk_add_binary",
                    "dim=%d&n_vectors=30".formatted(Version.DIMENSION),
                    new byte[30 * Version.DIMENSION * Float.BYTES]);
            Content written = Content.of(items);
            assertThat(written.rows().size()).isEqualTo(rows + 30);

            // The restored cluster completes a resharding that the backup interrupted.
            if (!name.equals("before") && !name.equals("finished"))
                restored.reshard().awaitGracePeriod();
            assertThat(items.groups()).hasSize(name.equals("before") ? 1 : GROUPS);
            written.assertStoredIn(items);
        }
    }

    private static void continueTo(ReshardingDebugger debugger, Point point) {
        debugger.runTo(point);
        debugger.awaitSuspended();
    }

    private static Content change(ChangingContent changing, Items items) {
        changing.writeEachKind();
        return Content.of(items);
    }

    private void backUp(Deployment original, String name, Content content) throws IOException {
        var backups = new BackupClient(original.cluster().node(0).api());
        assertThat(backups.run("create", Map.of("name", name)).has("missing")).isFalse();
        contents.put(name, content);
    }

    private static void awaitUploads(Deployment original) {
        original.items().call("/checkpoint", Map.of());
        // The status reports the last probe, which can predate the last write.
        await().atMost(ReshardCommand.TIMEOUT)
                .during(Duration.ofSeconds(3))
                .until(() ->
                        EqualCluster.status(original.cluster().node(0))
                                        .path("pending_uploads")
                                        .asInt(-1)
                                == 0);
    }

    /** Keeps the store as the loss of every disk would leave it at this moment. */
    private void copyStore(Deployment original, String name, Content content) throws IOException {
        Node node = original.cluster().node(0);
        node.pause();
        try {
            FileSystemUtils.copyRecursively(stores.resolve("original"), stores.resolve(name));
        } finally {
            node.resume();
        }
        contents.put(name, content);
    }
}
