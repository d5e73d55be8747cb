package io.lynse.engine.inverted.text;

import io.lynse.model.text.TextStatistics;

/** The BM25 formula for one corpus, with k1 = 1.2 and b = 0.75. */
final class Bm25 {
    private static final double K1 = 1.2;
    private static final double B = 0.75;
    private static final double BASE = K1 * (1 - B);

    private final long documents;
    private final double perToken;

    Bm25(TextStatistics statistics) {
        documents = statistics.documents();
        double averageLength = Math.max(1, (double) statistics.tokens() / Math.max(1, documents));
        perToken = K1 * B / averageLength;
    }

    /**
     * Returns the positive factor of a term's score that is the same for all documents.
     *
     * @param occurrences how often the query contains the term
     */
    double weight(long documentFrequency, int occurrences) {
        double others = Math.max(0, documents - documentFrequency);
        // StrictMath gives the same bits on every node.
        return occurrences
                * (K1 + 1)
                * StrictMath.log1p((others + 0.5) / (documentFrequency + 0.5));
    }

    double score(double weight, float frequency, int length) {
        return weight * frequency / (frequency + BASE + perToken * length);
    }

    /**
     * Returns an upper bound for {@link #score} over some documents.
     *
     * @param densityMax the largest quotient of term frequency and document length
     */
    double scoreMax(double weight, float frequencyMax, float densityMax) {
        // If the term has no postings, both maxima are 0, and so is the bound.
        return weight / (1 + BASE / frequencyMax + perToken / densityMax);
    }
}
