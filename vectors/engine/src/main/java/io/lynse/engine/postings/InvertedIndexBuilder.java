package io.lynse.engine.postings;

import io.lynse.engine.cache.BuildMemory;

import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/** Collects terms row by row, and inverts them with a counting sort. Not thread-safe. */
public final class InvertedIndexBuilder {
    // A posting is held twice during the sort.
    private static final long POSTING_BYTES = 18;
    private static final long TERM_BYTES = 20;
    private static final long ROW_BYTES = 14;

    private final int firstRow;
    private final TermDictionary terms;
    private final boolean fixedTerms;
    private final BuildMemory memory;
    private long reservedBytes;
    private int[] postingTerms = new int[0];
    private float[] postingValues = new float[0];
    private int postingCount;
    // For each term, the position after its latest posting, or 0.
    private int[] latest = new int[0];
    private int[] rowStarts = new int[1];
    private int[] lengths = new int[1];
    private int rowCount;

    private InvertedIndexBuilder(
            int firstRow, @Nullable TermDictionary onlyTerms, BuildMemory memory) {
        this.firstRow = firstRow;
        this.terms = onlyTerms == null ? new TermDictionary() : onlyTerms;
        this.fixedTerms = onlyTerms != null;
        this.memory = memory;
    }

    /** Returns a builder that keeps every term, and reserves memory as it grows. */
    public static InvertedIndexBuilder ofAllTerms(int firstRow, BuildMemory memory) {
        return new InvertedIndexBuilder(firstRow, null, memory);
    }

    /** Returns a builder that keeps only the given terms. The caller limits its size. */
    public static InvertedIndexBuilder ofTerms(int firstRow, TermDictionary terms) {
        return new InvertedIndexBuilder(firstRow, terms, _ -> {});
    }

    /** Adds an occurrence of a term to the current row. The values of one term are added up. */
    public void add(BytesRef term, float value) {
        lengths[rowCount]++;
        int number = fixedTerms ? terms.find(term) : terms.add(term);
        if (number == TermDictionary.ABSENT) return;
        if (number >= latest.length) latest = ArrayUtil.grow(latest, number + 1);
        if (latest[number] > rowStarts[rowCount]) {
            postingValues[latest[number] - 1] += value;
            return;
        }
        if (postingCount == postingTerms.length) {
            postingTerms = ArrayUtil.grow(postingTerms, postingCount + 1);
            postingValues = Arrays.copyOf(postingValues, postingTerms.length);
        }
        postingTerms[postingCount] = number;
        postingValues[postingCount++] = value;
        latest[number] = postingCount;
        reserve();
    }

    /** Ends the current row and starts the next. */
    public void finishRow() {
        if (++rowCount == rowStarts.length) {
            rowStarts = ArrayUtil.grow(rowStarts, rowCount + 1);
            lengths = Arrays.copyOf(lengths, rowStarts.length);
        }
        rowStarts[rowCount] = postingCount;
        reserve();
    }

    /** Estimates the peak heap use of building the index from the rows so far. */
    public long peakBytes() {
        return POSTING_BYTES * postingCount
                + TERM_BYTES * terms.size()
                + ROW_BYTES * rowCount
                + terms.bytes();
    }

    /** Returns the number of term occurrences in each row, including terms that were not kept. */
    public int[] lengths() {
        return Arrays.copyOf(lengths, rowCount);
    }

    public InvertedIndex build() {
        var starts = new int[terms.size() + 1];
        for (int i = 0; i < postingCount; i++) starts[postingTerms[i] + 1]++;
        for (int term = 0; term < terms.size(); term++) starts[term + 1] += starts[term];
        int[] next = starts.clone();
        var rows = new int[postingCount];
        var values = new float[postingCount];
        for (int row = 0; row < rowCount; row++) {
            for (int i = rowStarts[row]; i < rowStarts[row + 1]; i++) {
                int position = next[postingTerms[i]]++;
                rows[position] = row;
                values[position] = postingValues[i];
            }
        }
        return new InvertedIndex(firstRow, rowCount, terms, starts, rows, values);
    }

    private void reserve() {
        long missing = peakBytes() - reservedBytes;
        if (missing <= 0) return;
        // Reserving ahead keeps calls to the shared budget rare.
        long more = missing + reservedBytes / 16;
        memory.reserve(more);
        reservedBytes += more;
    }
}
