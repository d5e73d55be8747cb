package io.lynse.engine.text;

import io.lynse.engine.memtable.ViewPart;
import io.lynse.engine.postings.InvertedIndex;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The documents of one text index for one view and filter: the live rows that pass the filter and
 * have text. Creating a slice takes a pass over the selected rows. Thread-safe.
 */
final class CorpusSlice {
    /** Shorter posting lists are counted for each query, which bounds the cached counts. */
    private static final int CACHED_POSTINGS_MIN = 512;

    // Weak, so that a cached slice does not keep the memtables of an old view reachable.
    private final WeakReference<ViewPart> part;
    private final @Nullable FixedBitSet selected;
    private final InvertedIndex postings;
    private final FixedBitSet rows;
    private final int documents;
    private final long tokens;
    private final Map<Integer, Integer> frequencies = new ConcurrentHashMap<>();

    /**
     * @param selected the rows of the part that pass the filter, or null if there is no filter
     */
    CorpusSlice(
            InvertedIndex postings, int[] lengths, ViewPart part, @Nullable FixedBitSet selected) {
        this.part = new WeakReference<>(part);
        this.selected = selected;
        this.postings = postings;
        rows = new FixedBitSet(lengths.length);
        long total = 0;
        for (int row = 0; row < lengths.length; row++) {
            int inPart = postings.firstRow() + row;
            if (lengths[row] > 0
                    && (selected == null || selected.get(inPart))
                    && part.isLive(inPart)) {
                rows.set(row);
                total += lengths[row];
            }
        }
        documents = rows.cardinality();
        tokens = total;
    }

    boolean isFor(ViewPart otherPart, @Nullable FixedBitSet otherSelected) {
        return part.refersTo(otherPart) && Objects.equals(selected, otherSelected);
    }

    int documents() {
        return documents;
    }

    long tokens() {
        return tokens;
    }

    /** Returns the number of documents that contain a term of the index. */
    int documentFrequency(int term) {
        return postings.end(term) - postings.start(term) < CACHED_POSTINGS_MIN
                ? count(term)
                : frequencies.computeIfAbsent(term, this::count);
    }

    private int count(int term) {
        int count = 0;
        for (int position = postings.start(term); position < postings.end(term); position++) {
            if (rows.get(postings.row(position))) count++;
        }
        return count;
    }
}
