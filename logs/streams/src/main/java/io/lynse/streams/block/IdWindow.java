package io.lynse.streams.block;

import io.lynse.events.model.EventId;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.streams.commit.SavedIds;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;

/**
 * The ids of the most recent events that had one, in the order of the log. The content depends only
 * on the log, so all members skip the same events. Not thread-safe.
 *
 * <p>A record is an {@link EventId} and its arrival time, in Unix seconds as an unsigned int.
 * Records are only appended to the buffer, so a view shares it without a copy. When the buffer is
 * full, the records in the window move to a new one, and the hash table is rebuilt. The table
 * therefore needs no deletion.
 *
 * <p>A record does not identify its stream. Dropping a stream therefore appends an {@link
 * EventId#dropMarker}, and the stream's ids before that record no longer count. The marker has the
 * arrival time 0, so it leaves the window together with the record before it.
 */
public final class IdWindow {
    /** It is not configurable, because all members must use the same value. */
    public static final int IDS_MAX = 200_000;

    private static final int RECORD_BYTES = SavedIds.RECORD_BYTES;

    private static final int SPARE_RECORDS_MIN = 64;

    private final int idsMax;
    private ByteBuffer records;
    private int first;
    private int end;

    /** Open addressing. A slot has the index of a record plus 1, or 0 if it is free. */
    private int[] slots = {};

    /** Null until the window has had an id. Most streams have none. */
    private @Nullable MemoryAccount memory;

    /** Restores the result of {@link #records}. The buffer is shared, and is not modified. */
    IdWindow(ByteBuffer saved, int idsMax) {
        this.idsMax = idsMax;
        records = saved.slice();
        end = records.capacity() / RECORD_BYTES;
        rebuildSlots();
    }

    /** Returns the records in the window, oldest first. Later changes do not affect the result. */
    ByteBuffer records() {
        return records.slice(first * RECORD_BYTES, (end - first) * RECORD_BYTES).asReadOnlyBuffer();
    }

    /**
     * Adds the ids of an entry.
     *
     * @return the events whose id was already in the window, numbered across the batches
     */
    SkippedEvents add(List<NamedBatch> batches, long arrivalMillis) {
        var skipped = new SkippedEvents(new BitSet(), new BitSet());
        int start = 0;
        for (NamedBatch each : batches) {
            for (int i = 0; i < each.ids().capacity() / EventId.BYTES; i++) {
                EventId id = EventId.read(each.ids(), i * EventId.BYTES);
                if (id.equals(EventId.NONE)) continue;
                int earlier = find(id);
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
        return skipped;
    }

    /**
     * Drops the oldest ids while they arrived before the given time. Returns whether it dropped
     * any.
     */
    boolean expire(long beforeMillis) {
        int before = first;
        while (first < end
                && 1000
                                * Integer.toUnsignedLong(
                                        records.getInt(first * RECORD_BYTES + EventId.BYTES))
                        < beforeMillis) first++;
        return first > before;
    }

    /** Returns whether the window has had an id since the replica was opened. */
    boolean wasUsed() {
        return end > 0;
    }

    /** Invalidates the ids of a stream. Returns whether the window has changed. */
    boolean invalidate(String stream) {
        if (first == end) return false;
        append(EventId.dropMarker(stream), 0);
        return true;
    }

    /** Returns the index of the newest record of an id, or -1 if the window has none. */
    private int find(EventId id) {
        for (int slot = firstSlot(id); slots[slot] != 0; slot = nextSlot(slot)) {
            int index = slots[slot] - 1;
            if (index >= first && idAt(index).hasSameIdAs(id)) return index;
        }
        return -1;
    }

    private void append(EventId id, long arrivalMillis) {
        if (end * RECORD_BYTES == records.capacity()) reallocate();
        id.write(records, end * RECORD_BYTES);
        records.putInt(end * RECORD_BYTES + EventId.BYTES, (int) (arrivalMillis / 1000));
        insert(end++);
        first = Math.max(first, end - idsMax);
    }

    private void reallocate() {
        int count = end - first;
        int capacity = count + Math.max(SPARE_RECORDS_MIN, count / 4);
        records = ByteBuffer.allocate(capacity * RECORD_BYTES).put(records()).clear();
        first = 0;
        end = count;
        rebuildSlots();
    }

    /** At most half of the slots are used when the buffer is full. */
    private void rebuildSlots() {
        slots = new int[2 * (records.capacity() / RECORD_BYTES) + 1];
        for (int index = first; index < end; index++) insert(index);
        if (records.capacity() == 0) return;
        if (memory == null) memory = MemoryPool.ofThisProcess().open(MemoryUse.EVENT_IDS);
        memory.set(records.capacity() + (long) Integer.BYTES * slots.length);
    }

    private void insert(int index) {
        EventId id = idAt(index);
        int slot = firstSlot(id);
        while (slots[slot] != 0 && !idAt(slots[slot] - 1).hasSameIdAs(id)) slot = nextSlot(slot);
        slots[slot] = index + 1;
    }

    private EventId idAt(int index) {
        return EventId.read(records, index * RECORD_BYTES);
    }

    private int firstSlot(EventId id) {
        return Math.floorMod(id.low(), slots.length);
    }

    private int nextSlot(int slot) {
        return slot + 1 == slots.length ? 0 : slot + 1;
    }
}
