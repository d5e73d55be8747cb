package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.changes.LiveCopy;
import io.lynse.engine.transfer.CheckpointTransfers;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.row.Ids;
import io.lynse.storage.directory.RebuildMarker;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.storage.transfer.CheckpointReceiver;
import io.lynse.testkit.disk.Change;
import io.lynse.testkit.disk.DiskWatcher;
import io.lynse.testkit.disk.InterceptingFileSystem;
import io.lynse.testkit.disk.PowerFailureDisk;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Simulates a power failure before each disk operation while a checkpoint is fetched and installed.
 * Afterwards, the node must have either all of its old data, still marked for rebuild, or all of
 * the new data. A failure message names the operation before which the power failed.
 */
class CheckpointInstallCrashIT {

    private static final float[][] OLD = {{1, 0}, {2, 0}};
    private static final float[][] NEW = {{7, 1}, {8, 1}, {9, 1}};

    @TempDir Path temporary;

    private final Random random = new Random(5);
    private TestEngine source;
    private CollectionId collection = new CollectionId(1);
    private int runs;

    @BeforeEach
    void prepare() {
        source = new TestEngine(settings(temporary.resolve("source")));
        collection = source.create("c");
        source.add(collection, Ids.range(0, 3), NEW);
        try (var old = new TestEngine(settings(temporary.resolve("old")))) {
            CollectionId same = old.create("c");
            assertThat(same).isEqualTo(collection);
            old.add(same, Ids.range(0, 2), OLD);
            old.engine()
                    .storage()
                    .markForRebuild(new RebuildMarker(DataIntegrity.CORRUPT, "for a test"));
        }
    }

    @AfterEach
    void close() {
        source.close();
    }

    private static EngineSettings settings(Path directory) {
        return EngineSettings.builder(directory).checkpointInterval(Duration.ofHours(1)).build();
    }

    @Test
    void installIsAtomicUnderPowerFailure() throws IOException {
        var fetched = new AtomicInteger();
        List<Change> all = recordChanges(fetched);
        assertThat(all).as("changes").hasSizeBetween(fetched.get() + 10, 500);
        boolean old = false;
        boolean replaced = false;
        for (int at = 0; at < all.size(); at++) {
            // Sample these operations, because they precede the commit point.
            if (at < fetched.get() - 3 && random.nextInt(8) > 0) continue;
            boolean isNew = crashAndRecover(at, all.get(at));
            old |= !isNew;
            replaced |= isNew;
        }
        assertThat(old).isTrue();
        assertThat(replaced).isTrue();
    }

    /**
     * Records all disk operations of an uninterrupted rebuild. Sets {@code fetched} to their count
     * at the time the files are verified.
     */
    private List<Change> recordChanges(AtomicInteger fetched) throws IOException {
        List<Change> all = new ArrayList<>();
        DiskWatcher recorder =
                change -> {
                    synchronized (all) {
                        all.add(change);
                    }
                    return true;
                };
        Path real = newDataDirectory();
        try (Engine engine = Engine.open(settings(InterceptingFileSystem.path(real, recorder)))) {
            synchronized (all) {
                all.clear();
            }
            replace(engine, () -> fetched.set(all.size()));
            return List.copyOf(all);
        }
    }

    private Path newDataDirectory() throws IOException {
        Path real = temporary.resolve("life" + runs++).resolve("node");
        Files.createDirectories(real.resolveSibling("limbo"));
        LiveCopy.of(temporary.resolve("old"), real);
        return real;
    }

    private void replace(Engine engine, Runnable verified) {
        try (CheckpointLease lease = source.engine().storage().leaseCheckpoint(engine.nodeId());
                CheckpointReceiver receiver = engine.storage().checkpointReceiver()) {
            receiver.begin(lease.manifest());
            CheckpointTransfers.fetch(lease, receiver, 1 << 16);
            receiver.verify(() -> false);
            verified.run();
            engine.storage().install(receiver);
        }
    }

    /**
     * Runs a rebuild with a power failure, recovers, and returns whether the new data was
     * installed.
     */
    private boolean crashAndRecover(int changes, Change before) throws IOException {
        Path real = newDataDirectory();
        var disk = new PowerFailureDisk(real.resolveSibling("limbo"), _ -> true);
        String when = "power off before change " + changes + ", " + before;
        try (Engine engine = Engine.open(settings(InterceptingFileSystem.path(real, disk)))) {
            disk.cutPowerAfter(changes);
            replace(engine, () -> {});
        } catch (UncheckedIOException | LynseException | StorageOpenException powerFailure) {
            assertThat(disk.isPoweredOff()).as(when).isTrue();
        }
        disk.restorePower(random);
        boolean isNew;
        try (Engine engine = Engine.open(settings(real))) {
            assertThat(engine.quarantine()).as(when).isNull();
            isNew = engine.storage().rebuildMarker() == null;
            assertThat(
                            engine.read(collection, new RowSelection.Head(10), true, false)
                                    .vectors()
                                    .row(0))
                    .as(when)
                    .isEqualTo(isNew ? NEW[0] : OLD[0]);
            assertThat(engine.stats(collection, false).rows()).as(when).isEqualTo(isNew ? 3 : 2);
            // A retry must succeed with the files left by the first attempt.
            if (!isNew) replace(engine, () -> {});
            assertThat(engine.stats(collection, false).rows()).as(when).isEqualTo(3);
            assertThat(real.resolve("incoming")).as(when).doesNotExist();
            assertThat(real.resolve("outgoing")).as(when).doesNotExist();
        }
        return isNew;
    }
}
