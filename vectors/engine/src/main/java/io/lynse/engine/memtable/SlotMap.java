package io.lynse.engine.memtable;

import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An insert-only map from row id to slot number. Integer ids use open addressing, so that bulk
 * writes create no garbage.
 *
 * <p>Only one thread may insert. A {@link Reader} finds every slot that was added before it was
 * published. It may or may not find later slots, which the caller must ignore by slot number.
 */
final class SlotMap {

    static final int ABSENT = -1;

    private static final int INITIAL_CAPACITY = 1 << 6;

    /**
     * A hash table of keys and slot + 1, where 0 marks a free cell. It is never modified after a
     * larger table replaces it.
     */
    private record IntTable(long[] keys, int[] slots) {

        IntTable(int size) {
            this(new long[size], new int[size]);
        }

        int find(long id) {
            int mask = keys.length - 1;
            int cell = hash(id) & mask;
            for (int slot = slots[cell]; slot != 0; slot = slots[cell]) {
                // A concurrent insert may expose a slot before its key. That is harmless: the
                // reader ignores the new slot, and no older id can be further along the probe
                // sequence, because this cell was free.
                if (keys[cell] == id) return slot - 1;
                cell = cell + 1 & mask;
            }
            return ABSENT;
        }

        void insert(long id, int slotPlusOne) {
            int mask = keys.length - 1;
            int cell = hash(id) & mask;
            while (slots[cell] != 0) cell = cell + 1 & mask;
            keys[cell] = id;
            slots[cell] = slotPlusOne;
        }
    }

    /** The read-only view that other threads use. */
    record Reader(IntTable ints, @Nullable Map<String, Integer> texts) {

        int find(long id) {
            return ints.find(id);
        }

        int find(RowId id) {
            return switch (id) {
                case RowId.IntId(long value) -> find(value);
                case RowId.TextId(String value) ->
                        texts == null ? ABSENT : texts.getOrDefault(value, ABSENT);
            };
        }

        int find(Ids ids, int row) {
            return ids instanceof Ids.Mixed ? find(ids.get(row)) : find(ids.intAt(row));
        }
    }

    private int count;
    private Reader reader = new Reader(new IntTable(INITIAL_CAPACITY), null);

    Reader reader() {
        return reader;
    }

    /** Adds an integer id, which must not be present. */
    void put(long id, int slot) {
        if (count * 2 >= reader.ints.keys.length) grow();
        reader.ints.insert(id, slot + 1);
        count++;
    }

    /** Adds a string id, which must not be present. */
    void put(String id, int slot) {
        Map<String, Integer> texts = reader.texts;
        if (texts == null) {
            texts = new ConcurrentHashMap<>();
            reader = new Reader(reader.ints, texts);
        }
        texts.put(id, slot);
    }

    private void grow() {
        IntTable old = reader.ints;
        var grown = new IntTable(old.keys.length * 2);
        for (int i = 0; i < old.keys.length; i++) {
            if (old.slots[i] != 0) grown.insert(old.keys[i], old.slots[i]);
        }
        reader = new Reader(grown, reader.texts);
    }

    private static int hash(long id) {
        long mixed = id * 0x9E37_79B9_7F4A_7C15L;
        return (int) (mixed >>> 32);
    }
}
