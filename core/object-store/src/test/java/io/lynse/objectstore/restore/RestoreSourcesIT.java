package io.lynse.objectstore.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredRestorePlan;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

class RestoreSourcesIT {
    private static final ShardGroupId GROUP = BucketLayout.STANDALONE_GROUP;
    private static final Instant NOW = Instant.ofEpochSecond(1000);

    private final ObjectStore store;
    private final RestoreSources sources;

    RestoreSourcesIT(@TempDir Path directory) {
        store = new DirectoryObjectStore(directory);
        sources = new RestoreSources(store);
    }

    @Test
    void anEmptyPrefixOrAnUnknownBackupIsAnError() {
        for (String backup : List.of("", "nightly", "a/latest", "../x y")) {
            assertThatThrownBy(() -> sources.select(backup, NOW))
                    .isInstanceOf(ObjectStoreException.class);
        }
    }

    @Test
    void unrelatedClustersMustBeNamed() {
        StoredManifest first = publish(store, "a", 1, 1);
        assertThat(sources.select("", NOW).manifests()).containsExactly(first);
        StoredManifest second = publish(store, "b", 1, 1);
        assertThatThrownBy(() -> sources.select("", NOW))
                .hasMessageContainingAll("cluster a", "cluster b", "CLUSTER/latest");
        assertThat(sources.select("b/latest", NOW).manifests()).containsExactly(second);
    }

    @Test
    void aDrillOfAnOlderBackupNeverReplacesItsSource() {
        StoredManifest backedUp = publish(store, "a", 1, 1);
        StoredManifest newest = publish(store, "a", 2, 1);
        var plan =
                new StoredRestorePlan(
                        "drill", NOW, new StoredBackup("a", "b", NOW, null, List.of(backedUp)));
        store.put(plan.key(), plan.encode());
        publish(store, "drill", 1, 1);
        assertThatThrownBy(() -> sources.select("", NOW))
                .hasMessageContainingAll(
                        "--restore-from-backup a/latest", "--restore-from-backup drill/latest");
        assertThat(sources.select("a/latest", NOW).manifests()).containsExactly(newest);
    }

    @Test
    void aRestoreOfTheNewestStateIsAChoiceOnlyAfterItsOwnWrites() {
        StoredManifest newest = publish(store, "a", 1, 1);
        var plan = new StoredRestorePlan("b", NOW, sources.select("", NOW));
        store.put(plan.key(), plan.encode());
        publish(store, "b", 1, 1);
        assertThat(sources.select("", NOW).manifests()).containsExactly(newest);
        publish(store, "b", 2, 1);
        assertThatThrownBy(() -> sources.select("", NOW))
                .hasMessageContainingAll("a/latest", "b/latest");
    }

    @Test
    void anOlderManifestReplacesACorruptOneOnlyIfTheLossIsAccepted() {
        StoredManifest older = publish(store, "a", 1, 1);
        String corrupt = publish(store, "a", 2, 1).key();
        store.put(corrupt, new byte[3]);
        assertThatThrownBy(() -> sources.select("", NOW))
                .hasMessageContainingAll(corrupt, "--accept-data-loss");
        var accepting = new RestoreSources(store, true);
        assertThat(accepting.select("", NOW).manifests()).containsExactly(older);
        assertThat(accepting.skipped()).singleElement().asString().contains(corrupt);
    }

    @Test
    void theSearchForAnOlderManifestSkipsCorruptOnes() {
        StoredManifest oldest = publish(store, "a", 1, 1);
        StoredManifest known = publish(store, "a", 2, 2);
        store.put(publish(store, "a", 3, 2).key(), new byte[3]);
        StoredManifest newest = publish(store, "a", 4, 3);
        assertThat(sources.newestBefore(newest, _ -> true)).contains(known);
        assertThat(sources.newestBefore(newest, oldest::equals)).contains(oldest);
        assertThat(sources.newestBefore(newest, newest::equals)).isEmpty();
    }

    @Test
    void onlyThePrefixesOwnerAndItsSuccessorsUpload() {
        publish(new GuardedObjectStore(store), "a", 1, 1);
        publish(new GuardedObjectStore(store), "a", 2, 1);
        var guarded = new GuardedObjectStore(store);
        assertThatThrownBy(() -> publish(guarded, "b", 1, 1))
                .hasMessageContainingAll("belongs to cluster a", "another prefix");
        assertThat(store.list("b/")).isEmpty();

        var plan = new StoredRestorePlan("b", NOW, sources.select("", NOW));
        guarded.put(plan.key(), plan.encode());
        StoredManifest successor = publish(guarded, "b", 1, 1);
        assertThat(new BucketReader(store).restorePoint("b", GROUP)).contains(successor);
    }

    private static StoredManifest publish(
            ObjectStore target, String cluster, long serial, long collection) {
        var epoch = new Epoch(1);
        List<ManifestFile> files =
                Stream.of(collection, Long.MAX_VALUE)
                        .map(id ->
                                new CheckpointFileInfo(
                                        "collections/" + id + "/segments_1", 0, 0, 0))
                        .map(file ->
                                new ManifestFile(
                                        file,
                                        BucketLayout.file(cluster, GROUP, epoch, serial, file)))
                        .toList();
        var manifest =
                new StoredManifest(
                        cluster, GROUP, epoch, serial, new Lsn(serial), NOW, 0, files, List.of());
        target.put(manifest.key(), manifest.encode());
        return manifest;
    }
}
