package io.lynse.shard.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.cluster.UploadReport;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.policy.EpochHandover;
import io.lynse.objectstore.restore.RestoreSources;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.shard.restore.ManifestInstaller;
import io.lynse.shard.upload.CheckpointUploader;
import io.lynse.shard.upload.UploadResources;
import io.lynse.storage.transfer.CheckpointReceiver;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.MemberRef;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.Replica;
import io.lynse.wire.v1.UploadCheckpointRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Tests the uploads of a primary. The interval is an hour, so only a test's request uploads. */
class CheckpointUploadIT extends PromotedShard {
    private static final String CLUSTER = "cluster-1";
    private static final ShardGroupId GROUP = new ShardGroupId(RunningShard.GROUP);

    @TempDir Path bucket;
    private FaultyStore store;
    private UploadResources resources;
    private CheckpointUploader uploader;
    private long rows;

    @BeforeEach
    void startUploads() {
        store = new FaultyStore(bucket);
        shard.stub().probe(ProbeRequest.newBuilder().setPacksSupported(true).build());
        resources = resources(Duration.ofHours(1));
        startUploader();
        awaitUploaded();
    }

    private UploadResources resources(Duration interval) {
        return new UploadResources(
                new ConfiguredStore(Optional.of(store), interval, Duration.ZERO, 0));
    }

    @AfterEach
    void stopUploads() {
        uploader.close();
        resources.close();
    }

    @Test
    void uploadsOnlyMissingFilesAndTheManifestLast() {
        write(1);
        uploadNow();
        StoredManifest first = restorePoint();
        write(1);
        assertThat(report().pendingUploads()).isOne();
        assertThat(report().restorePointAge()).isPositive();

        uploader.uploadAfterCheckpoint();
        awaitUploaded();

        assertThat(restorePoint().lsn()).isEqualTo(shard.engine.appliedLsn());
        assertThat(restorePoint().files()).containsAnyElementsOf(first.files());
        assertThat(store.puts).doesNotHaveDuplicates().last().isEqualTo(restorePoint().key());
        assertRestorePointIsComplete();
    }

    @Test
    void smallFilesArePackedOnlyOnceTheClusterSupportsIt() throws IOException {
        uploader.close();
        store.list("").forEach(object -> store.delete(object.key()));
        write(1);
        restartInEpoch(2);
        uploadNow();
        assertThat(restorePoint().objects())
                .hasSameSizeAs(restorePoint().files())
                .hasSizeGreaterThan(5);

        shard.stub().probe(ProbeRequest.newBuilder().setPacksSupported(true).build());
        store.puts.clear();
        write(2);
        uploadNow();
        assertThat(store.puts).hasSizeLessThanOrEqualTo(5);
        assertThat(restorePoint().hasPacks()).isTrue();
        assertRestorePointIsComplete();
    }

    @Test
    void aRestartReusesUnchangedFiles() throws IOException {
        write(1);
        uploadNow();
        StoredManifest before = restorePoint();
        write(1);
        restartInEpoch(2);
        uploadNow();
        assertThat(restorePoint().epoch()).isEqualTo(new Epoch(2));
        assertThat(restorePoint().files()).containsAnyElementsOf(before.files());
        assertRestorePointIsComplete();
    }

    @Test
    void aRestartReusesNothingIfAManifestCanStillArrive() throws IOException {
        write(1);
        uploadNow();
        String oldEpoch = BucketLayout.epochPrefix(CLUSTER, GROUP, new Epoch(1));
        store.beforePut =
                key -> {
                    if (key.startsWith(oldEpoch + "manifests/")) fail(key);
                };
        write(1);
        assertUploadFails(LynseError.Unavailable.class, "injected");
        restartInEpoch(2);
        uploadNow();
        assertThat(restorePoint().files()).noneMatch(file -> file.key().startsWith(oldEpoch));
    }

    @Test
    void aSuccessorsClaimStopsThePublication() {
        StoredManifest before = restorePoint();
        String claim = EpochHandover.claimKey(CLUSTER, GROUP, new Epoch(2));
        store.beforePut =
                key -> {
                    if (BucketLayout.isCatalog(key)) store.put(claim, new byte[1]);
                };
        write(1);
        assertUploadFails(LynseError.Unavailable.class, claim);
        assertThat(restorePoint()).isEqualTo(before);
    }

    @Test
    void anIdlePrimaryReportsAndReplacesVanishedObjects() throws IOException {
        write(1);
        uploadNow();
        stopUploads();
        resources = resources(Duration.ofMillis(10));
        restartInEpoch(2);
        awaitUploaded();
        for (String kind : List.of("-pack-", "/manifests/")) {
            var repair = new CompletableFuture<UploadReport>();
            store.beforePut = _ -> repair.complete(report());
            store.list("").stream()
                    .filter(object -> object.key().contains(kind))
                    .forEach(object -> store.delete(object.key()));
            await().until(repair::isDone);
            assertThat(repair.join().restorePointAge()).isNotEqualTo(Duration.ZERO);
            awaitUploaded();
            assertRestorePointIsComplete();
        }
    }

    @Test
    void objectsAreTransferredConcurrentlyAndRestoredWithOneGetEach(@TempDir Path other)
            throws IOException {
        write(1);
        uploadNow();
        store.beforePut = awaitingSecondRequest();
        write(1);
        uploadNow();
        StoredManifest manifest = restorePoint();
        var gets = new AtomicInteger();
        store.beforeGet = awaitingSecondRequest().andThen(_ -> gets.incrementAndGet());
        try (RunningShard empty = RunningShard.open(other);
                CheckpointReceiver receiver = empty.engine.storage().checkpointReceiver()) {
            assertThat(new ManifestInstaller(store).stage(manifest, null, receiver, () -> false))
                    .isNotNull();
        }
        assertThat(gets).hasValue(manifest.objects().size()).hasValueLessThan(7);
    }

    @Test
    void aCorruptByteInAPackIsDetectedAndCanBeLeftOut(@TempDir Path other) throws IOException {
        write(1);
        uploadNow();
        StoredManifest manifest = restorePoint();
        ManifestFile file =
                manifest.files().stream()
                        .filter(each -> each.offset() > 0)
                        .findFirst()
                        .orElseThrow();
        byte[] pack = Files.readAllBytes(bucket.resolve(file.key()));
        pack[(int) file.offset()] ^= 1;
        Files.write(bucket.resolve(file.key()), pack);
        assertThatThrownBy(() -> manifest.objects().forEach(new BucketReader(store)::verify))
                .hasMessageContaining(file.key());
        var installer = new ManifestInstaller(store);
        String losses = BucketLayout.groupLosses("restored", GROUP);
        try (RunningShard empty = RunningShard.open(other);
                CheckpointReceiver receiver = empty.engine.storage().checkpointReceiver()) {
            assertThatThrownBy(() -> installer.stage(manifest, null, receiver, () -> false))
                    .hasMessageContaining(file.key());
            assertThat(installer.stage(manifest, losses, receiver, () -> false)).isNotNull();
        }
        assertThat(bucket.resolve(losses)).content().contains("docs/articles");
    }

    private static Consumer<String> awaitingSecondRequest() {
        var requests = new AtomicInteger();
        return _ -> {
            requests.incrementAndGet();
            await().until(() -> requests.get() > 1);
        };
    }

    @Test
    void anIdleGroupUploadsNothingAfterARestart() throws IOException {
        write(1);
        String key = uploadNow();
        uploader.close();
        shard.member.close();
        var log = shard.engine.storage().log();
        Lsn checksum = log.lastLsn().next();
        Lsn lastWrite = log.lastLsn();
        log.appendChecksumEntry(checksum, new Epoch(1));
        log.commitUpTo(checksum);
        await().until(() -> log.appliedLsn().equals(checksum));
        assertThat(shard.engine.storage().lastChangeLsn()).isEqualTo(lastWrite);
        store.puts.clear();

        restartInEpoch(2);

        assertThat(uploadNow()).isEqualTo(key);
        assertThat(report().restorePointAge()).isZero();
        assertThat(store.puts).isEmpty();
    }

    @Test
    void aNewEpochUploadsTheWritesThatThePreviousOneDidNot() throws IOException {
        write(1);
        restartInEpoch(2);
        awaitUploaded();
        assertThat(restorePoint().epoch()).isEqualTo(new Epoch(2));
        assertThat(restorePoint().lsn()).isEqualTo(shard.engine.appliedLsn());
        assertRestorePointIsComplete();
    }

    @Test
    void anOutageHoldsNoLeaseAndDrainsWithoutARequest() {
        store.beforePut = CheckpointUploadIT::fail;
        store.beforeList = CheckpointUploadIT::fail;
        write(1);
        assertUploadFails(LynseError.Unavailable.class, "injected");
        write(1);
        int puts = store.puts.size();
        assertUploadFails(LynseError.Unavailable.class, "injected");
        assertThat(store.puts).as("a retry begins with a listing").hasSize(puts);
        assertThat(shard.engine.storage().requireStore().retainedLog().holds().toString())
                .doesNotContain("object store");
        assertThat(report().isFailing()).isTrue();

        store.beforePut = _ -> {};
        store.beforeList = _ -> {};

        awaitUploaded();
        assertThat(restorePoint().lsn()).isEqualTo(shard.engine.appliedLsn());
        assertThat(store.puts).doesNotHaveDuplicates();
    }

    @Test
    void aManifestWhoseResponseWasLostIsNotUploadedAgain() {
        store.afterPut =
                key -> {
                    if (key.contains("/manifests/")) fail(key);
                };
        write(1);
        assertUploadFails(LynseError.Unavailable.class, "injected");
        String lost = store.puts.getLast();
        assertThat(uploadNow()).isEqualTo(lost).isEqualTo(store.puts.getLast());
    }

    @Test
    void anEmptiedStoreReceivesAllFilesAgain() {
        write(1);
        uploadNow();
        store.beforePut = CheckpointUploadIT::fail;
        store.list("").forEach(object -> store.delete(object.key()));
        write(1);
        assertUploadFails(LynseError.Unavailable.class, "injected");
        store.beforePut = _ -> {};
        awaitUploaded();
        assertRestorePointIsComplete();
    }

    @Test
    void lostFilesAreUploadedAgainWithoutAFailure() {
        write(1);
        uploadNow();
        restorePoint().files().forEach(file -> store.delete(file.key()));
        for (int i = 0; i < 9; i++) {
            write(1);
            uploadNow();
        }
        assertRestorePointIsComplete();
    }

    @Test
    void aNewEpochReplacesARestorePointThatLacksAFile() throws IOException {
        write(1);
        uploadNow();
        store.delete(restorePoint().files().getFirst().key());
        restartInEpoch(2);
        awaitUploaded();
        assertRestorePointIsComplete();
    }

    @Test
    void aLostBlockIsReportedUntilItIsPutBackAndFailsNoUpload() throws IOException {
        write(1);
        uploadNow();
        String key = BucketLayout.blockSegment(CLUSTER, GROUP, new Epoch(1), 1, 7);
        var segment = new StoredManifest.ManifestSegment(key, 1, 0);
        var block = new StoredManifest.ManifestBlock("app", 1, List.of(segment));
        var manifest =
                new StoredManifest(
                        CLUSTER,
                        GROUP,
                        new Epoch(1),
                        99,
                        restorePoint().lsn(),
                        Instant.now(),
                        1,
                        restorePoint().files(),
                        List.of(block));
        store.put(manifest.key(), manifest.encode());
        restartInEpoch(2);
        assertThat(uploadNow()).isEqualTo(manifest.key());
        assertThat(report().lastError()).contains(key);
        assertThat(report().restorePointAge()).isNull();

        store.put(key, new byte[1]);
        assertThat(uploadNow()).isEqualTo(manifest.key());
        assertThat(report().lastError()).isEmpty();
    }

    @Test
    void aCorruptFileIsNotUploaded() {
        StoredManifest before = restorePoint();
        write(1);
        var pack = new CompletableFuture<String>();
        store.beforePut =
                key -> {
                    if (key.contains("-pack-") && pack.complete(key)) corruptLargestFile();
                };
        assertUploadFails(LynseError.Unavailable.class, "does not match its checksum");
        assertThat(store.list(pack.join())).isEmpty();
        assertThat(restorePoint()).isEqualTo(before);
    }

    @Test
    void aPrimaryThatIsDeposedDuringAnUploadDoesNotPublish() {
        StoredManifest before = restorePoint();
        write(1);
        var successor = MemberRef.newBuilder().setUri("http://127.0.0.1:1");
        store.afterPut =
                _ ->
                        shard.probe(
                                RunningShard.view(2, 2).toBuilder()
                                        .setPrimary(successor)
                                        .addReplicas(
                                                Replica.newBuilder()
                                                        .setState("active")
                                                        .setMember(
                                                                MemberRef.newBuilder()
                                                                        .setUri(RunningShard.URI)))
                                        .build());
        assertUploadFails(LynseError.Unavailable.class, "no longer the primary");
        assertThat(restorePoint()).isEqualTo(before);
        assertThat(report()).isEqualTo(UploadReport.inactive(store.locate("")));
    }

    @Test
    void aMemberThatLacksWritesOfTheRestorePointDoesNotReplaceIt() throws IOException {
        Lsn ahead = shard.engine.appliedLsn().next();
        var better =
                new StoredManifest(
                        CLUSTER,
                        GROUP,
                        new Epoch(1),
                        99,
                        ahead,
                        Instant.now(),
                        0,
                        List.of(),
                        List.of());
        store.put(better.key(), better.encode());
        restartInEpoch(2);
        assertUploadFails(LynseError.Conflict.class, store.locate(better.key()));

        write(2);
        write(2);
        restartInEpoch(3);
        assertUploadFails(LynseError.Conflict.class, store.locate(better.key()));
        assertThat(uploader.target()).isEmpty();
        assertThat(restorePoint()).isEqualTo(better);

        uploader.allowReplacement();
        assertThat(uploadNow()).isEqualTo(restorePoint().key());
        assertThat(restorePoint().epoch()).isEqualTo(new Epoch(3));
    }

    @Test
    void anAsynchronousFailoverReplacesADiscardedHistoryWithTheSameLsn() throws IOException {
        write(1);
        uploadNow();
        uploader.close();
        restart();
        shard.promoteAfterRestart(2);
        await().until(() -> shard.member.servingFence() != null);
        shard.probe(RunningShard.view(2, 3).toBuilder().setAsync(true).build());
        write(2);
        var discarded =
                new StoredManifest(
                        CLUSTER,
                        GROUP,
                        new Epoch(1),
                        99,
                        shard.engine.appliedLsn(),
                        Instant.now(),
                        0,
                        restorePoint().files(),
                        List.of());
        store.put(discarded.key(), discarded.encode());

        startUploader();

        assertThat(uploadNow()).isEqualTo(restorePoint().key()).isNotEqualTo(discarded.key());
    }

    @Test
    void aHungStoreDelaysNeitherWritesNorShutdown() throws IOException {
        var hanging = new CompletableFuture<String>();
        var release = new CompletableFuture<String>();
        store.beforePut =
                key -> {
                    hanging.complete(key);
                    release.join();
                };
        try {
            write(1);
            Thread.startVirtualThread(uploader::uploadAfterCheckpoint);
            await().until(hanging::isDone);
            write(1);
            shard.engine.checkpoint();
            uploader.close();
            restart();
            assertThat(shard.engine.appliedLsn()).isGreaterThan(restorePoint().lsn());
        } finally {
            release.completeExceptionally(new IllegalStateException("the test has ended"));
        }
    }

    @Test
    void droppingACollectionFreesAStoreThatRefusesEveryPut() throws IOException {
        write(1);
        uploadNow();
        StoredManifest before = restorePoint();
        store.beforePut = CheckpointUploadIT::fail;
        write(1);
        restartInEpoch(2);
        failThreeUploads();
        assertRestorePointIsComplete();

        shard.write(
                2,
                EntryType.DROP_COLLECTION,
                DropCollection.newBuilder().setCollectionId(COLLECTION).build());
        failThreeUploads();

        assertThat(before.files())
                .allSatisfy(file ->
                        assertThat(store.list(file.key()).isEmpty())
                                .isEqualTo(file.file().path().startsWith("collections/7/")));
        assertThat(report().missingObjects()).isPositive();
        var sources = new RestoreSources(store);
        var state = new StoredBackup(CLUSTER, "b", Instant.EPOCH, null, List.of(restorePoint()));
        assertThatThrownBy(() -> sources.requireComplete(state))
                .isInstanceOf(ObjectStoreException.class);

        store.beforePut = _ -> {};
        uploadNow();
        assertRestorePointIsComplete();
        assertThat(report().missingObjects()).isZero();
    }

    private void failThreeUploads() {
        for (int i = 0; i < 3; i++) assertUploadFails(LynseError.Unavailable.class, "injected");
    }

    @Test
    void aNodeWithoutAStoreRejectsTheCall() {
        var request = UploadCheckpointRequest.newBuilder().setFence(RunningShard.fence(1)).build();
        assertRejectedWith(LynseError.Conflict.class, () -> shard.stub().uploadCheckpoint(request));
    }

    private void startUploader() {
        uploader =
                CheckpointUploader.start(
                        resources, shard.engine.storage(), shard.membership, shard.member, () -> 0);
    }

    private void restartInEpoch(long epoch) throws IOException {
        uploader.close();
        restart();
        startUploader();
        shard.promoteAfterRestart(epoch);
        await().until(() -> shard.member.servingFence() != null);
    }

    private void write(long epoch) {
        add(epoch, List.of(RowId.of(rows++)), new float[][] {{1, 2}});
    }

    private String uploadNow() {
        return uploader.uploadNow(Deadline.after(Duration.ofMinutes(1)));
    }

    private UploadReport report() {
        return uploader.report().orElseThrow();
    }

    private void awaitUploaded() {
        await().until(() ->
                Duration.ZERO.equals(report().restorePointAge()) && !report().isFailing());
    }

    private StoredManifest restorePoint() {
        return new BucketReader(store).restorePoint(CLUSTER, GROUP).orElseThrow();
    }

    private void assertRestorePointIsComplete() {
        assertThat(restorePoint().objects())
                .isNotEmpty()
                .allSatisfy(new BucketReader(store)::verify);
    }

    private void assertUploadFails(Class<? extends LynseError> type, String detail) {
        assertThatThrownBy(this::uploadNow)
                .hasMessageContaining(detail)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown -> assertThat(thrown.error()).isInstanceOf(type));
    }

    private void corruptLargestFile() {
        store.beforePut = _ -> {};
        try (Stream<Path> files = Files.walk(directory.resolve("collections"))) {
            Path largest =
                    files.filter(Files::isRegularFile)
                            .max(Comparator.comparingLong(file -> file.toFile().length()))
                            .orElseThrow();
            try (var file = new RandomAccessFile(largest.toFile(), "rw")) {
                file.seek(file.length() / 2);
                int original = file.read();
                file.seek(file.length() / 2);
                file.write(original ^ 1);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void fail(String key) {
        throw new ObjectStoreException(
                ObjectStoreException.StoreFailure.UNAVAILABLE, "injected failure at " + key, null);
    }
}
