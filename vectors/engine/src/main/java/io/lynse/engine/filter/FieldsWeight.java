package io.lynse.engine.filter;

import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.BulkScorer;
import org.apache.lucene.search.ConstantScoreScorer;
import org.apache.lucene.search.ConstantScoreWeight;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.LeafCollector;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * Adapts a filter to Lucene's {@code Weight} interface, so that the query cache can store its
 * matches per segment.
 */
final class FieldsWeight extends ConstantScoreWeight {

    private final @Nullable SegmentFilter filter;
    private boolean scorerRequested;
    private @Nullable FixedBitSet matches;

    FieldsWeight(String text, @Nullable SegmentFilter filter) {
        super(new FieldsQuery(text), 1);
        this.filter = filter;
    }

    /** Returns a weight that only finds cached matches. Its own result must not be cached. */
    static FieldsWeight forLookup(String text) {
        return new FieldsWeight(text, null);
    }

    /** Returns whether a scorer was requested from this weight, which indicates a cache miss. */
    boolean wasScorerRequested() {
        return scorerRequested;
    }

    @Override
    public @Nullable ScorerSupplier scorerSupplier(LeafReaderContext segment) throws IOException {
        scorerRequested = true;
        if (filter == null) return null;
        if (matches == null) matches = filter.matches();
        var result = new Matches(matches);
        return new ScorerSupplier() {
            @Override
            public Scorer get(long leadCost) {
                return new ConstantScoreScorer(1, ScoreMode.COMPLETE_NO_SCORES, result.iterator());
            }

            @Override
            public BulkScorer bulkScorer() {
                return result;
            }

            @Override
            public long cost() {
                return result.count;
            }
        };
    }

    @Override
    public boolean isCacheable(LeafReaderContext segment) {
        return true;
    }

    /** Passes a bit set to the cache, which would otherwise collect the rows one at a time. */
    static final class Matches extends BulkScorer {
        final FixedBitSet rows;
        final int count;

        private Matches(FixedBitSet rows) {
            this.rows = rows;
            count = rows.cardinality();
        }

        DocIdSetIterator iterator() {
            return new BitSetIterator(rows, count);
        }

        @Override
        public int score(LeafCollector collector, @Nullable Bits accepted, int min, int max)
                throws IOException {
            var scorer = new ConstantScoreScorer(1, ScoreMode.COMPLETE_NO_SCORES, iterator());
            return new DefaultBulkScorer(scorer).score(collector, accepted, min, max);
        }

        @Override
        public long cost() {
            return count;
        }
    }

    /** The cache key of a filter. See {@link Filter#cacheKey}. */
    private static final class FieldsQuery extends Query implements Accountable {

        private static final long BASE_BYTES = 64; // Overhead in addition to the text.

        private final String text;

        FieldsQuery(String text) {
            this.text = text;
        }

        @Override
        public long ramBytesUsed() {
            return BASE_BYTES + (long) Character.BYTES * text.length();
        }

        @Override
        public String toString(@Nullable String field) {
            return text;
        }

        @Override
        public void visit(QueryVisitor visitor) {
            visitor.visitLeaf(this);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof FieldsQuery that && text.equals(that.text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }
}
