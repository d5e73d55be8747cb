package io.lynse.engine.filter;

import io.lynse.engine.row.RowDocument;
import io.lynse.model.Condition;
import io.lynse.model.Deadline;

import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.ConstantScoreScorerSupplier;
import org.apache.lucene.search.ConstantScoreWeight;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.TwoPhaseIterator;
import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * Adapts a filter to Lucene's {@code Weight} interface, so that the query cache can store its
 * matches per segment.
 */
final class FieldsWeight extends ConstantScoreWeight {

    // The cost of evaluating one row, in Lucene's unit of simple operations.
    private static final float MATCH_COST = 100;

    private final Filter filter;
    private final Deadline deadline;
    private boolean scorerRequested;

    FieldsWeight(Filter filter, Deadline deadline) {
        super(new FieldsQuery(filter.text()), 1);
        this.filter = filter;
        this.deadline = deadline;
    }

    /** Returns whether a scorer was requested from this weight, which indicates a cache miss. */
    boolean wasScorerRequested() {
        return scorerRequested;
    }

    @Override
    public ScorerSupplier scorerSupplier(LeafReaderContext segment) throws IOException {
        scorerRequested = true;
        BinaryDocValues fields = segment.reader().getBinaryDocValues(RowDocument.FIELDS);
        if (fields == null) {
            throw new CorruptIndexException(
                    "segment has no doc values for field " + RowDocument.FIELDS,
                    segment.toString());
        }
        Filter.Matcher matcher = filter.matcher(deadline);
        var rows =
                new TwoPhaseIterator(fields) {
                    @Override
                    public boolean matches() throws IOException {
                        BytesRef value = fields.binaryValue();
                        return matcher.matches(value.bytes, value.offset);
                    }

                    @Override
                    public float matchCost() {
                        return MATCH_COST;
                    }
                };
        return ConstantScoreScorerSupplier.fromIterator(
                TwoPhaseIterator.asDocIdSetIterator(rows),
                1,
                ScoreMode.COMPLETE_NO_SCORES,
                segment.reader().maxDoc());
    }

    @Override
    public boolean isCacheable(LeafReaderContext segment) {
        return true;
    }

    /** The cache key of a filter. Filters with the same text are equal. */
    private static final class FieldsQuery extends Query implements Accountable {

        private static final long BASE_BYTES = 64; // Overhead in addition to the text.

        private final Condition text;

        FieldsQuery(Condition text) {
            this.text = text;
        }

        @Override
        public long ramBytesUsed() {
            return BASE_BYTES + (long) Character.BYTES * text.text().length();
        }

        @Override
        public String toString(@Nullable String field) {
            return text.text();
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
