package io.lynse.objectstore.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The primary has dropped collection 2 and the blocks 1 and 30 since the restore point. */
class DroppedDataTest {
    private static final ShardGroupId GROUP = new ShardGroupId("g");
    private static final Epoch EPOCH = new Epoch(3);
    private static final ManifestFile DROPPED = file(5, "collections/2/a");
    private static final ManifestFile SHARED = file(5, "collections/2/b");
    private static final String ABANDONED = file(6, "collections/3/a").key();
    private static final String PLANNED = file(7, "collections/1/c").key();

    private final ObjectStore store;
    private final StoredManifest restorePoint =
            new StoredManifest(
                    "c",
                    GROUP,
                    EPOCH,
                    5,
                    new Lsn(8),
                    Instant.EPOCH,
                    29,
                    List.of(
                            file(5, "catalog"),
                            file(5, "log/1"),
                            file(4, "collections/1/a"),
                            DROPPED,
                            SHARED,
                            new ManifestFile(file(5, "collections/1/b").file(), SHARED.key())),
                    List.of(
                            new ManifestBlock(
                                    "logs", 1, List.of(new ManifestSegment(block(1), 1, 1)))));

    DroppedDataTest(@TempDir Path directory) {
        store = new DirectoryObjectStore(directory);
        restorePoint.objects().forEach(each -> store.put(each.key(), new byte[1]));
        for (String key :
                List.of(
                        ABANDONED,
                        PLANNED,
                        file(6, "catalog").key(),
                        block(20),
                        block(30),
                        block(51))) {
            store.put(key, new byte[1]);
        }
        store.put(restorePoint.key(), restorePoint.encode());
    }

    @Test
    void findsOnlyDroppedDataAndAbandonedUploads() {
        assertThat(find(9))
                .containsExactlyInAnyOrder(block(1), block(30), DROPPED.key(), ABANDONED);
    }

    @Test
    void aBackupKeepsItsObjects() {
        var backup = new StoredBackup("c", "b", Instant.EPOCH, null, List.of(restorePoint));
        store.put(backup.key(), backup.encode());

        assertThat(find(9)).containsExactlyInAnyOrder(block(30), ABANDONED);
    }

    @Test
    void anOutdatedStateFindsNothing() {
        assertThat(find(7)).isEmpty();

        store.put(BucketLayout.blockSegment("c", GROUP, EPOCH.next(), 60, 1), new byte[1]);
        assertThat(find(9)).isEmpty();
    }

    private List<String> find(long lsn) {
        var state =
                new DroppedData(
                        "c",
                        GROUP,
                        EPOCH,
                        Instant.now().plusSeconds(60),
                        new Lsn(lsn),
                        50,
                        Set.of(20L),
                        Set.of("collections/1/"));
        var found = new ArrayList<ObjectInfo>();
        GarbageScan.findDropped(store, state, Set.of(PLANNED), found::addAll);
        return found.stream().map(ObjectInfo::key).toList();
    }

    private static String block(long firstSequence) {
        return BucketLayout.blockSegment("c", GROUP, EPOCH, firstSequence, 1);
    }

    private static ManifestFile file(long serial, String path) {
        var file = new CheckpointFileInfo(path, 1, 1, 1);
        return new ManifestFile(file, BucketLayout.file("c", GROUP, EPOCH, serial, file));
    }
}
