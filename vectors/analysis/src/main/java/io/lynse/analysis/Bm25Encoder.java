package io.lynse.analysis;

import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseVector;

import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.StringHelper;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * Computes the sparse vectors of the model {@code Qdrant/bm25}. An index is the absolute value of
 * the 32-bit MurmurHash3 of a term. A document has the term frequency part of BM25 as its values,
 * and a query has ones. A search with IDF weights supplies the rest of the formula. Thread-safe.
 *
 * @param k the saturation of the term frequency
 * @param b the weight of the document's length, from 0 to 1
 * @param averageLength the expected number of terms in a document
 */
public record Bm25Encoder(Analyzer analyzer, double k, double b, double averageLength) {
    public static final double DEFAULT_K = 1.2;
    public static final double DEFAULT_B = 0.75;
    public static final double DEFAULT_AVERAGE_LENGTH = 256;

    /** The heap of one distinct term while a text is encoded. */
    private static final int TERM_BYTES = 128;

    private static final int TERMS_PER_RESERVATION = 256;

    public Bm25Encoder {
        if (!(k >= 0 && Float.isFinite((float) k)))
            throw new IllegalArgumentException("k must be finite and not negative");
        if (!(b >= 0 && b <= 1)) throw new IllegalArgumentException("b must be from 0 to 1");
        if (!(averageLength > 0 && Double.isFinite(averageLength)))
            throw new IllegalArgumentException("avg_len must be finite and positive");
    }

    /**
     * Returns the vector of a document.
     *
     * @param memory is charged during the call. The caller charges the result.
     * @param cost receives steps of a few nanoseconds each, and may throw
     */
    public SparseVector document(String text, RequestMemory memory, IntConsumer cost) {
        try (var counts = new Counts(memory, cost)) {
            analyzer.anyTerm(text, cost, term -> counts.add(term, shortestPrefix(term)));
            long[] indices = counts.indices();
            var values = new float[indices.length];
            double lengthFactor = 1 - b + b * counts.total / averageLength;
            for (int i = 0; i < values.length; i++) {
                double count = counts.byIndex.getOrDefault(indices[i], 0);
                values[i] = (float) (count * (k + 1) / Math.fma(k, lengthFactor, count));
            }
            return SparseVector.keepingZeros(indices, values);
        }
    }

    /** Like {@link #document}, for a query. */
    public SparseVector query(String text, RequestMemory memory, IntConsumer cost) {
        try (var counts = new Counts(memory, cost)) {
            analyzer.anyQueryTerm(text, cost, term -> counts.add(term, term.length()));
            long[] indices = counts.indices();
            var values = new float[indices.length];
            Arrays.fill(values, 1);
            return SparseVector.of(indices, values);
        }
    }

    private int shortestPrefix(String term) {
        return analyzer.matchesPrefixes()
                ? term.offsetByCodePoints(0, analyzer.analysis().lengthMin())
                : term.length();
    }

    /** The occurrences of each index in one text. */
    private static final class Counts implements AutoCloseable {
        final Map<Long, Integer> byIndex = new HashMap<>();
        long total;

        private final BytesRefBuilder bytes = new BytesRefBuilder();
        private final RequestMemory memory;
        private final IntConsumer cost;
        private long reservedTerms;

        Counts(RequestMemory memory, IntConsumer cost) {
            this.memory = memory;
            this.cost = cost;
        }

        /** Counts the prefixes that have at least the given length. Returns false, to continue. */
        boolean add(String term, int charsMin) {
            for (int end = charsMin; ; end = term.offsetByCodePoints(end, 1)) {
                cost.accept(end);
                if (byIndex.size() == reservedTerms) {
                    memory.countHeap((long) TERMS_PER_RESERVATION * TERM_BYTES);
                    reservedTerms += TERMS_PER_RESERVATION;
                }
                bytes.copyChars(term, 0, end);
                long hash = StringHelper.murmurhash3_x86_32(bytes.get(), 0);
                byIndex.merge(Math.abs(hash), 1, Integer::sum);
                total++;
                if (end == term.length()) return false;
            }
        }

        long[] indices() {
            return byIndex.keySet().stream().mapToLong(Long::longValue).toArray();
        }

        @Override
        public void close() {
            memory.uncountHeap(reservedTerms * TERM_BYTES);
        }
    }
}
