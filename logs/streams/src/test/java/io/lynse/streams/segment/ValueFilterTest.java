package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.source.BatchChunk.Numbered;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.transform.EventSelection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

class ValueFilterTest {
    private static final int ROWS = 200;

    @TempDir Path directory;

    private SegmentFile write(IntFunction<LogEvent> events) throws IOException {
        var batch = new EventBatchWriter();
        for (int row = 0; row < ROWS; row++) batch.add(events.apply(row));
        Path path = directory.resolve("segment");
        SegmentTestEvents.write(
                path, Compression.LZ4, List.of(new Numbered(1, EventBatch.parse(batch.toBytes()))));
        return SegmentFile.open(path);
    }

    private static LogEvent request(int row) {
        var event =
                new LogEvent()
                        .reset("request " + row)
                        .set("id", FieldType.STRING, "Req-" + row)
                        .set("price", FieldType.DOUBLE, row + ".50")
                        .set("level", FieldType.STRING, "info");
        return row % 2 == 0 ? event.set("user", FieldType.STRING, "user-" + row) : event;
    }

    private static boolean rulesOut(EventChunk chunk, String query) {
        return QueryPlanner.plan(query).selection().rulesOut(chunk);
    }

    private static int matches(EventChunk chunk, String query) {
        EventSelection selection = QueryPlanner.plan(query).selection();
        var rows = new BitSet();
        rows.set(0, chunk.size());
        try (ChunkReader reader = chunk.open()) {
            selection.filter("main", reader, rows);
        }
        return rows.cardinality();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    id=REQ-7                                       ; 1
                    id=req-19*                                     ; 11
                    user=user-8 level=info                         ; 1
                    level=info                                     ; 200
                    price=7.5                                      ; 1
                    NOT id=req-900                                 ; 200
                    id!=req-900                                    ; 200
                    id=req-900 OR id=req-7                         ; 1
                    id IN (req-900, req-7)                         ; 1
                    * | where id="Req-7"                           ; 1
                    * | where id="Req-900" OR user="user-8"        ; 1
                    * | eval id="Req-900" | where id="Req-900"     ; 200
                    """)
    void keepsAChunkWithMatches(String query, int rows) throws IOException {
        try (var segment = write(ValueFilterTest::request)) {
            EventChunk chunk = segment.chunks().getFirst();
            assertThat(matches(chunk, query)).isEqualTo(rows);
            assertThat(rulesOut(chunk, query)).isFalse();
        }
    }

    @Test
    void rulesOutMostAbsentValuesWhileTheFieldsAlternate() throws IOException {
        try (var segment = write(ValueFilterTest::request)) {
            EventChunk chunk = segment.chunks().getFirst();
            for (int row = 0; row < ROWS; row += 2) {
                assertThat(rulesOut(chunk, "id=req-" + row)).isFalse();
                assertThat(rulesOut(chunk, "unknown=req-" + row)).isTrue();
                assertThat(rulesOut(chunk, "user=user-" + row)).isFalse();
            }
            for (String prefix : List.of("level=info id=req-", "user=user-")) {
                assertThat(IntStream.range(ROWS, 2 * ROWS).filter(i -> rulesOut(chunk, prefix + i)))
                        .hasSizeGreaterThan(ROWS * 9 / 10);
            }
        }
    }

    /** Release 0.2.0 stored a coloured value with its codes, and missed a coloured key. */
    @ParameterizedTest
    @CsvSource({"id=req-7", "user=user-7"})
    void keepsAChunkWhoseColouredFieldsAreExtractedAgain(String query) throws IOException {
        IntFunction<LogEvent> coloured =
                row -> {
                    String id = "\033[32mreq-" + row + "\033[0m";
                    return new LogEvent()
                            .reset("id=" + id + " \033[1muser\033[0m=user-" + row)
                            .set("id", FieldType.STRING, id);
                };
        try (var segment = write(coloured)) {
            EventChunk chunk = segment.chunks().getFirst();
            assertThat(matches(chunk, query)).isEqualTo(1);
            assertThat(rulesOut(chunk, query)).isFalse();
        }
    }
}
