package io.lynse.streams.block;

import static io.lynse.streams.commit.IdRecords.RECORD_BYTES;

import io.lynse.events.model.EventId;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.streams.commit.CorruptIdsException;
import io.lynse.streams.commit.IdRecords;
import io.lynse.streams.commit.IdRun;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * The ids of the most recent events that had one, in the order of the log. The content depends only
 * on the log, so all members skip the same events. Not thread-safe.
 *
 * <p>Records are only appended, so a view shares them without a copy. New records are on the heap.
 * A window that an entry has enlarged replaces them by the mapped files of each commit, and then
 * keeps only its index on the heap. A window of the original size keeps its records, so it can
 * replace a corrupt file. After a {@link CorruptIdsException}, a window must not be changed again.
 *
 * <p>A record does not identify its stream. Dropping a stream therefore appends an {@link
 * EventId#dropMarker}, and the stream's ids before that record no longer count. The marker has the
 * arrival time 0, so it leaves the window together with the record before it.
 */
final class IdWindow {
    private static final int INDEX_CAPACITY_MIN = 1024;

    /** The state after the last complete change. The next four fields can be ahead of it. */
    private IdRecords published;

    private List<IdRun> runs;
    private long first;
    private long end;
    private int idsMax;

    /** Null until a search needs it. It is built again when the window outgrows it. */
    private @Nullable IdHashIndex index;

    /** Null until the window has had an id. Most streams have none. */
    private @Nullable MemoryAccount memory;

    /** Restores the records of a manifest. They are shared, and are not modified. */
    IdWindow(IdRecords saved) {
        published = saved;
        runs = saved.runs();
        first = saved.first();
        end = saved.end();
        idsMax = saved.idsMax();
        reportMemory();
    }

    /** Returns the records in the window. Later changes do not affect the result. */
    IdRecords records() {
        return published;
    }

    /**
     * Adds the ids of an entry.
     *
     * @param idsMaxOfEntry enlarges the window, unless it is already as large
     * @return the events whose id was already in the window, numbered across the batches
     */
    SkippedEvents add(List<NamedBatch> batches, long arrivalMillis, int idsMaxOfEntry) {
        idsMax = Math.max(idsMax, idsMaxOfEntry);
        var skipped = new SkippedEvents(new BitSet(), new BitSet());
        int start = 0;
        for (NamedBatch each : batches) {
            for (int i = 0; i < each.ids().capacity() / EventId.BYTES; i++) {
                EventId id = EventId.read(each.ids(), i * EventId.BYTES);
                if (id.equals(EventId.NONE)) continue;
                long earlier = find(id);
                if (earlier < 0 || earlier < find(EventId.dropMarker(each.stream()))) {
                    append(id, arrivalMillis);
                } else {
                    skipped.repeated().set(start + i);
                    skipped.conflicting()
                            .set(start + i, idAt(earlier).contentHash() != id.contentHash());
                }
            }
            start += each.batch().count();
        }
        publish();
        return skipped;
    }

    /**
     * Drops the oldest ids while they arrived before the given time. Returns whether it dropped
     * any.
     */
    boolean expire(long beforeMillis) {
        long before = first;
        for (ByteBuffer records : published.buffers()) {
            int expired = countExpired(records, beforeMillis);
            first += expired;
            if (expired * RECORD_BYTES < records.remaining()) break;
        }
        if (first == before) return false;
        if (index != null && end - first < index.capacity() / 4) index = null;
        publish();
        reportMemory();
        return true;
    }

    private static int countExpired(ByteBuffer records, long beforeMillis) {
        int at = 0;
        while (at < records.remaining()
                && 1000 * Integer.toUnsignedLong(records.getInt(at + EventId.BYTES)) < beforeMillis)
            at += RECORD_BYTES;
        return at / RECORD_BYTES;
    }

    /** Returns whether the window has had an id since the replica was opened. */
    boolean wasUsed() {
        return end > 0;
    }

    /** Invalidates the ids of a stream. Returns whether the window has changed. */
    boolean invalidate(String stream) {
        if (first == end) return false;
        append(EventId.dropMarker(stream), 0);
        publish();
        return true;
    }

    /** Frees the heap of the records that a commit of this window has in mapped files. */
    void onCommitted(IdRecords saved) {
        published = published.withFiles(saved.mappedRuns());
        runs = published.runs();
        reportMemory();
    }

    /** Returns the heap that the records and the index hold. */
    long heapBytes() {
        return runs.stream().mapToLong(IdRun::heapBytes).sum()
                + (index == null ? 0 : index.heapBytes());
    }

    private IdRecords current() {
        return new IdRecords(runs, first, end, idsMax);
    }

    private void publish() {
        published = current().trim();
        runs = published.runs();
    }

    /** Returns the position of the newest record of an id, or -1 if the window has none. */
    private long find(EventId id) {
        IdHashIndex built = index == null ? buildIndex() : index;
        return built.find(id, first, position -> idAt(position).hasSameIdAs(id));
    }

    private IdHashIndex buildIndex() {
        int capacity = (int) Math.min(idsMax, Math.max(INDEX_CAPACITY_MIN, 2 * (end - first)));
        var built = new IdHashIndex(capacity, first);
        for (ByteBuffer records : current().buffers()) {
            for (int at = 0; at < records.remaining(); at += RECORD_BYTES)
                built.add(EventId.read(records, at));
        }
        index = built;
        reportMemory();
        return built;
    }

    private void append(EventId id, long arrivalMillis) {
        IdRun.OnHeap run = runWithRoom();
        int offset = (int) (end - run.start()) * RECORD_BYTES;
        id.write(run.records(), offset);
        run.records().putInt(offset + EventId.BYTES, (int) (arrivalMillis / 1000));
        first = Math.max(first, ++end - idsMax);
        if (index != null && end - first <= index.capacity()) index.add(id);
        else index = null;
    }

    private IdRun.OnHeap runWithRoom() {
        if (!runs.isEmpty() && runs.getLast() instanceof IdRun.OnHeap last && end < last.end())
            return last;
        var added = IdRun.OnHeap.allocate(end);
        runs = List.copyOf(Stream.concat(runs.stream(), Stream.of(added)).toList());
        reportMemory();
        return added;
    }

    private void reportMemory() {
        if (memory == null && runs.isEmpty()) return;
        if (memory == null) memory = MemoryPool.ofThisProcess().open(MemoryUse.EVENT_IDS);
        memory.set(heapBytes());
    }

    private EventId idAt(long position) {
        return EventId.read(current().read(position), 0);
    }
}
