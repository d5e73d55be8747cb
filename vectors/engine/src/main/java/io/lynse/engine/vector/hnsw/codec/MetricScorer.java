package io.lynse.engine.vector.hnsw.codec;

import io.lynse.model.index.Metric;

import org.apache.lucene.codecs.hnsw.FlatVectorScorerUtil;
import org.apache.lucene.codecs.hnsw.FlatVectorsScorer;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.hnsw.RandomVectorScorer;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;

import java.io.IOException;

/**
 * Wraps Lucene's scorer to use the collection's metric. Lucene fixes a field's similarity function
 * for the life of the index, but the metric is set later by the index mode and can change. The
 * function that Lucene passes in is therefore ignored.
 *
 * <p>Lucene's scorer returns NaN if the float32 result is undefined, for example for the cosine of
 * a zero vector or when huge products cancel. Lucene's queues rank NaN as the best score, so this
 * class replaces it with the score of unrelated vectors.
 */
final class MetricScorer implements FlatVectorsScorer {

    private static final FlatVectorsScorer LUCENE =
            FlatVectorScorerUtil.getLucene99FlatVectorsScorer();

    private final VectorSimilarityFunction function;
    private final float fallbackScore;

    MetricScorer(Metric metric) {
        function =
                switch (metric) {
                    // Maps the inner product of unnormalized vectors to a positive score.
                    case IP -> VectorSimilarityFunction.MAXIMUM_INNER_PRODUCT;
                    case L2 -> VectorSimilarityFunction.EUCLIDEAN;
                    case COSINE -> VectorSimilarityFunction.COSINE;
                    default ->
                            throw new IllegalArgumentException(
                                    "HNSW does not support the metric " + metric);
                };
        fallbackScore = metric == Metric.COSINE ? 0.5f : 0;
    }

    @Override
    public RandomVectorScorerSupplier getRandomVectorScorerSupplier(
            VectorSimilarityFunction ignored, KnnVectorValues vectors) throws IOException {
        return LUCENE.getRandomVectorScorerSupplier(function, vectors);
    }

    @Override
    public RandomVectorScorer getRandomVectorScorer(
            VectorSimilarityFunction ignored, KnnVectorValues vectors, float[] target)
            throws IOException {
        return new Scorer(LUCENE.getRandomVectorScorer(function, vectors, target));
    }

    @Override
    public RandomVectorScorer getRandomVectorScorer(
            VectorSimilarityFunction ignored, KnnVectorValues vectors, byte[] target) {
        throw new UnsupportedOperationException("byte vector queries are not supported");
    }

    private final class Scorer implements RandomVectorScorer {

        private final RandomVectorScorer in;

        Scorer(RandomVectorScorer in) {
            this.in = in;
        }

        @Override
        public float score(int ordinal) throws IOException {
            float score = in.score(ordinal);
            return Float.isNaN(score) ? fallbackScore : score;
        }

        @Override
        public float bulkScore(int[] ordinals, float[] scores, int count) throws IOException {
            in.bulkScore(ordinals, scores, count);
            float best = Float.NEGATIVE_INFINITY;
            for (int i = 0; i < count; i++) {
                if (Float.isNaN(scores[i])) scores[i] = fallbackScore;
                best = Math.max(best, scores[i]);
            }
            return best;
        }

        @Override
        public int maxOrd() {
            return in.maxOrd();
        }

        @Override
        public int ordToDoc(int ordinal) {
            return in.ordToDoc(ordinal);
        }

        @Override
        public Bits getAcceptOrds(Bits acceptDocs) {
            return in.getAcceptOrds(acceptDocs);
        }
    }
}
