package io.lynse.objectstore.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BlockList;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.layout.StoredRestorePlan;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.objectstore.store.ObjectStoreException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** In the cluster "source", one block has expired. Other objects decide whether it is garbage. */
class GarbageScanTest {
    private static final ShardGroupId GROUP = new ShardGroupId("g");
    private static final Epoch EPOCH = new Epoch(1);
    private static final String BLOCK = BucketLayout.blockSegment("source", GROUP, EPOCH, 1, 1);

    private final ObjectStore store;

    GarbageScanTest(@TempDir Path directory) {
        store = new DirectoryObjectStore(directory);
        store.put(BLOCK, new byte[1]);
        publish(manifest("source", 2, false));
    }

    @Test
    void aBackupOfAnotherClusterKeepsTheBlock() {
        StoredBackup backup = backup("imported");
        store.put(backup.key(), backup.encode());
        assertThat(garbage()).isEmpty();
        store.delete(backup.key());
        assertThat(garbage()).containsExactly(BLOCK);
    }

    @Test
    void aRestoredClusterKeepsTheBlockUntilItHasDeletedItsLastReference() {
        var plan = new StoredRestorePlan("successor", Instant.EPOCH, backup("source"));
        store.put(plan.key(), plan.encode());
        assertThat(garbage()).isEmpty();

        StoredManifest first = manifest("successor", 1, true);
        publish(first);
        publish(manifest("successor", 2, false));
        assertThat(garbage()).isEmpty();

        store.delete(first.key());
        assertThat(garbage()).containsExactly(BLOCK);
    }

    @Test
    void aCorruptBackupStopsTheScan() {
        String key = BucketLayout.backup("source", "b");
        store.put(key, new byte[20]);
        assertThatThrownBy(this::garbage)
                .isInstanceOf(ObjectStoreException.class)
                .hasMessageContaining(key);
    }

    @Test
    void aLostBlockListOfAnotherClusterStopsTheScanUnlessThatClusterIsAnAncestor() {
        var plan = new StoredRestorePlan("other", Instant.EPOCH, backup("first"));
        store.put(plan.key(), plan.encode());
        UploadPlan upload =
                UploadPlan.start("other", GROUP, EPOCH)
                        .next(List.of(BlockList.of(List.of()).file()), PackPolicy.NO_PACKS);
        String list = upload.missing().getFirst().key();
        publish(upload.omitting(Set.of(list)).manifest(new Lsn(1), Instant.EPOCH, 9, List.of()));
        assertThatThrownBy(this::garbage).hasMessageContaining(list);

        var own = new StoredRestorePlan("source", Instant.EPOCH, backup("other"));
        store.put(own.key(), own.encode());
        assertThat(garbage()).containsExactly(BLOCK);
    }

    private List<String> garbage() {
        Instant later = Instant.now().plus(Duration.ofDays(2));
        var garbage = new ArrayList<ObjectInfo>();
        GarbageScan.find(store, "source", later, Duration.ofDays(1), garbage::addAll);
        return garbage.stream().map(ObjectInfo::key).toList();
    }

    private void publish(StoredManifest manifest) {
        store.put(manifest.key(), manifest.encode());
    }

    private static StoredBackup backup(String cluster) {
        return new StoredBackup(
                cluster, "b", Instant.EPOCH, null, List.of(manifest(cluster, 1, true)));
    }

    private static StoredManifest manifest(String cluster, long serial, boolean hasBlock) {
        var block = new ManifestBlock("logs", 1, List.of(new ManifestSegment(BLOCK, 1, 1)));
        return new StoredManifest(
                cluster,
                GROUP,
                EPOCH,
                serial,
                new Lsn(serial),
                Instant.EPOCH,
                9,
                List.of(),
                hasBlock ? List.of(block) : List.of());
    }
}
