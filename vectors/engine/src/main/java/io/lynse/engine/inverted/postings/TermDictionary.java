package io.lynse.engine.inverted.postings;

import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.BytesRefComparator;
import org.apache.lucene.util.StringSorter;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Numbers distinct byte strings from 0, in order of insertion. Unlike Lucene's BytesRefHash, it
 * accepts terms of any length and starts small. Concurrent lookups are safe after the last change.
 */
public final class TermDictionary {
    public static final int ABSENT = -1;

    private byte[] text = new byte[0];
    // Term i occupies text[offsets[i]] up to text[offsets[i + 1]].
    private int[] offsets = new int[1];
    // An open-addressing hash table of term number + 1, at most half full.
    private int[] table = new int[16];
    private int size;

    /** Returns the number of a term, or {@link #ABSENT}. */
    public int find(BytesRef term) {
        return table[slot(term)] - 1;
    }

    /** Returns the number of a term, and adds the term first if it is absent. */
    public int add(BytesRef term) {
        int slot = slot(term);
        if (table[slot] != 0) return table[slot] - 1;
        int end = Math.addExact(offsets[size], term.length);
        text = ArrayUtil.grow(text, end);
        System.arraycopy(term.bytes, term.offset, text, offsets[size], term.length);
        offsets = ArrayUtil.grow(offsets, size + 2);
        offsets[++size] = end;
        table[slot] = size;
        if (2 * size > table.length) rehash();
        return size - 1;
    }

    /** Points a reference at the bytes of a term. */
    void get(int number, BytesRef into) {
        into.bytes = text;
        into.offset = offsets[number];
        into.length = offsets[number + 1] - offsets[number];
    }

    /** Returns the numbers of all terms, in the order of their bytes. */
    int[] sorted() {
        int[] numbers = IntStream.range(0, size).toArray();
        new StringSorter(BytesRefComparator.NATURAL) {
            @Override
            protected void get(BytesRefBuilder unused, BytesRef result, int i) {
                TermDictionary.this.get(numbers[i], result);
            }

            @Override
            protected void swap(int i, int j) {
                int number = numbers[i];
                numbers[i] = numbers[j];
                numbers[j] = number;
            }
        }.sort(0, size);
        return numbers;
    }

    int textBytes() {
        return offsets[size];
    }

    int size() {
        return size;
    }

    long bytes() {
        return text.length + Integer.BYTES * ((long) offsets.length + table.length);
    }

    private int slot(BytesRef term) {
        int mask = table.length - 1;
        // Lucene seeds this hash per process, so stored text cannot force collisions.
        int slot = term.hashCode() & mask;
        while (table[slot] != 0 && !matches(table[slot] - 1, term)) slot = (slot + 1) & mask;
        return slot;
    }

    private boolean matches(int number, BytesRef term) {
        return Arrays.equals(
                text,
                offsets[number],
                offsets[number + 1],
                term.bytes,
                term.offset,
                term.offset + term.length);
    }

    private void rehash() {
        table = new int[2 * table.length];
        for (int number = 0; number < size; number++) {
            int length = offsets[number + 1] - offsets[number];
            table[slot(new BytesRef(text, offsets[number], length))] = number + 1;
        }
    }
}
