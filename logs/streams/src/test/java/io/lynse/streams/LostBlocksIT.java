package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryOutcome;
import io.lynse.streams.block.StreamView;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.LocalSegmentInput;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentObject;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Queries over remote blocks, some of which the store has lost. */
class LostBlocksIT {
    private static final int BLOCKS = 5;
    private static final int BLOCK_EVENTS = 2100;
    private static final String SCAN = "stats count, max(_raw)";

    @TempDir Path temporary;
    private RemoteStream stream;
    private final List<Path> objects = new ArrayList<>();
    private final List<Map<String, Object>> rows = new ArrayList<>();

    @BeforeEach
    void uploadBlocks() {
        stream = new RemoteStream(temporary, 1 << 20);
        for (int block = 0; block < BLOCKS; block++) {
            stream.appendBlock(
                    1, IntStream.range(0, BLOCK_EVENTS).mapToObj(n -> "n=" + n).toList());
            stream.upload();
            stream.store.list("").stream()
                    .map(each -> Path.of(stream.store.locate(each.key())))
                    .filter(path -> !objects.contains(path))
                    .forEach(objects::add);
        }
    }

    @AfterEach
    void stop() {
        stream.close();
    }

    private QueryOutcome runPartial(String text) {
        rows.clear();
        var query = new LogQuery("from main | " + text, Long.MIN_VALUE, Long.MAX_VALUE, true);
        return stream.queries()
                .run(query, 0, Long.MAX_VALUE, rows::add, Deadline.after(Duration.ofMinutes(1)));
    }

    private static List<Path> skipped(QueryOutcome outcome) {
        assertThat(outcome.failedShards()).isEmpty();
        return outcome.skippedBlocks().stream()
                .map(each -> Path.of(each.block().object()))
                .toList();
    }

    @Test
    void onlyAPartialQuerySkipsALostBlockAndItsResultIsNotCached() throws IOException {
        Path lost = objects.get(1);
        Path moved = Files.move(lost, temporary.resolve("moved"));

        assertThat(skipped(runPartial(SCAN))).containsExactly(lost);
        assertThat(rows.getFirst()).containsEntry("count", 4L * BLOCK_EVENTS);
        assertThat(skipped(runPartial("fields n"))).containsExactly(lost);
        assertThat(rows).as("two pages").hasSize(4 * BLOCK_EVENTS);
        assertThat(skipped(runPartial("stats count by _source"))).containsExactly(lost);
        assertThatThrownBy(() -> stream.run(SCAN))
                .isInstanceOf(QueryException.class)
                .hasMessageContaining(lost.toString());

        Files.move(moved, lost);
        assertThat(runPartial(SCAN).isPartial()).isFalse();
        assertThat(rows.getFirst()).containsEntry("count", 5L * BLOCK_EVENTS);
    }

    @Test
    void theTotalOfAPartialQueryExcludesALostBlockBeyondThePage() throws IOException {
        Files.delete(objects.getLast());
        stream.restart(1 << 20);
        var query = new LogQuery("from main", Long.MIN_VALUE, Long.MAX_VALUE, true);

        QueryOutcome outcome =
                stream.queries()
                        .run(query, 0, 10, rows::add, Deadline.after(Duration.ofMinutes(1)));

        assertThat(outcome.total()).isEqualTo(4L * BLOCK_EVENTS);
        assertThat(skipped(outcome)).containsExactly(objects.getLast());
    }

    @Test
    void allMissingAndCorruptBlocksAreNamed() throws IOException {
        for (Path object : objects.subList(0, 3)) Files.delete(object);
        byte[] bytes = Files.readAllBytes(objects.get(3));
        bytes[middleOfColumn(3)] ^= 1;
        Files.write(objects.get(3), bytes);

        assertThat(skipped(runPartial(SCAN))).isEqualTo(objects.subList(0, 4));
        assertThat(rows.getFirst()).containsEntry("count", (long) BLOCK_EVENTS);
    }

    /** A query verifies only the frames that it reads. */
    private int middleOfColumn(int block) {
        try (StreamView view = stream.node.dataset().view();
                var input = new LocalSegmentInput(objects.get(block))) {
            SegmentObject object =
                    view.blocksByStream()
                            .firstEntry()
                            .getValue()
                            .get(block)
                            .remote()
                            .getFirst()
                            .object();
            ByteRange values =
                    SegmentIndex.read(input, object.description())
                            .layout(0, input)
                            .rangesOf(Set.of("n"))
                            .getFirst();
            return (int) values.offset() + values.bytes() / 2;
        }
    }
}
