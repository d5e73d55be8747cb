package io.lynse.http.ingest;

import io.lynse.memory.RequestMemory;
import io.lynse.query.event.EventBatchWriter;
import io.lynse.query.event.IngestPart;
import io.lynse.query.event.LogEvent;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the events of one request for one shard group, and splits them into parts. The split
 * depends only on the encoded sizes, which do not depend on the events' times. Not thread-safe.
 */
final class PartBuilder {
    /** A part ends when it exceeds this size, so request memory can place it outside the heap. */
    private static final int PART_BYTES = RequestMemory.HEAP_BLOCK_BYTES_MAX;

    /** An upper bound: a writer leaves the end of a block unused if the next text does not fit. */
    private static final int HEAP_PER_ENCODED_BYTE = 3;

    private static final int HEAP_PER_STREAM = 1024;
    private static final int HEAP_PER_NAME = 128;
    private static final int CHARGE_STEP_BYTES = 16 << 10;

    private final int shard;
    private final RequestMemory memory;
    private final List<IngestPart> parts = new ArrayList<>();
    private final Map<String, EventBatchWriter> writers = new LinkedHashMap<>();
    private int encodedBytes;
    private long heapBytes;
    private long chargedBytes;

    PartBuilder(int shard, RequestMemory memory) {
        this.shard = shard;
        this.memory = memory;
    }

    void add(String stream, LogEvent event) {
        EventBatchWriter writer = writers.get(stream);
        if (writer == null) {
            writer = new EventBatchWriter();
            writers.put(stream, writer);
            heapBytes += HEAP_PER_STREAM;
        }
        int sizeBefore = writer.size();
        int namesBefore = writer.nameCount();
        writer.add(event);
        int added = writer.size() - sizeBefore;
        encodedBytes += added;
        heapBytes +=
                (long) HEAP_PER_ENCODED_BYTE * added
                        + (long) HEAP_PER_NAME * (writer.nameCount() - namesBefore);
        if (heapBytes > chargedBytes) {
            long more = heapBytes - chargedBytes + CHARGE_STEP_BYTES;
            memory.countHeap(more);
            chargedBytes += more;
        }
        if (encodedBytes > PART_BYTES) endPart();
    }

    List<IngestPart> finish() {
        if (!writers.isEmpty()) endPart();
        return parts;
    }

    private void endPart() {
        ByteBuffer block =
                memory.allocate(
                        writers.values().stream().mapToLong(EventBatchWriter::encodedBytes).sum());
        var streams = new ArrayList<IngestPart.StreamEvents>();
        writers.forEach(
                (stream, writer) -> {
                    int start = block.position();
                    writer.writeTo(block);
                    ByteBuffer slice = block.slice(start, block.position() - start);
                    streams.add(new IngestPart.StreamEvents(stream, writer.count(), slice));
                });
        parts.add(new IngestPart(shard, parts.size(), streams));
        // The description of each stream stays on the heap until the request ends.
        memory.uncountHeap(chargedBytes - (long) HEAP_PER_STREAM * streams.size());
        writers.clear();
        encodedBytes = 0;
        heapBytes = 0;
        chargedBytes = 0;
    }
}
