package io.lynse.shard.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.storage.transfer.CheckpointReceiver;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** A failed restore names the object and leaves the replica empty. */
class ManifestInstallerIT {
    private static final ShardGroupId GROUP = new ShardGroupId("sg0");
    private static final Epoch EPOCH = new Epoch(1);
    private static final CheckpointFileInfo CATALOG = new CheckpointFileInfo("catalog", 4, 4, 1234);
    private static final String FILE_KEY = BucketLayout.file("old", GROUP, EPOCH, 1, CATALOG);
    private static final String BLOCK_KEY = BucketLayout.blockSegment("old", GROUP, EPOCH, 1, 7);

    @Test
    void aMissingTruncatedOrCorruptObjectIsNamed(@TempDir Path directory) {
        var store = new DirectoryObjectStore(directory.resolve("store"));
        try (Engine engine =
                Engine.open(
                        EngineSettings.builder(directory.resolve("data")).warmUp(false).build())) {
            assertFails(store, engine, BLOCK_KEY, "does not exist");
            store.put(BLOCK_KEY, new byte[7]);
            assertFails(store, engine, BLOCK_KEY, "7 bytes instead of 8");
            store.put(BLOCK_KEY, new byte[8]);
            assertFails(store, engine, FILE_KEY, "does not exist");
            store.put(FILE_KEY, new byte[3]);
            assertFails(store, engine, FILE_KEY, "3 bytes instead of 4");
            store.put(FILE_KEY, new byte[4]);
            assertFails(store, engine, FILE_KEY, "checksum mismatch");
        }
    }

    private static void assertFails(ObjectStore store, Engine engine, String key, String reason) {
        var manifest =
                new StoredManifest(
                        "old",
                        GROUP,
                        EPOCH,
                        1,
                        new Lsn(5),
                        Instant.EPOCH,
                        9,
                        List.of(new ManifestFile(CATALOG, FILE_KEY)),
                        List.of(
                                new ManifestBlock(
                                        "app", 1, List.of(new ManifestSegment(BLOCK_KEY, 8, 0)))));
        try (CheckpointReceiver receiver = engine.storage().checkpointReceiver()) {
            assertThatThrownBy(() ->
                            new ManifestInstaller(store)
                                    .stage(manifest, null, receiver, () -> false))
                    .isInstanceOf(ObjectStoreException.class)
                    .hasMessageContainingAll(store.locate(key), reason);
        }
        assertThat(engine.lastLsn()).isEqualTo(Lsn.NONE);
        assertThat(engine.quarantine()).isNull();
    }
}
