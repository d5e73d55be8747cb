package io.lynse.query.aggregate;

import io.lynse.query.aggregate.GroupTable.GroupState;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.source.FieldColumn;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * A bounded cache of a table's groups by the {@linkplain FieldColumn#valueIds id} of their key. A
 * key that recurs in later chunks is then not decoded again. Not thread-safe.
 *
 * <p>The hash table uses linear probing, and is at most half full. An id that finds no free slot
 * within a few probes is not cached, so no input takes quadratic time.
 */
final class GroupsById {
    private static final int SLOTS_MIN = 64;
    private static final int SLOTS_MAX = 1 << 17;
    private static final int SLOT_BYTES = 12;
    private static final int PROBES_MAX = 16;
    private static final int SHAPE_LENGTH_MAX = 256;
    private static final int SHAPE_ENTRY_BYTES = 56;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final TableMemory memory;
    private final Map<String, Integer> shapes = new HashMap<>();
    private long[] ids = {};
    private @Nullable GroupState[] groups = {};
    private int size;

    GroupsById(TableMemory memory) {
        this.memory = memory;
    }

    /** Returns the same number from 1 for equal shapes, or 0 if the shape gets no number. */
    int numberOfShape(String shape) {
        Integer known = shapes.get(shape);
        if (known != null) return known;
        if (shapes.size() == FieldColumn.SHAPES_MAX || shape.length() > SHAPE_LENGTH_MAX) return 0;
        memory.add(SHAPE_ENTRY_BYTES + QueryBudget.sizeOf(shape));
        shapes.put(shape, shapes.size() + 1);
        return shapes.size();
    }

    @Nullable GroupState get(long id) {
        int slot = id == FieldColumn.NO_ID || size == 0 ? -1 : find(id);
        return slot < 0 ? null : groups[slot];
    }

    /** May add an id that is absent. */
    void put(long id, GroupState group) {
        if (id == FieldColumn.NO_ID || 2 * size == SLOTS_MAX) return;
        if (2 * size == ids.length) grow();
        int slot = find(id);
        if (slot < 0) return;
        ids[slot] = id;
        groups[slot] = group;
        size++;
    }

    /** Returns the slot of the id or else a free slot, or -1 after too many collisions. */
    private int find(long id) {
        int mask = ids.length - 1;
        int first = (int) ((id * MULTIPLIER) >>> Long.numberOfLeadingZeros(mask));
        for (int probe = 0; probe < PROBES_MAX; probe++) {
            int slot = (first + probe) & mask;
            if (ids[slot] == id || groups[slot] == null) return slot;
        }
        return -1;
    }

    private void grow() {
        long[] oldIds = ids;
        @Nullable GroupState[] oldGroups = groups;
        int slots = Math.max(SLOTS_MIN, 2 * oldIds.length);
        memory.add((long) SLOT_BYTES * (slots - oldIds.length));
        ids = new long[slots];
        groups = new GroupState[slots];
        size = 0;
        for (int slot = 0; slot < oldIds.length; slot++) {
            GroupState group = oldGroups[slot];
            if (group != null) put(oldIds[slot], group);
        }
    }
}
