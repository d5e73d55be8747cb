package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;

import io.lynse.error.LynseException;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.query.source.EventView;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.dataset.StateChecksum;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.testkit.disk.Change;
import io.lynse.testkit.disk.InterceptingFileSystem;
import io.lynse.testkit.disk.PowerFailureDisk;
import io.lynse.wire.v1.RecordRemoteBlock;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Random entries against a model, with uploads, restarts, power failures, copies and checkpoint
 * transfers. Every acknowledged event must be present exactly once, with the same sequence number.
 * Pass {@code -Dseeds=N} for a longer run.
 */
class StreamRecoveryIT {
    @TempDir Path temporary;

    private ObjectStore store;

    @BeforeEach
    void createStore(@TempDir Path root) {
        store = new DirectoryObjectStore(root);
    }

    /** Opens a replica whose cache holds only a few segments. */
    private TestStreams withStore(Path directory) {
        return withStore(directory, TestStreams.SMALL);
    }

    private TestStreams withStore(Path directory, StreamSettings settings) {
        Path cache = temporary.resolve("cache-" + directory.getFileName());
        return new TestStreams(directory, settings, new SegmentCache(store, cache, 8192));
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("seeds", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void replicasWithDifferentFilesMatchTheModelAndEachOther(long seed) throws IOException {
        var random = new Random(seed);
        var model = new StreamModel(random);
        try (var restarting = withStore(temporary.resolve("a"));
                var buffering = withStore(temporary.resolve("b"), TestStreams.LARGE)) {
            // These entries are applied late and twice. The replicas upload competing copies.
            var uploaded = new ArrayList<RecordRemoteBlock>();
            for (int step = 0; step < 120; step++) {
                MessageLite entry = model.next();
                assertThat(restarting.submit(entry)).isEqualTo(buffering.submit(entry));
                switch (random.nextInt(25)) {
                    case 0 -> restarting.stop();
                    case 1, 2 -> restarting.pinCheckpoint();
                    case 3, 4 -> { // a retry. Later entries name LSNs, so both logs must get it.
                        restarting.submit(entry);
                        buffering.submit(entry);
                    }
                    case 5, 6 -> {
                        model.verify(restarting);
                        assertThat(restarting.checksum()).isEqualTo(buffering.checksum());
                    }
                    case 7 -> uploaded.addAll(restarting.upload(store));
                    case 8 -> uploaded.addAll(buffering.upload(store));
                    case 9, 10 -> {
                        Collections.shuffle(uploaded, random);
                        for (RecordRemoteBlock remote : uploaded) {
                            assertThat(restarting.submit(remote))
                                    .isEqualTo(buffering.submit(remote))
                                    .isNotInstanceOf(ApplyResult.Rejected.class);
                        }
                        uploaded.removeIf(_ -> random.nextBoolean());
                    }
                    default -> {}
                }
            }
            assertThat(inventory(restarting)).isEqualTo(inventory(buffering));
            model.verify(buffering);
            restarting.stop();
            model.verify(restarting);
            assertThat(restarting.files("manifest")).hasSize(1);
        }
    }

    private static StreamInventory inventory(TestStreams node) {
        try (CheckpointLease lease = node.replica().leaseCheckpoint(node.replica().nodeId())) {
            return StreamInventory.of(lease);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void powerFailuresLoseAndRepeatNothing(long seed) throws IOException {
        var random = new Random(seed);
        var model = new StreamModel(new Random(seed));
        var disk =
                new PowerFailureDisk(Files.createDirectory(temporary.resolve("trash")), _ -> true);
        Path directory = InterceptingFileSystem.path(temporary.resolve("node"), disk);
        MessageLite unacknowledged = null;
        for (int start = 0; start < 10; start++) {
            try (var node = withStore(directory)) {
                if (unacknowledged != null) node.submit(unacknowledged);
                unacknowledged = null;
                model.verify(node);
                if (random.nextBoolean()) {
                    disk.cutPowerAfter(random.nextInt(200));
                } else {
                    disk.cutPowerAt(StreamRecoveryIT::isCommitStep, 1 + random.nextInt(25));
                }
                try {
                    while (!disk.isPoweredOff()) {
                        unacknowledged = model.next();
                        node.submit(unacknowledged);
                        unacknowledged = null;
                        if (random.nextInt(5) == 0) node.pinCheckpoint();
                        if (random.nextInt(5) == 0) node.upload(store).forEach(node::submit);
                    }
                } catch (RuntimeException failure) {
                    if (!disk.isPoweredOff()) throw failure;
                }
            }
            disk.restorePower(random);
        }
    }

    private static boolean isCommitStep(Change change) {
        String name = change.path().getFileName().toString();
        return name.startsWith("manifest")
                || name.startsWith("catalog")
                || change instanceof Change.Delete
                || change instanceof Change.SyncDirectory;
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aCopyOfALiveDirectoryHasEverythingUpToThePinnedCheckpoint(long seed) throws IOException {
        var random = new Random(seed);
        var model = new StreamModel(random);
        Path source = temporary.resolve("source");
        Path target = temporary.resolve("copy");
        var later = new ArrayList<MessageLite>();
        try (var node = withStore(source)) {
            for (int step = 0; step < 30; step++) node.submit(model.next());
            node.pinCheckpoint();
            long pinnedLsn = node.replica().appliedLsn().value();
            List<Path> files = listWhileChanging(source);
            Collections.shuffle(files, random);
            for (Path file : files) {
                var entries = new ArrayList<MessageLite>(List.of(model.next()));
                if (random.nextInt(3) == 0) entries.addAll(node.upload(store));
                entries.forEach(node::submit);
                later.addAll(entries);
                // A lease takes a checkpoint without replacing the pin.
                if (random.nextInt(4) == 0)
                    node.replica().leaseCheckpoint(node.replica().nodeId()).close();
                copyIfExists(file, target.resolve(source.relativize(file)));
            }
            for (Path manifest : node.files("manifest_"))
                copyIfExists(manifest, target.resolve(source.relativize(manifest)));
            try (var copy = withStore(target)) {
                int contained = Math.toIntExact(copy.replica().appliedLsn().value() - pinnedLsn);
                assertThat(contained).isNotNegative();
                later.subList(contained, later.size()).forEach(copy::submit);
                model.verify(copy);
            }
        }
    }

    @Test
    void aCopyOpensIfTheLogStartedAnotherSegmentAfterItsFilesWereListed() throws IOException {
        Path source = temporary.resolve("source");
        Path target = temporary.resolve("copy");
        String line = "x".repeat(1000);
        // The entry after the checkpoint starts a log segment in one of these rounds.
        try (var node = new TestStreams(source, TestStreams.LARGE)) {
            node.append("main", line);
            for (int round = 1; round <= 40; round++) {
                node.pinCheckpoint();
                List<Path> files = listWhileChanging(source);
                node.append("main", line);
                if (listWhileChanging(source.resolve("log")).stream().allMatch(files::contains))
                    continue;
                node.replica().leaseCheckpoint(node.replica().nodeId()).close(); // trims the log
                Path copied = target.resolve("round-" + round);
                for (Path file : files) copyIfExists(file, copied.resolve(source.relativize(file)));
                try (var copy = new TestStreams(copied, TestStreams.LARGE)) {
                    assertThat(copy.events("main")).hasSizeBetween(round, round + 1);
                }
            }
        }
        assertThat(target).isNotEmptyDirectory();
    }

    private static List<Path> listWhileChanging(Path directory) throws IOException {
        var found = new ArrayList<Path>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                found.addAll(Files.isDirectory(entry) ? listWhileChanging(entry) : List.of(entry));
            }
        }
        return found;
    }

    private static void copyIfExists(Path from, Path to) throws IOException {
        Files.createDirectories(to.getParent());
        try {
            Files.write(to, Files.readAllBytes(from));
        } catch (NoSuchFileException deleted) {
            // A copy tool skips a file that vanished, too.
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aCheckpointSurvivesLaterMergesAndExpiryOnItsSource(long seed) {
        var model = new StreamModel(new Random(seed));
        try (var source = withStore(temporary.resolve("source"));
                var receiver = withStore(temporary.resolve("receiver"))) {
            receiver.append("replaced", "old");
            receiver.pinCheckpoint();
            for (int step = 0; step < 40; step++) {
                source.submit(model.next());
                if (step == 30) source.upload(store).forEach(source::submit);
            }
            StateChecksum expected = source.checksum();
            try (CheckpointLease lease =
                            source.replica().leaseCheckpoint(receiver.replica().nodeId());
                    EventView outlivesTheData = receiver.dataset().view()) {
                source.expire(Long.MAX_VALUE);
                source.pinCheckpoint();
                receiver.install(lease);
                assertThat(outlivesTheData.lastSequence()).isEqualTo(1);
            }
            assertThat(receiver.checksum()).isEqualTo(expected);
            receiver.replica().log().setCommitRule(new CommitRule.WhenDurable());
            for (int step = 0; step < 10; step++) receiver.submit(model.next());
            receiver.stop();
            model.verify(receiver);
        }
    }

    @Test
    void aManifestThatIsNewerThanTheCatalogRepeatsNoEvent() throws IOException {
        try (var node = new TestStreams(temporary, TestStreams.LARGE)) {
            node.append("main", "one");
            node.stop();
            Path catalog =
                    listWhileChanging(temporary).stream()
                            .filter(file -> file.getFileName().toString().startsWith("catalog"))
                            .findFirst()
                            .orElseThrow();
            byte[] older = Files.readAllBytes(catalog);
            node.append("main", "two");
            node.stop();
            Files.write(catalog, older);

            node.append("main", "three");

            assertThat(node.events("main")).containsExactly("1 one", "2 two", "3 three");
        }
    }

    @Test
    void aManifestThatIsNewerThanTheLogRejectsWrites() throws IOException {
        Path source = temporary.resolve("source");
        Path target = temporary.resolve("copy");
        try (var node = new TestStreams(source, TestStreams.LARGE)) {
            node.append("main", "one");
            node.stop();
            for (Path file : listWhileChanging(source))
                copyIfExists(file, target.resolve(source.relativize(file)));
            node.append("main", "two");
            node.stop();
            for (Path file : node.files(""))
                copyIfExists(file, target.resolve(source.relativize(file)));
        }
        try (var copy = new TestStreams(target, TestStreams.LARGE)) {
            assertThat(copy.dataset().unavailableReason()).isNotNull();
            assertThatThrownBy(() -> copy.append("main", "three"))
                    .hasCauseInstanceOf(LynseException.class);
        }
    }
}
