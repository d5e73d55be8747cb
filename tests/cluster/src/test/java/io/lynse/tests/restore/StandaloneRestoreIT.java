package io.lynse.tests.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.model.collection.CollectionName;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.vectors.RowModel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

class StandaloneRestoreIT {
    private static final Map<String, Object> RESTORE = Map.of("lynse.restore.from-bucket", true);

    @TempDir Path directory;

    @Test
    void anEmptyNodeRestoresOnlyOnRequestAndOnlyFromIntactObjects() throws IOException {
        SampleData.Answers expected;
        RowModel changedRows;
        try (Server node = start("lost", Map.of())) {
            var data = new SampleData(node.api());
            data.load();
            changedRows = new RowModel(node, new CollectionName("db", "changed"));
            changedRows.changeRandomly();
            changedRows.flush();
            changedRows.changeRandomly();
            changedRows.flush();
            data.upload();
            expected = data.answers();
        }
        assertThatThrownBy(() -> start("new", Map.of()).close())
                .hasStackTraceContaining("--restore-from-bucket")
                .hasStackTraceContaining("another prefix");

        var reader = new BucketReader(new DirectoryObjectStore(directory.resolve("store")));
        StoredManifest manifest =
                reader.restorePoint(reader.clusterIds().getFirst(), BucketLayout.STANDALONE_GROUP)
                        .orElseThrow();
        String key = manifest.files().getFirst().key();
        Path object = directory.resolve("store").resolve(key);
        byte[] intact = Files.readAllBytes(object);
        Files.write(object, new byte[intact.length]);
        try (Server node = start("new", RESTORE)) {
            var data = new SampleData(node.api());
            await().atMost(Server.TIMEOUT)
                    .until(() -> data.shape().error().contains(key + " is corrupt"));
            assertThat(data.events().send(0, 1, null).status()).isEqualTo(503);
            assertThat(node.api().get("/readyz").status()).isEqualTo(503);
            assertThat(node.api().get("/ready").status()).isEqualTo(503);
            assertThat(node.api().get("/console/").status()).isEqualTo(200);
        }

        Files.write(object, intact);
        Path plan =
                directory
                        .resolve("store")
                        .resolve(
                                reader.clusterIds().stream()
                                        .flatMap(id -> reader.restorePlan(id).stream())
                                        .findFirst()
                                        .orElseThrow()
                                        .key());
        byte[] planBytes = Files.readAllBytes(plan);
        Files.write(plan, new byte[planBytes.length]);
        assertThatThrownBy(() -> start("new", Map.of()).close())
                .as("an unfinished restore does not start empty if the store cannot be read")
                .hasStackTraceContaining("restore-plan");
        Files.write(plan, planBytes);

        // The stored plan resumes the restore, even without the flag.
        try (Server node = start("new", Map.of())) {
            var data = new SampleData(node.api());
            data.awaitReady();
            changedRows.verify(node);
            assertThat(data.answers()).isEqualTo(expected);
            assertThat(data.status().at("/restore/groups/0/complete_until").asString())
                    .isEqualTo(manifest.completeUntil().toString());
            data.assertAcceptsWrites("later");
            expected = data.answers();
        }
        try (Server node = start("new", RESTORE)) {
            assertThat(new SampleData(node.api()).answers()).isEqualTo(expected);
        }
    }

    private Server start(String name, Map<String, ?> properties) {
        return Server.node(
                directory.resolve(name),
                "127.0.0.1",
                FreePorts.find(1).getFirst(),
                RequestBodies.merge(
                        Map.of(
                                "lynse.store.directory",
                                directory.resolve("store").toString(),
                                "lynse.store.upload-interval",
                                "200ms"),
                        properties));
    }
}
