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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    void aLostBlockListOfItsOwnHorizonStopsTheScan() {
        StoredManifest horizon = withLostList("source", 9);
        store.delete(manifest("source", 2, false).key());
        publish(horizon);

        assertThatThrownBy(this::garbage)
                .hasMessageContaining(horizon.unreadLists().getFirst().key());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoreThatLacksABlockListKeepsOnlyTheBlocksThatPrecedeIt(boolean hasUploaded) {
        String later = BucketLayout.blockSegment("source", GROUP, EPOCH, 2, 1);
        store.put(later, new byte[1]);
        store.put(BucketLayout.blockSummary(BLOCK), new byte[1]);
        restore("abandoned", withLostList("source", 1));
        if (hasUploaded) publish(withLostList("abandoned", 9));

        assertThat(garbage()).containsExactly(later);

        var dropped = new ArrayList<ObjectInfo>();
        GarbageScan.findDropped(
                store,
                new DroppedData(
                        "source", GROUP, EPOCH, Instant.EPOCH, new Lsn(2), 9, Set.of(), Set.of()),
                Set.of(),
                dropped::addAll);
        assertThat(dropped).extracting(ObjectInfo::key).containsExactly(later);
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "other"})
    void aLostBlockListOfASiblingOrAnAncestorKeepsNothing(String parent) {
        restore("other", withLostList("first", 9));
        publish(withLostList("other", 9));
        // The cluster "first" could be an import of this cluster's directories.
        assertThat(garbage()).isEmpty();

        restore("source", withLostList(parent, 9));
        assertThat(garbage()).containsExactly(BLOCK);
    }

    private void restore(String cluster, StoredManifest from) {
        var plan =
                new StoredRestorePlan(
                        cluster,
                        Instant.EPOCH,
                        new StoredBackup(from.cluster(), "b", Instant.EPOCH, null, List.of(from)));
        store.put(plan.key(), plan.encode());
    }

    private static StoredManifest withLostList(String cluster, long lastSequence) {
        UploadPlan upload =
                UploadPlan.start(cluster, GROUP, EPOCH)
                        .next(List.of(BlockList.of(List.of()).file()), PackPolicy.NO_PACKS);
        return upload.omitting(Set.of(upload.missing().getFirst().key()))
                .manifest(new Lsn(1), Instant.EPOCH, lastSequence, List.of());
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
