package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.objectstore.backup.BackupCatalog;
import io.lynse.objectstore.backup.GarbageSweep;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.EncodedBackup;
import io.lynse.objectstore.layout.LostObjects;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.restore.LossReports;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.streams.StreamSalvage;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Uploads share the lists of remote blocks, and survive their loss. */
class BlockListsIT {
    /** Enough for more than one page. */
    private static final int BLOCKS = 120;

    private static final Map<String, ?> RESTORE = Map.of("lynse.restore.from-bucket", true);
    private static final Map<String, ?> SALVAGE =
            Map.of("lynse.restore.from-bucket", true, "lynse.restore.accept-data-loss", true);

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(ints = {BLOCKS / 10, BLOCKS})
    void anUploadDoesNotRepeatTheRemoteBlocksEvenAfterARestart(int blocks) throws IOException {
        RemoteMonth month = load(blocks);
        StoredManifest before = restorePoint();
        try (Server node = start("node", Map.of())) {
            RemoteMonth.writeAndUpload(node.api());
        }

        StoredManifest after = restorePoint();
        long added =
                after.files().stream()
                        .filter(file -> !before.files().contains(file))
                        .map(ManifestFile::file)
                        .filter(file ->
                                file.isBlockList()
                                        || (StreamSalvage.isStreamFile(file.path())
                                                && !StreamSalvage.isSegment(file.path())))
                        .mapToLong(CheckpointFileInfo::bytes)
                        .sum();
        assertThat(after.lsn()).isGreaterThan(before.lsn());
        assertThat(added + Files.size(bucket().resolve(after.key()))).isLessThan(2500);
        assertThat(after.blocks()).hasSize(blocks + 1);
        sweep();
        assertThat(restoredEvents(RESTORE)).isEqualTo(month.events());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSweepDeletesNothingUntilThePrimaryHasReplacedALostList(boolean corrupt)
            throws IOException {
        load(3);
        StoredManifest intact = restorePoint();
        lose(intact.blockLists().getFirst(), corrupt);
        List<ObjectInfo> objects = store().list("");

        assertThatThrownBy(this::sweep).hasMessageContaining(intact.blockLists().getFirst().key());
        assertThatThrownBy(() -> backUp(restorePoint())).isInstanceOf(ObjectStoreException.class);
        assertThat(store().list("")).isEqualTo(objects);

        try (Server _ = start("node", Map.of())) {
            await().until(() -> restorePoint().unreadLists().isEmpty());
            lose(restorePoint().blockLists().getFirst(), corrupt);
            await("the periodic check").until(() -> restorePoint().unreadLists().isEmpty());
        }
        sweep();
        assertThat(restorePoint().blocks()).isEqualTo(intact.blocks());
        assertThat(LostObjects.find(store(), restorePoint())).isEmpty();
    }

    @Test
    void aLostListCostsNoEventAndALostBlockFileOnlyItsBlocks() throws IOException {
        RemoteMonth month = load(BLOCKS);
        StoredManifest manifest = restorePoint();
        lose(manifest.blockLists().getLast(), true);
        assertThatThrownBy(() -> start("restored", RESTORE).close())
                .hasStackTraceContaining(manifest.blockLists().getLast().key());
        lose(
                manifest.files().stream()
                        .filter(file -> StreamSalvage.isBlockFile(file.file().path()))
                        .findFirst()
                        .orElseThrow(),
                false);
        var firstPage = new ArrayList<ManifestBlock>();
        reader().readBlockLists(manifest.blockLists().subList(0, 1), firstPage::addAll);
        int lost = RemoteMonth.of(firstPage.size()).events();

        assertThat(restoredEvents(SALVAGE)).isPositive().isEqualTo(month.events() - lost);
        assertThat(
                        reader().clusterIds().stream()
                                .flatMap(id -> LossReports.read(store(), id).stream()))
                .anyMatch(loss -> loss.contains(lost + " log events"));
    }

    @Test
    void aBackupKeepsTheBlocksOfADroppedStreamUntilItIsDeleted() throws IOException {
        load(3);
        StoredManifest kept = restorePoint();
        backUp(kept);
        try (Server node = start("node", Map.of())) {
            StreamCoordinators.drop(node.api(), "main").orFail("drop");
            RemoteMonth.writeAndUpload(node.api());
        }

        sweep();
        assertThat(bucket().resolve(kept.key())).doesNotExist();
        StoredManifest copy = reader().manifestOrCopy(kept.key());
        assertThat(copy.blocks()).isEqualTo(kept.blocks());
        assertThat(copy.files())
                .isEqualTo(
                        kept.files().stream().filter(each -> !each.file().isBlockList()).toList());
        assertThat(copy.objects()).allSatisfy(reader()::verify);

        new BackupCatalog(store()).delete(kept.cluster(), "kept");
        sweep();
        assertThat(store().list("")).noneMatch(object -> object.key().contains("block"));
    }

    private RemoteMonth load(int blocks) throws IOException {
        try (Server node = start("node", Map.of())) {
            RemoteMonth.writeAndUpload(node.api());
        }
        RemoteMonth month = RemoteMonth.of(blocks);
        month.addTo(directory.resolve("node"), bucket());
        try (Server node = start("node", Map.of())) {
            RemoteMonth.writeAndUpload(node.api());
        }
        return month;
    }

    private long restoredEvents(Map<String, ?> flags) throws IOException {
        try (Server node = start("restored", flags)) {
            await().atMost(Server.TIMEOUT).until(() -> LynseProcess.isReady(node.api()));
            return new NumberedEvents(node.api(), "main").count();
        }
    }

    private void lose(ManifestFile file, boolean corrupt) {
        if (corrupt) store().put(file.key(), new byte[(int) file.objectBytes()]);
        else store().delete(file.key());
    }

    private void backUp(StoredManifest manifest) {
        new BackupCatalog(store())
                .publish(
                        EncodedBackup.of(
                                manifest.cluster(),
                                "kept",
                                Instant.now(),
                                null,
                                Stream.of(manifest)));
    }

    private void sweep() {
        new GarbageSweep(store(), Duration.ZERO)
                .run(reader().clusterIds().getFirst(), Instant.now().plusSeconds(60), _ -> {});
    }

    private StoredManifest restorePoint() {
        return reader().restorePoint(
                        reader().clusterIds().getFirst(), BucketLayout.STANDALONE_GROUP)
                .orElseThrow();
    }

    private Server start(String name, Map<String, ?> flags) {
        return Server.node(
                directory.resolve(name),
                "127.0.0.1",
                FreePorts.find(1).getFirst(),
                RequestBodies.merge(
                        Map.of(
                                "lynse.store.directory",
                                bucket().toString(),
                                "lynse.store.upload-interval",
                                "200ms"),
                        flags));
    }

    private Path bucket() {
        return directory.resolve("store");
    }

    private ObjectStore store() {
        return new DirectoryObjectStore(bucket());
    }

    private BucketReader reader() {
        return new BucketReader(store());
    }
}
