package io.lynse.engine.inverted.postings;

import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Scores the rows of inverted indexes. A row's score is the float64 sum of its term scores in the
 * order of the query terms, rounded once to float32. It is therefore independent of the other rows
 * in the index, and of pruning.
 *
 * <p>Rows are scored in windows, so the accumulators are small and are reused. Pruning follows
 * MaxScore (Turtle and Flood, 1995). If the lightest terms together cannot lift a row into the
 * result, their postings are not traversed. They are only probed for rows that the other terms have
 * found.
 *
 * <p>Not thread-safe.
 */
public final class PostingScorer {
    /**
     * A query term that the index contains.
     *
     * @param number the term's number in the index
     * @param scoreMax an upper bound for the term's score. It must be infinite if a score can be
     *     negative, which disables pruning.
     */
    public record Term(int number, double weight, double scoreMax) {}

    /** Receives the scored rows. */
    public interface Ranking {
        void offer(int row, float score) throws IOException;

        /** Returns the score below which a row cannot enter the result. It never decreases. */
        float scoreMin();

        /** Returns the only rows of the part that can enter the result, or null for all rows. */
        @Nullable FixedBitSet selected();
    }

    /** Computes the score of one posting. */
    public interface Formula {
        double score(double weight, int row, float value);
    }

    private static final int WINDOW_ROWS = 2048;

    /** Finding one row among postings takes as long as scoring this many postings. */
    private static final int POSTINGS_PER_PROBE = 4;

    /** The heap size of a scorer. */
    public static final long BYTES = WINDOW_ROWS * (Double.BYTES + 2 * Integer.BYTES + 1L);

    /** Covers the rounding of a score to float32, so that pruning never removes a tie. */
    private static final double SLACK = 1 - 1e-6;

    private final double[] sums = new double[WINDOW_ROWS];
    private final long[] touched = new long[WINDOW_ROWS / Long.SIZE];
    private final int[] block = new int[2 * WINDOW_ROWS];
    private final WorkTimer timer;
    private final boolean keepsZeroScores;
    // The first windows are small, because nothing can be pruned until the result is full.
    private int windowRows = Long.SIZE;
    private long rowsRead;

    /** Creates a scorer that omits rows with a score of 0. */
    public PostingScorer(WorkTimer timer) {
        this(timer, /* keepsZeroScores= */ false);
    }

    public PostingScorer(WorkTimer timer, boolean keepsZeroScores) {
        this.keepsZeroScores = keepsZeroScores;
        this.timer = timer;
    }

    /** Rounds a sum to a finite score, because JSON cannot represent infinity. */
    public static float round(double sum) {
        return Math.clamp((float) sum, -Float.MAX_VALUE, Float.MAX_VALUE);
    }

    /** Offers rows to the ranking in ascending order. */
    public void score(InvertedIndex index, List<Term> terms, Formula formula, Ranking ranking)
            throws IOException {
        new Traversal(index, terms, formula, ranking).run();
    }

    /**
     * Returns the number of rows whose postings were read since the last call, if the search is
     * profiled.
     */
    public long takeRowsRead() {
        long rows = rowsRead;
        rowsRead = 0;
        return rows;
    }

    private final class Traversal {
        private final InvertedIndex index;
        private final Formula formula;
        private final Ranking ranking;
        private final @Nullable FixedBitSet selected;
        private final List<Term> terms;

        // In the order of the query. Null if the arrays below have that order too.
        private final long @Nullable [] rescorePositions;

        private final long[] positions;
        private final long[] ends;
        private final double[] weights;

        // The row at each probed term's position, so that earlier rows need no read of the index.
        private final int[] nextRows;
        // The most that the terms from i onward can add to a score.
        private final double[] remaining;
        // The number of leading terms whose postings are traversed.
        private int essential;
        private double cutoff;

        Traversal(InvertedIndex index, List<Term> terms, Formula formula, Ranking ranking) {
            this.index = index;
            this.formula = formula;
            this.ranking = ranking;
            this.terms = terms;
            selected = ranking.selected();
            boolean prunes = terms.stream().allMatch(term -> Double.isFinite(term.scoreMax()));
            var heaviestFirst = new ArrayList<>(terms);
            if (prunes) heaviestFirst.sort(Comparator.comparingDouble(Term::scoreMax).reversed());
            rescorePositions =
                    heaviestFirst.equals(terms)
                            ? null
                            : terms.stream()
                                    .mapToLong(term -> index.start(term.number()))
                                    .toArray();
            essential = terms.size();
            positions = new long[essential];
            ends = new long[essential];
            weights = new double[essential];
            nextRows = new int[essential];
            remaining = new double[essential + 1];
            for (int i = essential - 1; i >= 0; i--) {
                Term term = heaviestFirst.get(i);
                positions[i] = index.start(term.number());
                ends[i] = index.end(term.number());
                weights[i] = term.weight();
                remaining[i] =
                        prunes ? remaining[i + 1] + term.scoreMax() : Double.POSITIVE_INFINITY;
            }
            updateCutoff();
        }

        void run() throws IOException {
            if (selected != null && isProbingFaster(selected)) {
                probe(selected);
                return;
            }
            for (int base = nextWindow(); base < index.size(); base = nextWindow()) {
                for (int term = 0; term < essential; term++) accumulate(term, base);
                if (timer.profile() != null) {
                    for (long word : touched) rowsRead += Long.bitCount(word);
                }
                collect(base);
                windowRows = Math.min(WINDOW_ROWS, 2 * windowRows);
            }
        }

        private boolean isProbingFaster(FixedBitSet selected) {
            long postings = 0;
            for (int term = 0; term < ends.length; term++) postings += ends[term] - positions[term];
            return (long) selected.cardinality() * ends.length * POSTINGS_PER_PROBE < postings;
        }

        /** Looks up each selected row, so that the cost does not grow with the other rows. */
        private void probe(FixedBitSet selected) throws IOException {
            essential = 0;
            int first = index.firstRow();
            var rows = new BitSetIterator(selected, 0);
            for (int row = rows.advance(first); row < first + index.size(); row = rows.nextDoc()) {
                rowsRead++;
                complete(row - first, 0);
            }
        }

        /** Drops terms that are no longer essential, and returns the next row of the others. */
        private int nextWindow() {
            while (essential > 0 && remaining[essential - 1] < cutoff) essential--;
            int first = index.size();
            for (int term = 0; term < essential; term++) {
                if (positions[term] < ends[term]) {
                    first = Math.min(first, index.row(positions[term]));
                }
            }
            return first;
        }

        private void accumulate(int term, int base) {
            double weight = weights[term];
            long start = positions[term];
            long end =
                    index.advance(
                            start, ends[term], base + Math.min(windowRows, index.size() - base));
            int count = (int) (end - start);
            index.read(start, count, block);
            for (int i = 0; i < count; i++) {
                int row = block[2 * i];
                int offset = row - base;
                sums[offset] += formula.score(weight, row, Float.intBitsToFloat(block[2 * i + 1]));
                touched[offset >>> 6] |= 1L << offset;
            }
            timer.spend(1 + count);
            positions[term] = end;
        }

        private void collect(int base) throws IOException {
            for (int word = 0; word < touched.length; word++) {
                for (long bits = touched[word]; bits != 0; bits &= bits - 1) {
                    int offset = word * Long.SIZE + Long.numberOfTrailingZeros(bits);
                    double sum = sums[offset];
                    sums[offset] = 0;
                    if (sum + remaining[essential] >= cutoff) complete(base + offset, sum);
                }
                touched[word] = 0;
            }
        }

        /** Adds the scores of the other terms, unless the row falls out of reach first. */
        private void complete(int row, double essentialSum) throws IOException {
            if (selected != null && !selected.get(index.firstRow() + row)) return;
            double sum = essentialSum;
            boolean sharesTerm = essential > 0;
            timer.spend(positions.length - essential);
            for (int term = essential; term < positions.length; term++) {
                if (nextRows[term] <= row && seek(term, row) == row) {
                    sum += formula.score(weights[term], row, index.value(positions[term]));
                    sharesTerm = true;
                }
                if (sum + remaining[term + 1] < cutoff) return;
            }
            if (!sharesTerm) return;
            float score = round(rescorePositions == null ? sum : rescore(row, rescorePositions));
            if (score == 0 && !keepsZeroScores) return;
            ranking.offer(index.firstRow() + row, score);
            updateCutoff();
        }

        /** Moves a term to its first posting at or after a row, and returns that posting's row. */
        private int seek(int term, int row) {
            long position = index.advance(positions[term], ends[term], row);
            positions[term] = position;
            nextRows[term] = position < ends[term] ? index.row(position) : Integer.MAX_VALUE;
            return nextRows[term];
        }

        /** Adds the term scores in the order of the query, because the order affects rounding. */
        private double rescore(int row, long[] cursors) {
            timer.spend(cursors.length);
            double sum = 0;
            for (int i = 0; i < cursors.length; i++) {
                Term term = terms.get(i);
                long end = index.end(term.number());
                long position = index.advance(cursors[i], end, row);
                cursors[i] = position;
                if (position < end && index.row(position) == row)
                    sum += formula.score(term.weight(), row, index.value(position));
            }
            return sum;
        }

        private void updateCutoff() {
            float scoreMin = ranking.scoreMin();
            // The slack is relative, so it does not cover scores near or below 0.
            cutoff = scoreMin >= Float.MIN_NORMAL ? scoreMin * SLACK : Double.NEGATIVE_INFINITY;
        }
    }
}
