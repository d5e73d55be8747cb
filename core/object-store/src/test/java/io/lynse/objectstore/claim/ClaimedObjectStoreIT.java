package io.lynse.objectstore.claim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ForwardingObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;

class ClaimedObjectStoreIT {
    private static final String IMAGE = BucketLayout.image("c", 1);
    private static final String HOLD = BucketLayout.sweepHold("c");

    private final Path directory;
    private final ObjectStore store;

    ClaimedObjectStoreIT(@TempDir Path directory) {
        this.directory = directory;
        store = new DirectoryObjectStore(directory.resolve("store"));
        ClaimedObjectStore.createAnchor(directory.resolve("original"));
        start("original").put(IMAGE, new byte[1]);
    }

    @Test
    void aRestartedNodeKeepsOneClaim() {
        start("original").put(IMAGE, new byte[1]);
        start("original").renew();
        assertThat(store.list("c/directories/")).hasSize(1);
    }

    @Test
    void aCopyChangesNothingUntilItTakesOver() throws IOException {
        copy();
        ClaimedObjectStore copy = start("copy");
        List<ObjectStore.ObjectInfo> before = store.list("");
        assertReadOnly(copy);
        assertThat(store.list("")).isEqualTo(before);
        ClaimedObjectStore original = start("original");
        original.put(IMAGE, new byte[1]);

        Files.createFile(directory.resolve("copy.takeover"));
        copy.put(IMAGE, new byte[1]);
        assertThat(copy.readOnlyReason()).isEmpty();
        assertThat(directory.resolve("copy.takeover")).doesNotExist();
        assertReadOnly(original);
        assertThat(store.list(HOLD)).hasSize(1);
    }

    @Test
    void aVolumeSnapshotFromBeforeTheFirstClaimIsDetected() throws IOException {
        Files.delete(directory.resolve("original.claim"));
        assertReadOnly(start("original"));
    }

    @Test
    void aCopyWithANewNodeIdIsAnotherDirectory() throws IOException {
        copy();
        ClaimedObjectStore copy = start("copy");
        assertReadOnly(copy);
        Files.writeString(directory.resolve("copy"), "another id");
        copy.put(IMAGE, new byte[1]);
        start("original").put(IMAGE, new byte[1]);
        assertThat(store.list(HOLD)).isEmpty();
    }

    @Test
    void aCopyWithoutAClaimFileIsDetectedByItsCreationTime() throws IOException {
        Path anchor = directory.resolve("unclaimed");
        ClaimedObjectStore.createAnchor(anchor);
        FileTime earlier = FileTime.from(Instant.now().minusSeconds(3600));
        Files.setLastModifiedTime(anchor, earlier);
        Files.setLastModifiedTime(directory.resolve("store").resolve(IMAGE), earlier);
        assumeThat(Files.readAttributes(anchor, BasicFileAttributes.class).creationTime())
                .as("the file system records creation times")
                .isGreaterThan(earlier);
        assertReadOnly(start("unclaimed"));

        start("original").put(IMAGE, new byte[1]);
        assertReadOnly(start("unclaimed"));
    }

    @Test
    void aCopyMayUseAnotherStore() throws IOException {
        copy();
        var other = new DirectoryObjectStore(directory.resolve("other"));
        new ClaimedObjectStore(other, directory.resolve("copy")).put(IMAGE, new byte[1]);
        assertThat(other.list(IMAGE)).hasSize(1);
    }

    @Test
    void aVolumeSnapshotIsDetectedAfterTheOriginalsNextRenewal() throws IOException {
        byte[] volumeSnapshot = Files.readAllBytes(directory.resolve("original.claim"));
        ClaimedObjectStore original = start("original");
        original.renew();
        Files.write(directory.resolve("original.claim"), volumeSnapshot);
        assertReadOnly(start("original"));
        assertThat(store.list(HOLD)).hasSize(1);
        original.put(IMAGE, new byte[1]);
    }

    @Test
    void aCopyReportsItsProblemBeforeItsFirstChange() throws IOException {
        copy();
        List<ObjectStore.ObjectInfo> before = store.list("");
        ClaimedObjectStore copy = start("copy");
        copy.inspect();
        ClaimedObjectStore original = start("original");
        original.inspect();
        assertThat(copy.readOnlyReason()).isPresent();
        assertThat(original.readOnlyReason()).isEmpty();
        assertThat(store.list("")).isEqualTo(before);
    }

    @Test
    void aMovedReplicaReportsItsProblemAndConsumesItsTakeover() throws IOException {
        Files.writeString(directory.resolve("original"), "a node that has never uploaded");
        start("original").renew();
        copy();
        ClaimedObjectStore moved = start("copy");
        moved.renew();
        assertThat(moved.readOnlyReason()).isPresent();

        Files.createFile(directory.resolve("copy.takeover"));
        moved.renew();
        assertThat(moved.readOnlyReason()).isEmpty();
        assertThat(directory.resolve("copy.takeover")).doesNotExist();
        start("copy").put(IMAGE, new byte[1]);
    }

    @Test
    void anOutdatedBucketIsUsableAfterAnotherSynchronization() {
        var bucket = new DirectoryObjectStore(directory.resolve("other"));
        Runnable synchronize =
                () -> store.list("").forEach(each -> bucket.put(each.key(), new byte[1]));
        synchronize.run();
        start("original").renew();
        start("original").renew();
        var migrated = new ClaimedObjectStore(bucket, directory.resolve("original"));
        assertReadOnly(migrated);
        assertThat(migrated.readOnlyReason()).get().asString().contains("synchronize");

        synchronize.run();
        migrated.put(IMAGE, new byte[1]);
        assertThat(migrated.readOnlyReason()).isEmpty();
    }

    @Test
    void aRestartedNodeDeletesFromAFullStore() {
        String backup = BucketLayout.backup("c", "b");
        store.put(backup, new byte[1]);

        startWithFullStore("original").delete(backup);
        startWithFullStore("original").deleteAll(List.of(IMAGE));

        assertThat(store.list("")).isEqualTo(store.list("c/directories/"));
        start("original").put(IMAGE, new byte[1]);
    }

    @Test
    void copiesDeleteNothingFromAFullStore() throws IOException {
        copy();
        Files.createFile(directory.resolve("copy.original"));
        assertReadOnly(startWithFullStore("copy"));
        Files.createFile(directory.resolve("copy.takeover"));
        assertThatThrownBy(() -> startWithFullStore("copy").delete(IMAGE))
                .isInstanceOf(ObjectStoreException.class);

        byte[] volumeSnapshot = Files.readAllBytes(directory.resolve("original.claim"));
        start("original").renew();
        Files.write(directory.resolve("original.claim"), volumeSnapshot);
        assertReadOnly(startWithFullStore("original"));
    }

    @Test
    void withoutARenewalOnlyAnOperatorCanConfirmTheOriginal() throws IOException {
        ClaimedObjectStore restarted = startWithFullStore("original");
        assertThatThrownBy(() -> restarted.requireOriginalDirectory("c"))
                .isInstanceOf(ObjectStoreException.class);

        Path confirmation = Files.createFile(directory.resolve("original.original"));
        restarted.requireOriginalDirectory("c");

        assertThat(confirmation).doesNotExist();
        start("original").requireOriginalDirectory("c");
    }

    private ClaimedObjectStore startWithFullStore(String name) {
        var full =
                new ForwardingObjectStore(store) {
                    @Override
                    public void put(String key, long bytes, ObjectContent content) {
                        throw new ObjectStoreException(StoreFailure.UNAVAILABLE, "full", null);
                    }
                };
        return new ClaimedObjectStore(full, directory.resolve(name));
    }

    private ClaimedObjectStore start(String name) {
        return new ClaimedObjectStore(store, directory.resolve(name));
    }

    private void copy() throws IOException {
        // File times have the resolution of a clock tick.
        do {
            Files.deleteIfExists(directory.resolve("copy"));
            Files.copy(directory.resolve("original"), directory.resolve("copy"));
        } while (Files.getAttribute(directory.resolve("copy"), "unix:ctime")
                .equals(Files.getAttribute(directory.resolve("original"), "unix:ctime")));
        Files.copy(directory.resolve("original.claim"), directory.resolve("copy.claim"));
    }

    private static void assertReadOnly(ClaimedObjectStore node) {
        assertThatThrownBy(() -> node.put(IMAGE, new byte[2]))
                .isInstanceOf(ObjectStoreException.class);
        assertThatThrownBy(() -> node.delete(IMAGE)).isInstanceOf(ObjectStoreException.class);
        assertThat(node.readOnlyReason()).get().asString().contains(".takeover");
    }
}
