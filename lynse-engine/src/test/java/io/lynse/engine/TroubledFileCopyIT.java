package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.flush.FoldObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Ids;
import io.lynse.model.NodeId;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.storage.snapshot.CheckpointList;
import io.lynse.storage.snapshot.DamagedCheckpointException;
import io.lynse.storage.snapshot.GivenCheckpoint;
import io.lynse.storage.snapshot.IncomingCopy;
import io.lynse.storage.snapshot.IncomingFiles.Arrival;
import io.lynse.storage.snapshot.IncomingFiles.Missing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import org.junit.jupiter.api.Test;

/** Tests snapshot transfers that are interrupted, corrupted in transit or rejected by the source. A partial snapshot must never be installed. */
class TroubledFileCopyIT extends GiverAndTaker {

    @Test
    void whatIsThereIsNotFetchedAgain() {
        long half;
        try (GivenCheckpoint given = giver.engine().storage().give(taker.nodeId()); IncomingCopy copy = taker.storage().incoming()) {
            copy.begin(given.list());
            Missing vectors = copy.missing().stream().filter(each -> given.list().files().get(each.file()).path().endsWith(".vec")).findFirst().orElseThrow();
            half = vectors.bytes() / 2;
            ByteBuffer beginning = ByteBuffer.allocate((int) half);
            given.read(vectors.file(), 0, beginning);
            copy.append(vectors.file(), 0, beginning.flip());
            for (Missing each : copy.missing()) {
                if (each.file() == vectors.file() || random.nextBoolean()) continue;
                ByteBuffer whole = ByteBuffer.allocate((int) each.bytes());
                given.read(each.file(), each.from(), whole);
                copy.append(each.file(), each.from(), whole.flip());
            }
        }
        reopened();
        giver.upsert(graph, Ids.of(1), rows(1)); // causes a new checkpoint, which shares most files with the first
        try (GivenCheckpoint given = giver.engine().storage().give(taker.nodeId()); IncomingCopy copy = taker.storage().incoming()) {
            copy.begin(given.list());
            long here = copy.bytesDone();
            assertThat(here).isGreaterThan(half);
            assertThat(FileCopies.fetch(given, copy, 100_000)).isEqualTo(given.list().bytes() - here);
            copy.verify(() -> false);
            taker.storage().install(copy);
        }
        same();
    }

    @Test
    void aPieceThatWasAlteredIsNoticedAndComesAgain() {
        try (GivenCheckpoint given = giver.engine().storage().give(taker.nodeId()); IncomingCopy copy = taker.storage().incoming()) {
            copy.begin(given.list());
            for (Missing each : copy.missing()) {
                ByteBuffer whole = ByteBuffer.allocate((int) each.bytes());
                given.read(each.file(), 0, whole);
                int at = random.nextInt(whole.flip().limit());
                whole.put(at, (byte) (whole.get(at) ^ 4));
                assertThat(copy.append(each.file(), 0, whole.duplicate())).as("byte %d of %s", at, given.list().files().get(each.file())).isEqualTo(Arrival.DAMAGED);
            }
            assertThat(copy.bytesDone()).isZero();
            FileCopies.fetch(given, copy, 100_000);
            copy.verify(() -> false);
            taker.storage().install(copy);
        }
        same();
    }

    @Test
    void aFileThatIsDamagedAsideIsFetchedAgain() throws IOException {
        CheckpointFile damaged;
        try (GivenCheckpoint given = giver.engine().storage().give(taker.nodeId()); IncomingCopy copy = taker.storage().incoming()) {
            copy.begin(given.list());
            FileCopies.fetch(given, copy, 100_000);
            damaged = given.list().files().stream().max(Comparator.comparingLong(CheckpointFile::bytes)).orElseThrow();
            alter(temporary.resolve("taker/incoming/files").resolve(damaged.path()), damaged.bytes() / 3);
            copy.begin(given.list());
            assertThat(copy.missing()).extracting(each -> given.list().files().get(each.file())).containsExactly(damaged);
        }
    }

    @Test
    void aGiverWhoseFileIsDamagedIsFoundOut() throws IOException {
        try (GivenCheckpoint given = giver.engine().storage().give(taker.nodeId()); IncomingCopy copy = taker.storage().incoming()) {
            CheckpointFile vectors = given.list().files().stream().filter(file -> file.path().endsWith(".vec")).findFirst().orElseThrow();
            alter(temporary.resolve("giver").resolve(vectors.path()), vectors.bytes() / 2);
            copy.begin(given.list());
            int file = given.list().files().indexOf(vectors);
            ByteBuffer whole = ByteBuffer.allocate((int) vectors.bytes());
            given.read(file, 0, whole);
            assertThat(copy.append(file, 0, whole.flip())).isEqualTo(Arrival.DAMAGED);
        }
    }

    /** Every checksum is valid, but the files do not match the manifest's LSN. */
    @Test
    void filesOfTwoCheckpointsAreRefused() {
        try (GivenCheckpoint old = giver.engine().storage().give(taker.nodeId())) {
            giver.upsert(plain, Ids.of(1), rows(1));
            try (GivenCheckpoint given = giver.engine().storage().give(taker.nodeId()); IncomingCopy copy = taker.storage().incoming()) {
                copy.begin(new CheckpointList(given.lsn(), old.list().files()));
                FileCopies.fetch(old, copy, 100_000);
                assertThatThrownBy(() -> copy.verify(() -> false)).isInstanceOf(DamagedCheckpointException.class).hasMessageContaining("LSN " + old.lsn());
                assertThatThrownBy(() -> taker.storage().install(copy)).isInstanceOf(IllegalStateException.class);
            }
        }
    }

    @Test
    void aTakerThatGivesUpKeepsItsOwnCopy() {
        FileCopies.replace(giver.engine(), taker);
        try (GivenCheckpoint given = giver.engine().storage().give(taker.nodeId()); IncomingCopy copy = taker.storage().incoming()) {
            assertThatThrownBy(taker.storage()::incoming).as("only one transfer at a time per directory")
                    .isInstanceOfSatisfying(LynseException.class, e -> assertThat(e.error()).isInstanceOf(LynseError.Conflict.class));
            copy.begin(given.list());
            FileCopies.fetch(given, copy, 100_000);
            assertThat(copy.verify(() -> true)).isNull();
            copy.discard();
        }
        assertThat(temporary.resolve("taker/incoming")).doesNotExist();
        same();
    }

    @Test
    void aCheckpointThatIsKeptNoLongerSaysSo() throws IOException {
        giver.close();
        var settings = EngineSettings.of(temporary.resolve("giver"))
                .withRetention(new RetentionLimits(1 << 20, Duration.ofMillis(1))).withCheckpointInterval(Duration.ofMillis(20));
        giver = new TestEngine(settings, SMALL_SEGMENTS, FoldObserver.NONE);
        GivenCheckpoint given = giver.engine().storage().give(taker.nodeId());
        giver.upsert(plain, Ids.of(1), rows(1));
        await().until(given::isLost);
        assertThatThrownBy(() -> given.read(0, 0, ByteBuffer.allocate(10)))
                .isInstanceOfSatisfying(LynseException.class, e -> assertThat(e.error()).isInstanceOf(LynseError.NotFound.class)).hasMessageContaining("given up");
    }

    @Test
    void aNodeWithABrokenCollectionGivesNothing() throws IOException {
        giver.engine().checkpoint();
        giver.close();
        try (var files = Files.list(temporary.resolve("giver/collections").resolve(half.toString()))) {
            for (Path file : files.filter(path -> path.toString().endsWith(".vec")).toList()) alter(file, 64);
        }
        giver = new TestEngine(EngineSettings.of(temporary.resolve("giver")), SMALL_SEGMENTS, FoldObserver.NONE);
        assertThatThrownBy(() -> giver.engine().storage().give(taker.nodeId()))
                .isInstanceOfSatisfying(LynseException.class, e -> assertThat(e.error()).isInstanceOf(LynseError.Unavailable.class));
    }

    @Test
    void noPieceFromBesideTheFilesIsRead() {
        try (GivenCheckpoint given = giver.engine().storage().give(new NodeId("other"))) {
            int files = given.list().files().size();
            for (int file : new int[] {-1, files}) {
                assertThatThrownBy(() -> given.read(file, 0, ByteBuffer.allocate(1))).isInstanceOf(LynseException.class).hasMessageContaining("files");
            }
            long end = given.list().files().getFirst().bytes();
            for (long offset : new long[] {-1, end + 1}) {
                assertThatThrownBy(() -> given.read(0, offset, ByteBuffer.allocate(1))).isInstanceOf(LynseException.class).hasMessageContaining("bytes");
            }
            ByteBuffer behind = ByteBuffer.allocate(10);
            given.read(0, end, behind);
            assertThat(behind.position()).isZero();
        }
    }

    @Test
    void whatNobodyGoesOnWithIsRemovedAtTheNextStart() throws IOException {
        try (GivenCheckpoint given = giver.engine().storage().give(taker.nodeId()); IncomingCopy copy = taker.storage().incoming()) {
            copy.begin(given.list());
            FileCopies.fetch(given, copy, 100_000);
        }
        Path incoming = temporary.resolve("taker/incoming");
        reopened();
        assertThat(incoming).as("a recent transfer may be resumed").exists();
        try (var all = Files.walk(incoming)) {
            for (Path path : all.toList()) Files.setLastModifiedTime(path, FileTime.from(Instant.now().minus(Duration.ofHours(30))));
        }
        reopened();
        assertThat(incoming).doesNotExist();
    }
}
