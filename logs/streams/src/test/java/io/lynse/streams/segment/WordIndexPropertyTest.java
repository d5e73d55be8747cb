package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.source.BatchChunk.Numbered;
import io.lynse.query.source.EventChunk;
import io.lynse.streams.codec.WordKeys;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Compares searches of chunks that have word filters with {@link String#contains}. */
class WordIndexPropertyTest {
    private static final List<String> WORDS =
            List.of(
                    "Connection",
                    "refused",
                    "facade",
                    "user42",
                    "blk_",
                    "é",
                    "0x",
                    "GET",
                    "7",
                    "retrying");
    private static final List<String> SEPARATORS = List.of(" ", " ", " ", "", "-", "/", "日");

    @TempDir Path directory;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Long.getLong("lynse.seeds", 3));
    }

    private static String sentence(Random random) {
        var text = new StringBuilder();
        for (int i = 0; i < 12; i++) {
            String digits =
                    HexFormat.of().toHexDigits(random.nextLong()).substring(random.nextInt(16));
            text.append(
                    switch (random.nextInt(24)) {
                        case 0 -> digits;
                        case 1 -> digits.toUpperCase(Locale.ROOT);
                        default -> WORDS.get(random.nextInt(WORDS.size()));
                    });
            text.append(SEPARATORS.get(random.nextInt(SEPARATORS.size())));
        }
        return text.toString();
    }

    /**
     * Returns lines that have one sentence in a literal, and one in a field after the separator.
     */
    private static List<String> write(Path path, long seed, String separator) throws IOException {
        var random = new Random(seed);
        var lines = new ArrayList<String>();
        var batch = new EventBatchWriter();
        for (int row = 0; row < 300; row++) {
            String literal = sentence(random) + separator;
            lines.add(literal + sentence(random));
            var event = new LogEvent().reset(lines.getLast());
            int start = literal.getBytes(StandardCharsets.UTF_8).length;
            if (row % 10 > 0)
                event.set(
                        row % 50 == 1 ? "sparse" : "message",
                        FieldType.STRING,
                        event.rawBytes(),
                        start,
                        event.rawLength() - start);
            batch.add(event);
        }
        SegmentTestEvents.write(
                path, Compression.LZ4, List.of(new Numbered(1, EventBatch.parse(batch.toBytes()))));
        return lines.stream().map(line -> line.toLowerCase(Locale.ROOT)).toList();
    }

    private static BitSet search(SegmentFile segment, String text) {
        EventChunk chunk = segment.chunks().getFirst();
        var rows = new BitSet();
        rows.set(0, chunk.size());
        chunk.open().retainContaining(text, rows);
        return rows;
    }

    private static void assertSameMatches(Path path, List<String> lines, Random random)
            throws IOException {
        try (var segment = SegmentFile.open(path)) {
            assertThat(new ChunkDecoder(segment.index().getFirst()).directory().words().filters())
                    .hasSize(2);
            for (int i = 0; i < 200; i++) {
                String line = lines.get(random.nextInt(lines.size()));
                int start = random.nextInt(line.length());
                String text =
                        line.substring(
                                        start,
                                        Math.min(
                                                line.length(),
                                                start + 1 + random.nextInt(8 << random.nextInt(5))))
                                .split("[é日]", -1)[0];
                if (text.isEmpty()) continue;
                var expected = new BitSet();
                for (int row = 0; row < lines.size(); row++)
                    expected.set(row, lines.get(row).contains(text));
                assertThat(search(segment, text)).as(text).isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void everyPartOfALineIsFound(long seed) throws IOException {
        Path path = directory.resolve("segment");
        assertSameMatches(path, write(path, seed, seed % 3 == 0 ? "" : "="), new Random(seed));
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void theKeysOfATextAdmitEachOfItsParts(long seed) {
        var random = new Random(seed);
        String id = HexFormat.of().toHexDigits(random.nextLong());
        String line =
                (sentence(random) + id + id.substring(random.nextInt(16))).replaceAll("[é日]", " ");
        var keys = new WordKeys();
        keys.add(line.getBytes(StandardCharsets.US_ASCII), 0, line.length());
        long[] hashes = LongStream.of(keys.hashes()).sorted().toArray();
        var missed = new ArrayList<String>();
        for (int start = 0; start < line.length(); start++) {
            for (int end = start + 1; end <= line.length(); end++) {
                byte[] text =
                        line.substring(start, end)
                                .toLowerCase(Locale.ROOT)
                                .getBytes(StandardCharsets.US_ASCII);
                for (int from = 0; from < text.length; from = WordKeys.wordEnd(text, from) + 1) {
                    if (!WordKeys.mayContain(
                            text,
                            from,
                            WordKeys.wordEnd(text, from),
                            keys.hexRunMax(),
                            hash -> Arrays.binarySearch(hashes, hash) >= 0))
                        missed.add(line.substring(start, end));
                }
            }
        }
        assertThat(missed).isEmpty();
    }

    @Test
    void storedFiltersStayReadable() throws IOException {
        Path path = directory.resolve("stored");
        try (var stored =
                Objects.requireNonNull(getClass().getResourceAsStream("word-index.segment"))) {
            Files.copy(stored, path);
        }
        assertSameMatches(path, write(directory.resolve("same"), 1, "="), new Random(2));
    }

    @Test
    void anAbsentWordReadsNoFilteredColumn() throws IOException {
        try (var segment =
                corrupted(chunk ->
                        LongStream.of(
                                chunk.templates().offset(), chunk.fields().getLast().offset()))) {
            assertThat(
                            List.of(
                                    "unreferenced",
                                    "connection reset",
                                    "4bf92f3577b34da6",
                                    "blk_1608999687"))
                    .allMatch(text -> search(segment, text).isEmpty());
            assertThatThrownBy(() -> search(segment, "refused")).isInstanceOf(LynseException.class);
        }
    }

    @Test
    void aCorruptFilterFailsTheSearch() throws IOException {
        try (var segment =
                corrupted(chunk ->
                        chunk.words().filters().values().stream()
                                .flatMapToLong(filter ->
                                        LongStream.range(0, filter.pages())
                                                .map(page ->
                                                        filter.offset()
                                                                + page
                                                                        * ChunkDirectory
                                                                                .BLOOM_PAGE_BYTES)))) {
            assertThatThrownBy(() -> search(segment, "refused")).isInstanceOf(LynseException.class);
        }
    }

    /** Returns a segment in which the bytes at the given positions are changed. */
    private SegmentFile corrupted(Function<ChunkDirectory, LongStream> positions)
            throws IOException {
        Path path = directory.resolve("corrupt");
        write(path, 1, "=");
        byte[] bytes = Files.readAllBytes(path);
        try (var intact = SegmentFile.open(path)) {
            positions
                    .apply(new ChunkDecoder(intact.index().getFirst()).directory())
                    .forEach(at -> bytes[(int) at] ^= 1);
        }
        return SegmentFile.open(Files.write(path, bytes));
    }
}
