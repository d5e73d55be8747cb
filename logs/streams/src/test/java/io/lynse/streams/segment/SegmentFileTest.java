package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.Checksums;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.BatchChunk.Numbered;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

class SegmentFileTest {
    @TempDir Path directory;
    private final List<CorruptSegmentException> reported = new ArrayList<>();

    private static String id(long sequence) {
        return HexFormat.of().toHexDigits(sequence * 0x9E3779B97F4A7C15L);
    }

    private static LogEvent event(long sequence) {
        byte[] raw = ("id=" + id(sequence)).getBytes(StandardCharsets.UTF_8);
        var event = new LogEvent().reset(raw, 0, raw.length).setTime(sequence * 1000);
        event.set("id", FieldType.STRING, raw, 3, 16)
                .set("path", FieldType.STRING, "/items/" + sequence % 20);
        return sequence % 2 == 0 ? event : event.set("status", FieldType.LONG, "20" + sequence % 3);
    }

    private static Numbered batch(long first, int count) {
        var batch = new EventBatchWriter();
        for (int i = 0; i < count; i++) batch.add(event(first + i));
        return new Numbered(first, EventBatch.parse(batch.toBytes()));
    }

    private SegmentFile write(String name, Numbered... batches) throws IOException {
        Path path = directory.resolve(name);
        return SegmentFile.open(
                path,
                SegmentTestEvents.write(path, Compression.LZ4, List.of(batches)),
                reported::add);
    }

    private static void readEverything(SegmentFile segment) {
        ChunkReader reader = segment.chunks().getFirst().open();
        reader.timesNanos();
        reader.sequence(1);
        reader.fields(0);
        reader.mayHaveValue("id", id(1));
    }

    private static void assertUnavailable(ThrowingCallable read) {
        assertThatThrownBy(read)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
    }

    @Test
    void everyFlippedByteAndEveryTruncationIsDetected() throws IOException {
        try (var intact = write("a", batch(1, 20), batch(50, 20))) {
            byte[] bytes = Files.readAllBytes(directory.resolve("a"));
            for (int i = 0; i < bytes.length; i++) {
                byte[] flipped = bytes.clone();
                flipped[i] ^= (byte) (1 << (i % 8));
                assertDetected(flipped, intact.description());
                assertDetected(Arrays.copyOf(bytes, i), intact.description());
            }
        }
    }

    private void assertDetected(byte[] bytes, SegmentDescription description) {
        reported.clear();
        try (var segment =
                SegmentFile.open(
                        new HeapSegmentInput("memory", bytes.length, 0, bytes),
                        description,
                        reported::add)) {
            assertUnavailable(() -> readEverything(segment));
            assertThatThrownBy(() -> segment.verify(_ -> {}))
                    .isInstanceOf(CorruptSegmentException.class);
            assertThat(reported).hasSize(2);
        }
    }

    @Test
    void aMissingOrExchangedFileIsCorrupt() throws IOException {
        try (var missing = write("a", batch(1, 5));
                var exchanged = write("b", batch(6, 5))) {
            Files.delete(directory.resolve("b"));
            Files.move(directory.resolve("a"), directory.resolve("b"));
            assertUnavailable(missing::chunks);
            assertUnavailable(exchanged::chunks);
            assertThat(reported).hasSize(2);
        }
    }

    @Test
    void aLaterFormatVersionIsRefusedButIsNotCorrupt() throws IOException {
        write("a", batch(1, 5)).close();
        Path path = directory.resolve("a");
        byte[] bytes = Files.readAllBytes(path);
        ByteBuffer.wrap(bytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(8, 3)
                .putInt(12, Checksums.crc32c(bytes, 0, 12));
        Files.write(path, bytes);
        assertThatThrownBy(() -> SegmentFile.open(path))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("version 3");
    }

    @Test
    void aMergeCopiesFullChunksAndCombinesSmallOnes() throws IOException {
        Path path = directory.resolve("merged");
        try (var first = write("a", batch(1, 8200));
                var second = write("b", batch(9000, 30));
                var writer = SegmentFileWriter.create(path, Compression.ZSTD)) {
            writer.addAll(first);
            writer.addAll(second);
            try (var merged = SegmentFile.open(path, writer.finish(), reported::add)) {
                assertThat(merged.chunks()).extracting(EventChunk::size).containsExactly(8192, 38);
                assertThat(merged.index().getFirst().entry())
                        .isEqualTo(first.index().getFirst().entry());
                assertThat(merged.description().eventHash())
                        .isEqualTo(
                                first.description().eventHash() + second.description().eventHash());
                assertThat(merged.chunks().getFirst().open().raw(8191))
                        .isEqualTo(event(8192).raw());
                assertThat(merged.chunks().getLast().open().sequence(8)).isEqualTo(9000);
            }
        }
    }

    @Test
    void aMergeOfACorruptChunkFailsAndLeavesNoFile() throws IOException {
        Path path = directory.resolve("merged");
        try (var source = write("a", batch(1, 4096));
                var writer = SegmentFileWriter.create(path, Compression.LZ4)) {
            byte[] bytes = Files.readAllBytes(directory.resolve("a"));
            bytes[bytes.length / 2] ^= 1;
            Files.write(directory.resolve("a"), bytes);
            assertThatThrownBy(() -> writer.addAll(source))
                    .isInstanceOf(CorruptSegmentException.class);
        }
        assertThat(reported).hasSize(1);
        assertThat(path).doesNotExist();
    }

    @Test
    void absentValuesAreExcludedWithoutReadingTheColumn() throws IOException {
        try (var segment = write("a", batch(1, 2000))) {
            ChunkReader reader = segment.chunks().getFirst().open();
            assertThat(
                            IntStream.range(3000, 5000)
                                    .filter(i -> reader.mayHaveValue("id", id(i)))
                                    .count())
                    .isLessThan(30);
            assertThat(reader.mayHaveValue("path", "/items/21")).isFalse();
            var rows = new BitSet();
            rows.set(0, 2000);
            reader.retainPossiblyEqual("id", List.of(id(8), id(3000)), rows);
            assertThat(rows.stream()).containsExactly(7);
        }
    }

    @Test
    void anInterruptedReadDoesNotAffectLaterReads() throws IOException {
        try (var segment = write("a", batch(1, 5))) {
            EventChunk chunk = segment.chunks().getFirst();
            Thread.currentThread().interrupt();
            try {
                assertUnavailable(() -> chunk.open().raw(0));
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
            assertThat(chunk.open().raw(0)).isEqualTo(event(1).raw());
            assertThat(reported).isEmpty();
        }
    }

    @Test
    void closingASegmentFreesItsCachedDirectories() throws IOException {
        SegmentFile segment = write("a", batch(1, 5));
        SegmentChunk chunk = segment.index().getFirst();
        try (var other = SegmentFile.open(directory.resolve("a"))) {
            ChunkDirectory cached = DirectoryCache.get(chunk, other.newFrameReader());
            assertThat(DirectoryCache.get(chunk, other.newFrameReader())).isSameAs(cached);

            segment.close();
            assertThat(DirectoryCache.get(chunk, other.newFrameReader())).isNotSameAs(cached);
        }
    }

    @Test
    void moreSegmentsThanChannelsStayReadableUntilTheyAreClosed() throws IOException {
        var segments = new ArrayList<>(List.of(write("a", batch(1, 5))));
        SegmentFile first = segments.getFirst();
        try {
            while (segments.size() <= LocalSegmentInput.OPEN_CHANNELS_MAX)
                segments.add(
                        SegmentFile.open(
                                directory.resolve("a"), first.description(), reported::add));
            for (SegmentFile segment : segments) assertThat(segment.chunks()).hasSize(1);
            assertThat(first.chunks().getFirst().open().raw(0)).isEqualTo(event(1).raw());
        } finally {
            segments.forEach(SegmentFile::close);
        }
        assertUnavailable(() -> readEverything(first));
        assertThat(reported).isEmpty();
    }

    @Test
    void aSegmentMayBeEmpty() throws IOException {
        try (var segment = write("a")) {
            assertThat(segment.chunks()).isEmpty();
        }
    }

    @Test
    void aDescriptionSurvivesSerialization() throws IOException {
        try (var segment = write("a", batch(3, 5))) {
            var bytes = new ByteArrayOutputStream();
            segment.description().writeTo(new DataOutputStream(bytes));
            assertThat(
                            SegmentDescription.readFrom(
                                    new DataInputStream(
                                            new ByteArrayInputStream(bytes.toByteArray()))))
                    .isEqualTo(segment.description());
        }
    }

    @Test
    void theEventHashCoversEveryPartOfAnEvent() {
        assertThat(
                        List.of(
                                EventHash.of(1, new LogEvent().reset("a")),
                                EventHash.of(2, new LogEvent().reset("a")),
                                EventHash.of(1, new LogEvent().reset("b")),
                                EventHash.of(1, new LogEvent().reset("a").setTime(1)),
                                EventHash.of(
                                        1, new LogEvent().reset("a").set("x", FieldType.LONG, "1")),
                                EventHash.of(
                                        1, new LogEvent().reset("a").set("y", FieldType.LONG, "1")),
                                EventHash.of(
                                        1,
                                        new LogEvent().reset("a").set("x", FieldType.STRING, "1")),
                                EventHash.of(
                                        1,
                                        new LogEvent().reset("a").set("x", FieldType.LONG, "2"))))
                .doesNotHaveDuplicates();
    }

    /** The file has every value encoding and a Bloom filter. */
    @Test
    void aStoredFileOfVersion1StaysReadable() throws IOException {
        Path path = directory.resolve("stored");
        try (var stored =
                Objects.requireNonNull(getClass().getResourceAsStream("version-1.segment"))) {
            Files.copy(stored, path);
        }
        Numbered batch = batch(1, 200);
        ChunkReader expected = new BatchChunk(List.of(batch)).open();
        try (var segment = SegmentFile.open(path)) {
            assertThat(segment.description().eventHash())
                    .isEqualTo(EventHash.sum(1, batch.batch()));
            ChunkReader reader = segment.chunks().getFirst().open();
            assertThat(reader.timesNanos()).isEqualTo(expected.timesNanos());
            for (int row = 0; row < 200; row++) {
                assertThat(reader.raw(row)).isEqualTo(expected.raw(row));
                assertThat(reader.fields(row)).isEqualTo(expected.fields(row));
                assertThat(reader.mayHaveValue("id", id(row + 1L))).isTrue();
                var rows = new BitSet();
                rows.set(0, 200);
                reader.retainContaining(expected.raw(row).substring(row % 4), rows);
                assertThat(rows.stream()).containsExactly(row);
            }
        }
    }
}
