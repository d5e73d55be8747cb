package io.lynse.ingest;

import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.EventId;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.IngestPart;
import io.lynse.events.model.LogEvent;
import io.lynse.memory.RequestMemory;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Collects the events of one request for one shard group, and splits them into parts. The split
 * depends only on the expanded sizes, which depend neither on the events' times nor on label sets.
 * Not thread-safe.
 */
final class PartBuilder {
    /** A part ends when it exceeds this size, so request memory can place it outside the heap. */
    private static final int PART_BYTES = RequestMemory.HEAP_BLOCK_BYTES_MAX;

    /** An upper bound: a writer leaves the end of a block unused if the next text does not fit. */
    private static final int HEAP_PER_ENCODED_BYTE = 3;

    private static final int HEAP_PER_STREAM = 1024;
    private static final int HEAP_PER_NAME = 128;
    private static final int HEAP_PER_ID = 40;
    private static final int CHARGE_STEP_BYTES = 16 << 10;

    /** The ids end with the last event that has one. */
    private record OpenBatch(PendingBatch batch, EventBatchWriter writer, List<EventId> ids) {
        long encodedBytes() {
            return writer.encodedBytes() + (long) idBytes();
        }

        int idBytes() {
            return ids.isEmpty() ? 0 : writer.count() * EventId.BYTES;
        }
    }

    private final int shard;
    private final RequestMemory memory;
    private final PartMemory partMemory;
    private final List<List<IngestPart.StreamEvents>> parts = new ArrayList<>();
    private final List<PendingBatch> batches = new ArrayList<>();
    private final Map<String, OpenBatch> open = new LinkedHashMap<>();
    private int encodedBytes;
    private long totalBytes;
    private long heapBytes;
    private long chargedBytes;

    PartBuilder(int shard, RequestMemory memory, PartMemory partMemory) {
        this.partMemory = partMemory;
        this.shard = shard;
        this.memory = memory;
    }

    /**
     * Adds an event, and returns its batch.
     *
     * @param position the position of the event in the request, from 1
     */
    PendingBatch add(String stream, LogEvent event, @Nullable EventId id, int position) {
        OpenBatch target = open.get(stream);
        if (target == null) {
            var batch =
                    new PendingBatch(
                            new IngestPart.BatchId(shard, parts.size(), open.size()), position);
            target = new OpenBatch(batch, new EventBatchWriter(), new ArrayList<>());
            batches.add(batch);
            open.put(stream, target);
            heapBytes += HEAP_PER_STREAM;
        }
        EventBatchWriter writer = target.writer;
        if (id != null) {
            while (target.ids.size() < writer.count()) target.ids.add(EventId.NONE);
            target.ids.add(id);
            heapBytes += HEAP_PER_ID;
        }
        int sizeBefore = writer.size();
        int namesBefore = writer.nameCount();
        writer.add(event);
        int added = writer.size() - sizeBefore;
        encodedBytes += added;
        totalBytes += added;
        heapBytes +=
                (long) HEAP_PER_ENCODED_BYTE * added
                        + (long) HEAP_PER_NAME * (writer.nameCount() - namesBefore);
        if (heapBytes > chargedBytes) {
            long more = heapBytes - chargedBytes + CHARGE_STEP_BYTES;
            memory.countHeap(more);
            chargedBytes += more;
        }
        if (encodedBytes > PART_BYTES) endPart();
        return target.batch;
    }

    /** Returns the encoded size of the events of all parts. */
    long totalBytes() {
        return totalBytes;
    }

    List<PendingBatch> batches() {
        return batches;
    }

    List<IngestPart> finish(IdKind idKind) {
        if (!open.isEmpty()) endPart();
        return IntStream.range(0, parts.size())
                .mapToObj(number -> new IngestPart(shard, number, parts.get(number), idKind))
                .toList();
    }

    private void endPart() {
        ByteBuffer block =
                partMemory.allocate(
                        Math.toIntExact(
                                open.values().stream().mapToLong(OpenBatch::encodedBytes).sum()),
                        // Label sets can shrink a full part to a size that must stay on the heap.
                        encodedBytes > PART_BYTES ? PART_BYTES + 1 : 0);
        var streams = new ArrayList<IngestPart.StreamEvents>();
        open.forEach((stream, each) -> {
            int start = block.position();
            each.writer.writeTo(block);
            ByteBuffer events = block.slice(start, block.position() - start);
            ByteBuffer ids = block.slice(block.position(), each.idBytes());
            block.position(block.position() + each.idBytes());
            for (int i = 0; i < each.idBytes() / EventId.BYTES; i++)
                (i < each.ids.size() ? each.ids.get(i) : EventId.NONE)
                        .write(ids, i * EventId.BYTES);
            streams.add(
                    new IngestPart.StreamEvents(
                            stream,
                            each.writer.count(),
                            events,
                            ids,
                            each.writer.expandedBytes(),
                            each.writer.hasLabelSets()));
        });
        parts.add(streams);
        // The description of each stream stays on the heap until the request ends.
        memory.uncountHeap(chargedBytes - (long) HEAP_PER_STREAM * streams.size());
        open.clear();
        encodedBytes = 0;
        heapBytes = 0;
        chargedBytes = 0;
    }
}
