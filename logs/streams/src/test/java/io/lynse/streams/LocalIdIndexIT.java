package io.lynse.streams;

import static io.lynse.streams.TestStreams.waitUntil;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.query.logql.LogQl;
import io.lynse.query.source.ChunkCandidates;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventView;
import io.lynse.storage.dataset.Erasure;
import io.lynse.streams.segment.Compression;
import io.lynse.wire.v1.StreamBatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Compares lookups with a model. The first segment has LZ4, the oldest layout and at first no id
 * index. The second one has Zstandard, and comes from label sets. The newest lines are in a
 * memtable.
 */
class LocalIdIndexIT {
    private static final long SEED = Long.getLong("lynse.seed", 1);
    private static final int SEGMENT_EVENTS = 9_000;
    private static final String INDEX = ".lookup";

    private final Random random = new Random(SEED);
    private final ShardQueryExecutor executor =
            new ShardQueryExecutor(new ShardQuerySettings(2, 16, 64 << 20, 0));
    private final List<String> lines = new ArrayList<>();
    private int nextTime;
    private TestStreams node;

    @BeforeEach
    void fill(@TempDir Path directory) throws IOException {
        node = new TestStreams(directory, StreamSettings.defaults(Compression.LZ4));
        push(SEGMENT_EVENTS, false, 1);
        node.close();
        for (Path index : node.files(INDEX)) Files.delete(index);

        node = new TestStreams(directory, StreamSettings.defaults(Compression.ZSTD));
        node.dataset().enableLogLayout();
        push(SEGMENT_EVENTS, true, 1);
        push(50, true, Long.MAX_VALUE);
        waitUntil(() -> segmentsThatRuleOutAnAbsentId() == 2);
    }

    @AfterEach
    void close() {
        node.close();
        executor.close();
    }

    private String newId() {
        return HexFormat.of().toHexDigits(random.nextLong())
                + "7"
                + HexFormat.of().toHexDigits(random.nextInt());
    }

    private void push(int count, boolean sharesLabels, long blockBytesMax) {
        var writer = new EventBatchWriter();
        for (int i = 0; i < count; i++) {
            lines.add("served request " + newId());
            LogEvent event = new LogEvent().reset(lines.getLast()).setTime(++nextTime);
            if (sharesLabels) event.startLabelSet();
            writer.add(
                    event.set("app", FieldType.STRING, "app" + i / 10 % 3)
                            .set("_labels", FieldType.STRING, "app"));
        }
        node.submit(
                TestStreams.entry(1, blockBytesMax)
                        .setStreamsMax(10)
                        .addStreams(
                                StreamBatch.newBuilder()
                                        .setStream("main")
                                        .setEvents(ByteString.copyFrom(writer.toBytes())))
                        .build());
    }

    /** Counts the leaves whose index gives no candidate. */
    private long segmentsThatRuleOutAnAbsentId() {
        List<byte[]> absent = List.of(newId().getBytes(StandardCharsets.US_ASCII));
        try (EventView view = node.dataset().view()) {
            return leaves(view.chunkTrees("main", Long.MIN_VALUE, Long.MAX_VALUE, 0))
                    .filter(leaf -> leaf.idIndex().apply(absent).equals(ChunkCandidates.NONE))
                    .count();
        }
    }

    private static Stream<ChunkTree.Leaf> leaves(List<ChunkTree> nodes) {
        return nodes.stream()
                .flatMap(each ->
                        switch (each) {
                            case ChunkTree.Branch branch -> leaves(branch.children().get());
                            case ChunkTree.Block block -> leaves(block.children().get());
                            case ChunkTree.Leaf leaf -> Stream.of(leaf);
                        });
    }

    private void assertLookup(String text) {
        var found = new ArrayList<String>();
        long scanned =
                LabelQueriesIT.logQl(node, executor)
                        .entries(
                                "{app=~`.+`} |= `" + text + "`",
                                0,
                                Long.MAX_VALUE,
                                100,
                                LogQl.Direction.FORWARD,
                                entry -> found.add(entry.line()),
                                Deadline.after(Duration.ofMinutes(1)))
                        .scanned();
        assertThat(found)
                .as("%s with lynse.seed=%d", text, SEED)
                .isEqualTo(lines.stream().filter(line -> line.contains(text)).toList());
        assertThat(scanned).isEqualTo(lines.size());
    }

    private void assertLookups() {
        for (int at = lines.size() - 1; at >= 0; at -= 1 + random.nextInt(1_000)) {
            String line = lines.get(at);
            assertLookup(line.substring(line.length() - 25 + random.nextInt(12)));
        }
        assertLookup(newId());
    }

    @Test
    void aStartKeepsTheIndexesOfItsSegmentsAndNoOtherFile() throws IOException {
        assertLookups();
        node.stop();
        List<Path> indexes = node.files(INDEX);
        Object identity = Files.getAttribute(indexes.getFirst(), "fileKey");
        Files.copy(indexes.getFirst(), indexes.getFirst().resolveSibling("orphan" + INDEX));
        Files.copy(indexes.getFirst(), Path.of(indexes.getFirst() + "-keys"));

        assertLookups();

        assertThat(node.files(INDEX)).hasSize(2).isEqualTo(indexes);
        assertThat(Files.getAttribute(indexes.getFirst(), "fileKey")).isEqualTo(identity);
    }

    enum Fault {
        MISSING,
        EMPTY,
        TRUNCATED,
        CORRUPT_PAGES,
        OF_ANOTHER_SEGMENT
    }

    @ParameterizedTest
    @EnumSource
    void aLostIndexChangesNoAnswerAndIsRebuilt(Fault fault) throws IOException {
        node.stop();
        List<Path> indexes = node.files(INDEX);
        byte[] bytes = Files.readAllBytes(indexes.getFirst());
        switch (fault) {
            case MISSING -> Files.delete(indexes.getFirst());
            case EMPTY -> Files.write(indexes.getFirst(), new byte[0]);
            case TRUNCATED ->
                    Files.write(indexes.getFirst(), Arrays.copyOf(bytes, bytes.length / 2));
            case CORRUPT_PAGES -> {
                Arrays.fill(bytes, 8, bytes.length - 12, (byte) 0);
                Files.write(indexes.getFirst(), bytes);
            }
            case OF_ANOTHER_SEGMENT -> Files.write(indexes.getLast(), bytes);
        }

        assertLookups();

        waitUntil(() -> segmentsThatRuleOutAnAbsentId() == 2);
        assertLookups();
        assertThat(node.dataset().corruptStreams()).isEmpty();
    }

    @Test
    void noIndexIsBuiltWhileTheDiskIsLow() throws IOException {
        node.stop();
        for (Path index : node.files(INDEX)) Files.delete(index);
        node.freeBytes.set(3 << 19);

        assertLookups();
        node.stop();
        assertThat(node.files(INDEX)).isEmpty();

        node.freeBytes.set(TestStreams.PLENTY);
        waitUntil(() -> segmentsThatRuleOutAnAbsentId() == 2);
    }

    @Test
    void aDeletionErasesTheIndexesWithTheirSegments() throws IOException {
        List<Path> indexes = node.files(INDEX);
        String deleted =
                lines.stream().filter(line -> line.contains("request a")).findFirst().orElseThrow();

        node.submit(EventDeletionIT.find(node, "request a"));
        lines.removeIf(line -> line.contains("request a"));
        assertLookup(deleted);
        assertLookups();
        waitUntil(() -> node.dataset().files().erasure().phase() == Erasure.Phase.DONE);

        assertThat(indexes).hasSize(2).allMatch(Files::notExists);
        waitUntil(() -> segmentsThatRuleOutAnAbsentId() == 2);
        assertLookup(deleted);
        assertLookups();
    }
}
