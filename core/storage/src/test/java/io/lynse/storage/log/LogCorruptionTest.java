package io.lynse.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.testkit.disk.FaultyDisk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * Checks that corruption of durable data is reported, and is never mistaken for a torn tail or read
 * as valid data.
 */
class LogCorruptionTest {

    static LongStream seeds() {
        return LongStream.range(0, 600);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void bitFlipOrTruncationIsReportedOrHarmless(long seed) throws IOException {
        var random = new Random(seed);
        var model = new LogModel();
        FaultyDisk disk = diskWithLog(model, random);
        List<String> files = disk.list();
        String file = files.get(random.nextInt(files.size()));
        int bytes = disk.bytes(file).length;
        if (seed % 5 == 0) {
            disk.shorten(file, random.nextInt(bytes));
        } else {
            // Half of the bit flips hit the last entries.
            String last =
                    files.stream()
                            .filter(name -> name.endsWith(".wal"))
                            .reduce((a, b) -> b)
                            .orElseThrow();
            if (random.nextBoolean()) {
                disk.flip(last, random.nextInt(1_200), 1 << random.nextInt(8));
            } else {
                disk.flip(file, random.nextInt(bytes), 1 << random.nextInt(8));
            }
        }
        try (WriteAheadLog log = open(disk)) {
            model.check(log);
        } catch (LogCorruptedException corruption) {
            assertThat(corruption.file()).startsWith("/log/");
            assertThat(corruption)
                    .hasMessageContaining(corruption.file())
                    .hasMessageContaining("at byte " + corruption.offset());
        }
    }

    @Test
    void corruptLastDurableEntryIsNotTreatedAsTornTail() throws IOException {
        var disk = new FaultyDisk();
        try (WriteAheadLog log = open(disk)) {
            for (int i = 0; i < 3; i++) append(log, 100);
        }
        disk.flip(
                SegmentFiles.name(1),
                SegmentHeader.BYTES + 2 * FrameHeader.sizeFor(100) + FrameHeader.HEADER_BYTES + 50,
                1);

        assertThatThrownBy(() -> open(disk))
                .isInstanceOfSatisfying(
                        LogCorruptedException.class,
                        corruption -> {
                            assertThat(corruption.lsn()).isEqualTo(new Lsn(3));
                            assertThat(corruption.offset())
                                    .isEqualTo(SegmentHeader.BYTES + 2L * FrameHeader.sizeFor(100));
                            assertThat(corruption.file()).isEqualTo("/log/0000000001.wal");
                        });
    }

    @Test
    void detectsCorruptionInEntriesAppendedAfterTruncation() throws IOException {
        var disk = new FaultyDisk();
        try (WriteAheadLog log = open(disk)) {
            for (int i = 0; i < 5; i++) append(log, 100);
            log.writeMarker();
            log.truncateFrom(new Lsn(2));
            append(log, 100);
        }
        disk.flip(SegmentFiles.name(1), SegmentHeader.BYTES + FrameHeader.sizeFor(100) + 50, 1);
        assertThatThrownBy(() -> open(disk)).isInstanceOf(LogCorruptedException.class);
    }

    @Test
    void tornTailIsTruncatedPermanently() throws IOException {
        var disk = new FaultyDisk();
        try (WriteAheadLog log = open(disk)) {
            for (int i = 0; i < 3; i++) append(log, 100);
            log.sync(new Lsn(3)).join();
            // Entries 4 to 6 are written but never confirmed.
            for (int i = 0; i < 3; i++) append(log, 100);
        }
        FaultyDisk crashed = withoutMarker(disk, 6, 100);
        crashed.flip(
                SegmentFiles.name(1), SegmentHeader.BYTES + 3 * FrameHeader.sizeFor(100) + 10, 1);

        FaultyDisk killed;
        try (WriteAheadLog log = open(crashed)) {
            assertThat(log.lastLsn()).isEqualTo(new Lsn(3));
            // Same length as the truncated entry, so 5 and 6 would follow it if they had not been
            // zeroed.
            append(log, 100);
            log.sync(new Lsn(4)).join();
            killed = crashed.afterKill(); // Crash before a marker overwrites the start of entry 5.
        }
        try (WriteAheadLog log = open(killed)) {
            assertThat(log.lastLsn()).isEqualTo(new Lsn(4));
        }
    }

    @Test
    void reportsMissingSegment() throws IOException {
        var model = new LogModel();
        FaultyDisk disk = diskWithLog(model, new Random(1));
        disk.delete(SegmentFiles.name(2));
        assertThatThrownBy(() -> open(disk))
                .isInstanceOf(LogCorruptedException.class)
                .hasMessageContaining("/log/0000000002.wal");
    }

    @Test
    void toleratesCorruptionInUnneededSegments() throws IOException {
        FaultyDisk disk = diskWithLog(new LogModel(), new Random(1));
        disk.flip(SegmentFiles.name(1), SegmentHeader.BYTES + 10, 1);
        assertThatThrownBy(() -> open(disk)).isInstanceOf(LogCorruptedException.class);
        Lsn first;
        try (WriteAheadLog log = open(disk, 30)) {
            first = log.firstLsn();
            assertThat(first.value()).isBetween(2L, 30L);
            assertThat(log.lastLsn()).isEqualTo(new Lsn(40));
            try (LogReader reader = log.read(first)) {
                for (long lsn = first.value(); lsn <= 40; lsn++) {
                    assertThat(reader.next())
                            .isNotNull()
                            .extracting(LogEntry::lsn)
                            .isEqualTo(new Lsn(lsn));
                }
            }
        }
        try (WriteAheadLog log = open(disk)) {
            assertThat(log.firstLsn()).as("the dropped segments stay deleted").isEqualTo(first);
        }
    }

    @Test
    void rejectsHeaderWithInvalidLength() {
        var entry = new FrameHeader.EntryHeader(1, 1, 1, 1, 5);
        ByteBuffer bytes = ByteBuffer.allocate(64).order(java.nio.ByteOrder.LITTLE_ENDIAN);
        // The header CRC is valid.
        new FrameHeader(entry, 0, true, 0, Integer.MAX_VALUE, 0).write(bytes, 0, 42);
        assertThat(FrameHeader.read(bytes, 0, 42)).isNull();
        new FrameHeader(entry, 0, true, 0, -1, 0).write(bytes, 0, 42);
        assertThat(FrameHeader.read(bytes, 0, 42)).isNull();
        new FrameHeader(entry, 0, true, 0, 5, 0).write(bytes, 0, 42);
        assertThat(FrameHeader.read(bytes, 0, 42)).isNotNull();
        assertThat(FrameHeader.read(bytes, 0, 43)).as("a frame of another segment").isNull();
    }

    /**
     * A payload that contains the bytes of a frame must not be mistaken for one when recovery scans
     * the tail.
     */
    @Test
    void payloadCannotForgeMarker() throws IOException {
        var disk = new FaultyDisk();
        try (WriteAheadLog log = open(disk)) {
            append(log, 10);
            log.sync(new Lsn(1)).join();
            ByteBuffer forged = ByteBuffer.allocate(64).order(java.nio.ByteOrder.LITTLE_ENDIAN);
            new FrameHeader(new FrameHeader.EntryHeader(9, 1, 1, 1, 0), 0, true, 9, 0, 0)
                    .write(forged, 0, 0x0123456789L);
            Lsn _ = log.append(new Epoch(1), 1, 1, forged);
        }
        FaultyDisk crashed = withoutMarker(disk, 2, 10, 64);
        crashed.flip(SegmentFiles.name(1), SegmentHeader.BYTES + FrameHeader.sizeFor(10) + 20, 1);
        try (WriteAheadLog log = open(crashed)) {
            assertThat(log.lastLsn()).isEqualTo(new Lsn(1));
        }
    }

    private static FaultyDisk diskWithLog(LogModel model, Random random) throws IOException {
        var disk = new FaultyDisk();
        try (WriteAheadLog log = open(disk)) {
            for (int i = 0; i < 40; i++) {
                var payload = new byte[random.nextInt(i % 10 == 0 ? 3_000 : 300)];
                random.nextBytes(payload);
                int epoch = 1 + i / 15;
                log.append(new Epoch(epoch), 2, 1, ByteBuffer.wrap(payload));
                model.append(new LogModel.Entry(epoch, 2, 1, ByteBuffer.wrap(payload)));
                if (random.nextInt(4) == 0) model.confirm(log.sync(new Lsn(i + 1)).join().value());
            }
        }
        return disk;
    }

    /**
     * Returns the disk as if the process had crashed before writing the final marker after entries
     * of the given sizes.
     */
    private static FaultyDisk withoutMarker(FaultyDisk disk, int entries, int... payloadBytes) {
        FaultyDisk crashed = disk.afterKill();
        int end = SegmentHeader.BYTES;
        for (int i = 0; i < entries; i++) {
            end += FrameHeader.sizeFor(payloadBytes[Math.min(i, payloadBytes.length - 1)]);
        }
        for (int i = 0; i < FrameHeader.HEADER_BYTES; i++) {
            byte current = crashed.bytes(SegmentFiles.name(1))[end + i];
            crashed.flip(SegmentFiles.name(1), end + i, current);
        }
        return crashed;
    }

    private static void append(WriteAheadLog log, int bytes) {
        Lsn _ = log.append(new Epoch(1), 1, 1, ByteBuffer.allocate(bytes));
    }

    private static WriteAheadLog open(FaultyDisk disk) throws IOException {
        return open(disk, 1);
    }

    private static WriteAheadLog open(FaultyDisk disk, long needed) throws IOException {
        var ids = new Random(disk.changeCount() + 7);
        return WriteAheadLog.open(
                new FaultyLogDisk(disk),
                LogScenario.SMALL,
                Runnable::run,
                ids::nextLong,
                new Lsn(needed));
    }
}
