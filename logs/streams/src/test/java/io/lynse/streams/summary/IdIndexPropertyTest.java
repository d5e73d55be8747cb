package io.lynse.streams.summary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.events.extract.LineParser;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.query.command.Filter;
import io.lynse.query.command.QueryParser;
import io.lynse.query.expression.Row;
import io.lynse.query.source.ChunkReader;
import io.lynse.streams.segment.Compression;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.HeapSegmentInput;
import io.lynse.streams.segment.SegmentFile;
import io.lynse.streams.segment.SegmentFileWriter;
import io.lynse.streams.segment.SegmentInput;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Writes summaries of real segments. The id index must name each chunk in which a query finds a
 * row.
 */
class IdIndexPropertyTest {
    private static final List<String> INSERTED =
            List.of(
                    "\033[31m",
                    "#033[m",
                    "\\u001b[0m",
                    "\\x1b[0m",
                    "\033]8;;x\007",
                    "#0\033[m33[m",
                    "\\n",
                    "\\",
                    "-");

    @TempDir Path directory;

    private final List<SegmentFile> segments = new ArrayList<>();

    private record Written(SummaryObject object, SegmentInput input) {
        BitSet candidates(String text) {
            IdLookup lookup =
                    Objects.requireNonNull(
                            IdLookup.of(List.of(text.getBytes(StandardCharsets.UTF_8))));
            return Objects.requireNonNull(
                    lookup.candidates(object, page -> object.read(input, page)));
        }
    }

    @AfterEach
    void close() {
        segments.forEach(SegmentFile::close);
    }

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Long.getLong("lynse.seeds", 8));
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void noMatchIsMissed(long seed) throws IOException {
        var random = new Random(new Random(seed).nextLong());
        var ids = new ArrayList<String>();
        for (int chunk = 0; chunk < 20; chunk++) {
            addChunk(
                    5,
                    _ -> {
                        ids.add(id(random));
                        return event(disguise(ids.getLast(), random), random);
                    });
        }
        Written summary = summarize();

        int matches = 0;
        for (int i = 0; i < ids.size(); i++) {
            String id = ids.get(i);
            int chunk = i / 5;
            int length = id.contains("-") ? 20 : 16;
            for (int from = 0; from + length <= id.length(); from += 3) {
                String part = id.substring(from, from + length);
                if (!finds(chunk, part, id)) continue;
                matches++;
                assertThat(summary.candidates(part).stream()).as(part).containsExactly(chunk);
            }
        }
        assertThat(matches).isGreaterThan(ids.size());
    }

    private boolean finds(int chunk, String part, String id) {
        String search = "| search \"%s\" OR m=\"%s\" OR host=\"%s\"".formatted(part, id, id);
        Predicate<Row> model = ((Filter) QueryParser.parse(search).stages().getFirst()).compile();
        try (ChunkReader reader = segments.get(chunk).chunks().getFirst().open()) {
            return IntStream.range(0, 5)
                    .anyMatch(row ->
                            reader.raw(row).contains(part)
                                    || model.test(new Row().reset("s", reader, row)));
        }
    }

    private static String id(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> hex(random, 8);
            case 1 -> hex(random, 16).toUpperCase(Locale.ROOT);
            case 2 -> new UUID(random.nextLong(), random.nextLong()).toString();
            default -> hex(random, 13).replace('a', 'Z').replace('c', 'q');
        };
    }

    private static String disguise(String id, Random random) {
        int at = random.nextInt(id.length());
        String code = Integer.toHexString(id.charAt(at));
        String replacement =
                switch (random.nextInt(5)) {
                    case 0 -> "\\u00" + code;
                    case 1 -> "\\x" + code;
                    case 2 -> INSERTED.get(random.nextInt(INSERTED.size())) + id.charAt(at);
                    default -> id.substring(at, at + 1);
                };
        return id.substring(0, at) + replacement + id.substring(at + 1);
    }

    private static LogEvent event(String text, Random random) {
        String json = "{\"m\":\"" + text + "\"}";
        return switch (random.nextInt(8)) {
            case 0 -> parsed("saw 0f" + text + "e1 today");
            case 1 -> parsed(json);
            case 2 ->
                    parsed(
                            "{\"log\":\""
                                    + json.replace("\\", "\\\\").replace("\"", "\\\"")
                                    + "\\n\"}");
            case 3 -> parsed("level=info m=" + text);
            // Release 0.2.0 has stored no field for a coloured key.
            case 4 -> new LogEvent().reset("\" a=1 \033[1mm\033[0m=\"" + text + '"');
            case 5 ->
                    parsed("plain")
                            .set(random.nextBoolean() ? "m" : "host", FieldType.STRING, text);
            default -> {
                LogEvent event = new LogEvent().reset(text);
                yield event.set(
                        "hole",
                        FieldType.STRING,
                        event.rawBytes(),
                        random.nextInt(10),
                        1 + random.nextInt(6));
            }
        };
    }

    @Test
    void aLookupReadsASmallPageOfALargeIndex() throws IOException {
        var random = new Random(1);
        var ids = new ArrayList<String>();
        String machine = hex(random, 16);
        for (int chunk = 0; chunk < 10; chunk++) {
            addChunk(
                    1000,
                    row -> {
                        ids.add(hex(random, 16));
                        return parsed(
                                "machine="
                                        + machine
                                        + " took="
                                        + random.nextInt()
                                        + " trace="
                                        + ids.getLast());
                    });
        }
        Written summary = summarize();

        for (int i = 0; i < ids.size(); i += 37)
            assertThat(summary.candidates(ids.get(i)).stream()).containsExactly(i / 1000);
        assertThat(summary.candidates(machine).cardinality()).isEqualTo(10);
        assertThat(summary.candidates(hex(random, 16)).stream()).isEmpty();
        assertThat(Objects.requireNonNull(summary.object.find(SummarySection.IDS)).pageBytes())
                .isLessThan(8192);
        assertThat(summary.object.bytes()).isLessThan(15L * ids.size());
    }

    @Test
    void anIdInManyChunksCostsAboutOneBitPerChunk() throws IOException {
        var random = new Random(1);
        var chunksOfId = new LinkedHashMap<String, BitSet>();
        for (int i = 0; i < 200; i++)
            chunksOfId.put(hex(random, 8), BitSet.valueOf(new long[] {random.nextLong()}));
        for (int chunk = 0; chunk < Long.SIZE; chunk++) {
            chunksOfId.put(hex(random, 8), BitSet.valueOf(new long[] {1L << chunk}));
            var line = new StringJoiner(" ");
            for (var each : chunksOfId.entrySet())
                if (each.getValue().get(chunk)) line.add(each.getKey());
            addChunk(1, _ -> parsed(line.toString()));
        }

        Written summary = summarize();

        chunksOfId.forEach((id, chunks) -> assertThat(summary.candidates(id)).isEqualTo(chunks));
        SummaryObject.Section index =
                Objects.requireNonNull(summary.object.find(SummarySection.IDS));
        assertThat(index.pages() * index.pageBytes()).isLessThan(20 * chunksOfId.size());
    }

    @Test
    void theWriterChargesTheKeysOfOneChunkUntilItIsClosed() throws IOException {
        var random = new Random(1);
        addChunk(4000, _ -> parsed("trace=" + hex(random, 16)));
        var pool = new MemoryPool(MemoryPlan.ofThisProcess());
        MemoryAccount heap = pool.open(MemoryUse.LOG_MEMTABLES);
        var writer = new IdIndexWriter(directory.resolve("scratch"), heap);

        writer.add(segments.getFirst());
        long forOneChunk = heap.usedBytes();
        for (int i = 0; i < 10; i++) writer.add(segments.getFirst());

        assertThat(forOneChunk).isGreaterThan(4000 * 32);
        assertThat(heap.usedBytes()).isBetween(forOneChunk, forOneChunk + 10 * 1024);
        writer.close();
        assertThat(heap.usedBytes()).isZero();
    }

    @Test
    void chunksWithTooManyKeysAreCandidatesForTheirKindOfId() throws IOException {
        var random = new Random(1);
        addChunk(100, _ -> parsed(hex(random, 1000)));
        addChunk(
                100,
                _ ->
                        parsed(
                                Base64.getEncoder()
                                        .encodeToString(
                                                HexFormat.of().parseHex(hex(random, 1000)))));
        addChunk(1, _ -> parsed("no id"));
        Written summary = summarize();

        assertThat(summary.candidates(hex(random, 8)).stream()).containsExactly(0);
        assertThat(summary.candidates("01ARZ3NDEKTSV4RRFFQ69G5FAV").stream()).containsExactly(1);
        assertThat(summary.object.bytes()).isLessThan(1000);
    }

    @Test
    void anOverfullPageNamesEveryChunk() throws IOException {
        var random = new Random(1);
        var colliding = new ArrayList<String>();
        while (colliding.size() < 250) {
            String id = hex(random, 8);
            new IdKeys(
                            (key, _) -> {
                                if (IdPage.pageOf(key, 16) == 0) colliding.add(id);
                            })
                    .add(id.getBytes(StandardCharsets.UTF_8), 0, 16);
        }
        for (int chunk = 0; chunk < 70; chunk++)
            addChunk(1, _ -> parsed(String.join(" ", colliding)));
        addChunk(1, _ -> parsed("no id"));

        assertThat(summarize().candidates(colliding.getFirst()).cardinality()).isEqualTo(71);
    }

    @Test
    void aPageOfAnotherSummaryIsCorrupt() throws IOException {
        addChunk(1, _ -> parsed("no id"));
        Written summary = summarize();
        var other =
                new SummaryObject("other", summary.object.bytes(), 0, summary.object.sections());

        assertThatThrownBy(() -> new Written(other, summary.input).candidates("0123456789abcdef"))
                .isInstanceOf(CorruptSegmentException.class);
    }

    private static String hex(Random random, int bytes) {
        var value = new byte[bytes];
        random.nextBytes(value);
        return HexFormat.of().formatHex(value);
    }

    private static LogEvent parsed(String line) {
        LogEvent event = new LogEvent().reset(line);
        new LineParser(0).parse(event);
        return event;
    }

    private void addChunk(int rows, IntFunction<LogEvent> events) throws IOException {
        var batch = new EventBatchWriter();
        for (int row = 0; row < rows; row++) batch.add(events.apply(row).setTime(row));
        Path path = directory.resolve(segments.size() + ".seg");
        try (var writer = SegmentFileWriter.create(path, Compression.LZ4)) {
            writer.add(1 + 10_000L * segments.size(), EventBatch.parse(batch.toBytes()));
            segments.add(SegmentFile.open(path, writer.finish(), _ -> {}));
        }
    }

    private Written summarize() throws IOException {
        try (var writer = new SummaryWriter(directory.resolve("scratch"))) {
            for (SegmentFile segment : segments) writer.add(segment);
            Path file = directory.resolve("summary");
            SummaryObject object = writer.finish("key", file);
            return new Written(
                    object,
                    new HeapSegmentInput("key", object.bytes(), 0, Files.readAllBytes(file)));
        }
    }
}
