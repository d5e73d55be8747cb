package io.lynse.engine.text;

import io.lynse.engine.memtable.ViewPart;
import io.lynse.engine.postings.CountedRows;
import io.lynse.engine.postings.InvertedIndex;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The documents of one text index for one view and filter: the live rows that pass the filter and
 * have text. Creating a slice takes a pass over those rows, or over the others if they are few.
 * Thread-safe.
 */
final class CorpusSlice {
    // Weak, so that a cached slice does not keep the memtables of an old view reachable.
    private final WeakReference<ViewPart> part;
    private final @Nullable FixedBitSet selected;
    private final InvertedIndex postings;
    private final CountedRows rows;
    private final int documents;
    private final long tokens;
    private final Map<Integer, Integer> frequencies = new ConcurrentHashMap<>();

    /**
     * @param selected the rows of the part that pass the filter, or null if there is no filter
     */
    CorpusSlice(TextIndex index, ViewPart part, @Nullable FixedBitSet selected) {
        this.part = new WeakReference<>(part);
        this.selected = selected;
        postings = index.postings();
        rows = new CountedRows(part, selected);
        int first = postings.firstRow();
        int[] excluded = rows.fewExcluded();
        int withText = excluded == null ? 0 : index.documents();
        long total = excluded == null ? 0 : index.tokens();
        if (excluded == null) {
            for (int row = rows.next(first); row < index.endRow(); row = rows.next(row + 1)) {
                int length = index.length(row - first);
                if (length > 0) withText++;
                total += length;
            }
        } else {
            for (int row : excluded) {
                int length = row >= first && row < index.endRow() ? index.length(row - first) : 0;
                if (length > 0) withText--;
                total -= length;
            }
        }
        documents = withText;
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
        return postings.count(term) < TextIndex.CACHED_POSTINGS_MIN
                ? count(term)
                : frequencies.computeIfAbsent(term, this::count);
    }

    private int count(int term) {
        return rows.count(postings, term);
    }
}
