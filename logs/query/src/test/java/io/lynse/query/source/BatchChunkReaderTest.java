package io.lynse.query.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import org.junit.jupiter.api.Test;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;

class BatchChunkReaderTest {
    private final ChunkReader reader =
            new BatchChunk(
                            List.of(
                                    batch(
                                            10,
                                            event("disk full", "id", "Request-0001"),
                                            event("ok", "cause", "disk")),
                                    batch(20, event("DISK", "id", "request-0002")),
                                    batch(
                                            30,
                                            event("no disk", "id", "request-0001"),
                                            event("dis", "k", "k"))))
                    .open();

    private static LogEvent event(String raw, String field, String value) {
        return new LogEvent().reset(raw).setTime(raw.length()).set(field, FieldType.STRING, value);
    }

    private static BatchChunk.Numbered batch(long firstSequence, LogEvent... events) {
        var writer = new EventBatchWriter();
        for (LogEvent event : events) writer.add(event);
        return new BatchChunk.Numbered(firstSequence, EventBatch.parse(writer.toBytes()));
    }

    private static BitSet rows(int... indexes) {
        var rows = new BitSet();
        for (int index : indexes) rows.set(index);
        return rows;
    }

    @Test
    void numbersRowsAcrossBatches() {
        assertThat(reader.timesNanos()).containsExactly(9, 2, 4, 7, 3);
        assertThat(reader.sequence(4)).isEqualTo(31);
        assertThat(reader.raw(2)).isEqualTo("DISK");
        assertThat(reader.fields(1)).isEqualTo(Map.of("cause", "disk"));
        assertThat(Objects.requireNonNull(reader.column("id")).codes())
                .containsExactly(1, 0, 2, 3, 0);
    }

    @Test
    void searchMatchesOnlyTheLinesAndAttributesOfCandidates() {
        BitSet rows = rows(0, 1, 2, 4);
        reader.retainContaining("disk", rows);
        assertThat(rows).isEqualTo(rows(0, 1, 2));
    }

    @Test
    void lookupsOfAlternatingFieldsIgnoreCase() {
        for (int round = 0; round < 2; round++) {
            assertThat(possiblyEqual("id", "request-0001")).isEqualTo(rows(0, 3));
            assertThat(possiblyEqual("id", "absent", "request-0002")).isEqualTo(rows(2));
            assertThat(possiblyEqual("cause", "disk")).isEqualTo(rows(1));
        }
    }

    private BitSet possiblyEqual(String field, String... texts) {
        BitSet rows = rows(0, 1, 2, 3, 4);
        reader.retainPossiblyEqual(field, List.of(texts), rows);
        return rows;
    }
}
