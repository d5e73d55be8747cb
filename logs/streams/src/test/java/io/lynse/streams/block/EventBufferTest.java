package io.lynse.streams.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.EventChunk;

import org.junit.jupiter.api.Test;

class EventBufferTest {

    private static EventBuffer buffer(EventBatchWriter writer, int copies) {
        EventBatch batch = EventBatch.parse(writer.toBytes());
        EventBuffer buffer = EventBuffer.EMPTY;
        for (int i = 0; i < copies; i++)
            buffer = buffer.with(new BatchChunk.Numbered(buffer.events() + 1, batch));
        return buffer;
    }

    @Test
    void largeEventsAreSplitIntoSeveralChunks() {
        var batch = new EventBatchWriter().add(new LogEvent().reset("x".repeat(1 << 20)));
        assertThat(buffer(batch, 5).chunksAfter(0))
                .extracting(EventChunk::size)
                .containsExactly(2, 2, 1);
    }

    @Test
    void heapSizeIncludesTheDecodedFieldNames() {
        var batch = new EventBatchWriter();
        for (int i = 0; i < 1000; i++)
            batch.add(new LogEvent().reset("x").set("f" + i, FieldType.LONG, "1"));
        // A string and its array take at least 48 bytes.
        assertThat(buffer(batch, 1).heapBytes()).isGreaterThan(batch.toBytes().length + 48 * 1000L);
    }
}
