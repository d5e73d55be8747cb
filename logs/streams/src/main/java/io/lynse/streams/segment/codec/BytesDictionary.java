package io.lynse.streams.segment.codec;

import io.lynse.events.model.ByteWords;

import java.util.Arrays;

/**
 * Numbers distinct pairs of a byte string and a small tag, from 0, in the order of their first
 * appearance. Not thread-safe.
 */
public final class BytesDictionary {
    /** Each collision is a mispredicted branch, which costs more than the unused slots. */
    private static final int SLOTS_PER_ENTRY = 4;

    private final ByteSink text = new ByteSink();
    private int[] offsets = new int[3];
    private long[] hashes = new long[2];
    private byte[] tags = new byte[2];

    /** An open-addressing table of id + 1, at most a quarter full. */
    private int[] slots = new int[SLOTS_PER_ENTRY * 2];

    private int size;

    /** Returns the id of the entry, and adds the entry if it is absent. */
    public int add(byte[] bytes, int offset, int length, int tag, long hash) {
        int mask = slots.length - 1;
        int slot = (int) hash & mask;
        for (; slots[slot] != 0; slot = (slot + 1) & mask) {
            int id = slots[slot] - 1;
            if (hashes[id] == hash
                    && tags[id] == tag
                    && length(id) == length
                    && ByteWords.equal(text.array(), offsets[id], bytes, offset, length)) return id;
        }
        return insert(slot, bytes, offset, length, tag, hash);
    }

    private int insert(int slot, byte[] bytes, int offset, int length, int tag, long hash) {
        text.write(bytes, offset, length);
        hashes[size] = hash;
        tags[size] = (byte) tag;
        offsets[++size] = text.size();
        slots[slot] = size;
        if (size == hashes.length) grow();
        return size - 1;
    }

    private void grow() {
        int capacity = 4 * size;
        offsets = Arrays.copyOf(offsets, capacity + 1);
        hashes = Arrays.copyOf(hashes, capacity);
        tags = Arrays.copyOf(tags, capacity);
        slots = new int[SLOTS_PER_ENTRY * capacity];
        int mask = slots.length - 1;
        for (int id = 0; id < size; id++) {
            int slot = (int) hashes[id] & mask;
            while (slots[slot] != 0) slot = (slot + 1) & mask;
            slots[slot] = id + 1;
        }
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

    public long hash(int id) {
        return hashes[id];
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
