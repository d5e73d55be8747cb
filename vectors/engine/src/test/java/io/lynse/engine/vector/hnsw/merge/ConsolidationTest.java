package io.lynse.engine.vector.hnsw.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.vector.hnsw.merge.GraphPlan.Segment;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntUnaryOperator;

class ConsolidationTest {
    private static final int M = 16;
    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final IntUnaryOperator BEAM = _ -> 64;

    /** An eighth of 200,000 rows has been rewritten. */
    private static final List<Segment> REWRITTEN =
            List.of(
                    flat("t", 1_000),
                    graph("h", 18_000),
                    new Segment("g", 200_000, 175_000, true, false),
                    graph("i", 6_000));

    @Test
    void isDueOnceSearchesHaveWastedItsCost() {
        Consolidation merge = required(REWRITTEN);

        assertThat(GraphPlan.of(REWRITTEN, M, UNLIMITED, UNLIMITED))
                .isEqualTo(new GraphPlan.UpToDate());
        assertThat(merge.names()).containsExactly("g", "h", "i", "t");
        assertThat(merge.isDue(merge.cost() - 1, 0)).isFalse();
        assertThat(merge.isDue(merge.cost(), 0)).isTrue();
        assertThat(merge.cost() / merge.waste(BEAM, 1)).isBetween(10_000L, 100_000L);
    }

    @Test
    void smallGraphsTailsAndDeletedRowsEachCauseWaste() {
        Segment large = graph("g", 200_000);

        assertThat(required(List.of(large, graph("h", 5_000))).waste(BEAM, 1)).isGreaterThan(1_000);
        assertThat(required(List.of(large, flat("t", 2_000))).waste(BEAM, 1)).isGreaterThan(2_000);
        assertThat(
                        required(List.of(new Segment("g", 200_000, 175_000, true, false)))
                                .waste(BEAM, 1))
                .isBetween(100L, 200L);
    }

    @Test
    void aSelectiveFilterWastesLessThanABroadOne() {
        Consolidation merge = required(REWRITTEN);

        assertThat(merge.waste(BEAM, 0.001)).isPositive().isLessThan(merge.waste(BEAM, 1) / 10);
        assertThat(merge.waste(BEAM, 0.5)).isGreaterThan(merge.waste(BEAM, 1));
    }

    @Test
    void unchangedAndSmallCollectionsAreLeftAlone() {
        assertThat(of(List.of())).isNull();
        assertThat(of(List.of(flat("t", 20_000)))).isNull();
        assertThat(of(List.of(graph("g", 200_000)))).isNull();
        assertThat(of(List.of(graph("g", 8_191), flat("t", 2_000)))).isNull();
    }

    @Test
    void aGraphAtTheRowLimitIsNotExtended() {
        List<Segment> segments = List.of(graph("g", 99_000), graph("h", 20_000), flat("t", 2_000));

        assertThat(Consolidation.of(segments, M, UNLIMITED, 100_000))
                .isEqualTo(new Consolidation(segments.subList(1, 3)));
    }

    @Test
    void waitsForAMergeOfTheTail() {
        var merging = new Segment("t", 900, 900, false, true);

        assertThat(required(List.of(graph("g", 20_000), merging)).isDue(UNLIMITED, 0)).isFalse();
    }

    @Test
    void aSecondSmallChangeCausesNoRewriteButALargeOneDoes() {
        Consolidation small = required(List.of(graph("g", 200_000), flat("t", 100)));
        long debt = small.debtAfter(0);

        assertThat(small.isDue(UNLIMITED, 0)).isTrue();
        assertThat(small.isDue(UNLIMITED, debt)).isFalse();
        assertThat(required(REWRITTEN).isDue(UNLIMITED, debt)).isTrue();
    }

    @Test
    void otherMergesRepayTheDebtWithHalfOfTheirRows() {
        var merge = new GraphPlan.Merge(List.of("g"), 200_000);

        assertThat(required(REWRITTEN).isDue(UNLIMITED, 300_000)).isFalse();
        assertThat(Consolidation.debtAfter(300_000, merge)).isEqualTo(200_000);
        assertThat(required(REWRITTEN).isDue(UNLIMITED, 200_000)).isTrue();
        assertThat(Consolidation.debtAfter(1, merge)).isZero();
    }

    /**
     * In the worst case, searches waste more than any merge costs after every flush. Rewrites of
     * less than a fifth of the rows would otherwise never merge the largest graph.
     */
    @ParameterizedTest
    @ValueSource(ints = {10_000, 16_000, 32_000, 200_000})
    void steadyWritesCostAtMostHalfAsManyBytesMore(int rows) {
        for (int hotRows : new int[] {0, 1_000, 2_000, rows / 7, rows / 6, rows / 3, rows}) {
            var unsearched = new Simulation(rows, hotRows, 0);
            var searched = new Simulation(rows, hotRows, 1L << 40);

            assertThat(unsearched.consolidations).isZero();
            assertThat(searched.consolidations).isPositive();
            assertThat((double) searched.writtenRows / unsearched.writtenRows)
                    .as("rewrites of %d rows", hotRows)
                    .isLessThanOrEqualTo(1.5);
        }
    }

    @Test
    void writesThatCauseFrequentMergesPreventConsolidations() {
        long wastePerFlush = 3_000 * required(REWRITTEN).waste(BEAM, 1);

        assertThat(new Simulation(200_000, 200_000, wastePerFlush).consolidations).isZero();
    }

    /** Writes five times the rows of a collection, and counts the rows that reach the disk. */
    private static final class Simulation {
        private static final int ROWS_PER_FLUSH = 1_000;

        /** A change is written to the log and to a flushed segment. */
        private static final int WRITES_PER_CHANGE = 2;

        private static final class Stored {
            final String name;
            final boolean graph;
            final int rows;
            int live;
            @Nullable Stored mergedInto;

            Stored(int number, boolean graph, int rows) {
                this.name = Integer.toString(number);
                this.graph = graph;
                this.rows = rows;
                this.live = rows;
            }
        }

        private final List<Stored> stored = new ArrayList<>();
        private int segmentCount;
        private long waste;
        private long debt;
        long writtenRows;
        int consolidations;

        /**
         * @param hotRows the number of rows that are rewritten in turn, or 0 to append rows
         */
        Simulation(int rows, int hotRows, long wastePerFlush) {
            var locations = new Stored[hotRows];
            Arrays.fill(locations, add(true, rows));
            for (int change = 0; change < 5 * rows; change += ROWS_PER_FLUSH) {
                Stored flushed = add(false, ROWS_PER_FLUSH);
                for (int i = 0; hotRows > 0 && i < ROWS_PER_FLUSH; i++) {
                    int row = (change + i) % hotRows;
                    Stored old = locations[row];
                    while (old.mergedInto != null) old = old.mergedInto;
                    old.live--;
                    locations[row] = flushed;
                }
                writtenRows += WRITES_PER_CHANGE * ROWS_PER_FLUSH;
                stored.removeIf(each -> each.live == 0);
                waste += wastePerFlush;
                runMerges();
            }
        }

        private void runMerges() {
            while (true) {
                List<Segment> segments =
                        stored.stream()
                                .map(s -> new Segment(s.name, s.rows, s.live, s.graph, false))
                                .toList();
                if (GraphPlan.of(segments, M, UNLIMITED, UNLIMITED)
                        instanceof GraphPlan.Merge merge) {
                    debt = Consolidation.debtAfter(debt, merge);
                    merge(merge.segments());
                } else if (of(segments) instanceof Consolidation next && next.isDue(waste, debt)) {
                    debt = next.debtAfter(debt);
                    merge(next.names());
                    consolidations++;
                } else {
                    return;
                }
            }
        }

        private void merge(List<String> names) {
            List<Stored> sources = stored.stream().filter(s -> names.contains(s.name)).toList();
            Stored merged = add(true, sources.stream().mapToInt(each -> each.live).sum());
            for (Stored source : sources) source.mergedInto = merged;
            stored.removeAll(sources);
            writtenRows += merged.rows;
            waste = 0;
        }

        private Stored add(boolean graph, int rows) {
            stored.add(new Stored(segmentCount++, graph, rows));
            return stored.getLast();
        }
    }

    private static @Nullable Consolidation of(List<Segment> segments) {
        return Consolidation.of(segments, M, UNLIMITED, UNLIMITED);
    }

    private static Consolidation required(List<Segment> segments) {
        return Objects.requireNonNull(of(segments));
    }

    private static Segment flat(String name, int rows) {
        return new Segment(name, rows, rows, false, false);
    }

    private static Segment graph(String name, int rows) {
        return new Segment(name, rows, rows, true, false);
    }
}
