package io.lynse.streams.codec;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.events.model.ByteWords;

import java.util.Arrays;

/**
 * Numbers distinct pairs of a byte string and a tag from 0 to 15, from 0, in the order of their
 * first appearance. It holds at most {@link #SIZE_MAX} entries. Not thread-safe.
 */
public final class BytesDictionary {
    /** Slots of two bytes let the tables of a chunk's columns stay in the CPU's cache. */
    public static final int SIZE_MAX = Character.MAX_VALUE;

    /** Each collision is a mispredicted branch, which costs more than the unused slots. */
    private static final int SLOTS_PER_ENTRY = 4;

    private static final int GROWTH_FACTOR = 4;

    /** A text of this length fits in its key, together with its length and its tag. */
    private static final int SHORT_BYTES_MAX = Long.BYTES - 1;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final Hasher64 XXH3 = Hashing.xxh3_64();

    private final ByteSink text = new ByteSink();
    private int[] offsets = new int[3];

    /** The key of a short entry is the entry itself. Any other key is the XXH3 hash of the text. */
    private long[] keys = new long[2];

    private byte[] tags = new byte[2];

    /** An open-addressing table of id + 1, at most a quarter full. */
    private char[] slots = new char[SLOTS_PER_ENTRY * 2];

    private int size;

    /** Returns the id of the entry, and adds the entry if it is absent. */
    public int add(byte[] bytes, int offset, int length, int tag) {
        boolean isShort = length <= SHORT_BYTES_MAX;
        long key =
                isShort
                        ? shortKey(bytes, offset, length, tag)
                        : XXH3.hashBytesToLong(bytes, offset, length);
        char[] table = slots;
        int mask = table.length - 1;
        int slot = firstSlot(key, mask);
        for (; table[slot] != 0; slot = (slot + 1) & mask) {
            int id = table[slot] - 1;
            if (keys[id] == key
                    && length(id) == length
                    && (isShort
                            || (tags[id] == tag
                                    && ByteWords.equal(
                                            text.array(), offsets[id], bytes, offset, length))))
                return id;
        }
        return insert(slot, bytes, offset, length, tag, key);
    }

    private static long shortKey(byte[] bytes, int offset, int length, int tag) {
        long word =
                offset <= bytes.length - Long.BYTES
                        ? ByteWords.get(bytes, offset)
                        : ByteWords.get(Arrays.copyOfRange(bytes, offset, offset + Long.BYTES), 0);
        return (word & ((1L << (length * Byte.SIZE)) - 1))
                | ((long) ((tag << 3) | length) << (SHORT_BYTES_MAX * Byte.SIZE));
    }

    /** Takes the highest bits of the product, because only they depend on every bit of the key. */
    private static int firstSlot(long key, int mask) {
        return (int) ((key * MULTIPLIER) >>> Long.numberOfLeadingZeros(mask));
    }

    private int insert(int slot, byte[] bytes, int offset, int length, int tag, long key) {
        if (size == SIZE_MAX) throw new IllegalStateException("the dictionary is full");
        text.write(bytes, offset, length);
        keys[size] = key;
        tags[size] = (byte) tag;
        offsets[++size] = text.size();
        slots[slot] = (char) size;
        if (size == keys.length) grow();
        return size - 1;
    }

    private void grow() {
        int capacity = GROWTH_FACTOR * size;
        offsets = Arrays.copyOf(offsets, capacity + 1);
        keys = Arrays.copyOf(keys, capacity);
        tags = Arrays.copyOf(tags, capacity);
        slots = new char[SLOTS_PER_ENTRY * capacity];
        int mask = slots.length - 1;
        for (int id = 0; id < size; id++) {
            int slot = firstSlot(keys[id], mask);
            while (slots[slot] != 0) slot = (slot + 1) & mask;
            slots[slot] = (char) (id + 1);
        }
    }

    /**
     * Returns whether the arrays are no larger than growing to the current entries could make them.
     */
    public boolean isCompact() {
        return keys.length <= GROWTH_FACTOR * size
                && text.array().length <= GROWTH_FACTOR * Math.max(text.size(), Long.BYTES);
    }

    /** Removes all entries, and keeps the arrays. */
    public void clear() {
        Arrays.fill(slots, (char) 0);
        text.truncate(0);
        size = 0;
    }

    public int size() {
        return size;
    }

    /** Returns the array that holds the entries, one after the other. */
    public byte[] array() {
        return text.array();
    }

    /** Returns the total length of the entries. */
    public int textBytes() {
        return text.size();
    }

    public int start(int id) {
        return offsets[id];
    }

    public int end(int id) {
        return offsets[id + 1];
    }

    public int length(int id) {
        return end(id) - start(id);
    }

    /** Returns the XXH3 hash of the text of each entry. */
    public long[] hashes() {
        long[] hashes = Arrays.copyOf(keys, size);
        for (int id = 0; id < size; id++)
            if (length(id) <= SHORT_BYTES_MAX)
                hashes[id] = XXH3.hashBytesToLong(text.array(), start(id), length(id));
        return hashes;
    }

    public int tag(int id) {
        return tags[id];
    }

    /** Returns the numbers from 0 to before {@link #size}. */
    public int[] ids() {
        var ids = new int[size];
        for (int id = 0; id < size; id++) ids[id] = id;
        return ids;
    }
}
