package io.lynse.engine.vector.hnsw.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.engine.vector.hnsw.GraphHeapEstimate;
import io.lynse.engine.vector.hnsw.merge.GraphPlan.Merge;
import io.lynse.engine.vector.hnsw.merge.GraphPlan.Segment;
import io.lynse.engine.vector.hnsw.merge.GraphPlan.TooLarge;
import io.lynse.engine.vector.hnsw.merge.GraphPlan.UpToDate;
import io.lynse.engine.vector.hnsw.merge.GraphPlan.Wait;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.ArrayList;
import java.util.List;

class GraphPlanTest {

    private static final int M = 16;

    /** Enough heap for a graph of 200,000 rows. */
    private static final long HEAP = GraphHeapEstimate.bytes(200_000, M);

    static final List<Arguments> TABLE =
            List.of(
                    arguments("no segments", List.of(), new UpToDate()),
                    arguments(
                            "few rows are scanned",
                            List.of(flat("a", 2_000), flat("b", 47)),
                            new UpToDate()),
                    arguments(
                            "enough rows get a graph, from all segments",
                            List.of(flat("a", 2_000), flat("b", 48)),
                            merge(2_048, "a", "b")),
                    arguments(
                            "only live rows count",
                            List.of(new Segment("a", 5_000, 2_000, false, false)),
                            new UpToDate()),
                    arguments(
                            "a small tail is scanned",
                            List.of(graph("g", 61_436), flat("t", 2_047)),
                            new UpToDate()),
                    arguments(
                            "a tail gets its own graph beside a large one",
                            List.of(flat("t", 2_048), graph("g", 61_436), flat("u", 1)),
                            merge(2_049, "t", "u")),
                    arguments(
                            "a smaller graph absorbs rows at three quarters of its size",
                            List.of(
                                    graph("g", 128_000),
                                    graph("h", 8_000),
                                    graph("i", 4_000),
                                    flat("t", 2_000)),
                            merge(14_000, "h", "i", "t")),
                    arguments(
                            "levels stay apart below that",
                            List.of(
                                    graph("g", 128_000),
                                    graph("h", 8_000),
                                    graph("i", 4_000),
                                    flat("t", 1_999)),
                            new UpToDate()),
                    arguments(
                            "the largest graph absorbs all rows at a quarter of its size",
                            List.of(graph("g", 128_000), graph("h", 30_000), flat("t", 2_000)),
                            merge(160_000, "g", "h", "t")),
                    arguments(
                            "a rewrite includes the new versions of its deleted rows",
                            List.of(
                                    new Segment("g", 10_000, 4_000, true, false),
                                    graph("h", 5_900),
                                    flat("t", 100)),
                            merge(10_000, "g", "t", "h")),
                    arguments(
                            "a graph with many deleted rows is rewritten",
                            List.of(new Segment("g", 10_000, 7_999, true, false)),
                            merge(7_999, "g")),
                    arguments(
                            "a graph with few deleted rows is kept",
                            List.of(new Segment("g", 10_000, 8_000, true, false)),
                            new UpToDate()),
                    arguments(
                            "the larger of two graphs is extended",
                            List.of(graph("h", 5_000), graph("g", 9_000), flat("t", 3_000)),
                            merge(17_000, "g", "h", "t")),
                    arguments(
                            "the next graph is extended if the largest is at the heap limit",
                            List.of(graph("g", 199_000), graph("h", 5_000), flat("t", 9_000)),
                            merge(14_000, "h", "t")),
                    arguments(
                            "a new graph is built if all graphs are at the heap limit",
                            List.of(graph("g", 199_000), flat("t", 9_000)),
                            merge(9_000, "t")),
                    arguments(
                            "a flat segment that exceeds the heap limit is reported",
                            List.of(flat("a", 200_001)),
                            new TooLarge(200_001, GraphHeapEstimate.bytes(200_001, M))),
                    arguments(
                            "rows beyond the heap limit are left for the next graph",
                            List.of(flat("a", 90_000), flat("b", 120_000), flat("c", 70_000)),
                            merge(190_000, "b", "c")),
                    arguments(
                            "an oversized segment does not block the others",
                            List.of(flat("a", 200_001), flat("b", 3_000)),
                            merge(3_000, "b")),
                    arguments(
                            "the graph that takes the tail decides its length",
                            List.of(graph("g", 199_000), graph("h", 5_000), flat("t", 2_048)),
                            merge(7_048, "h", "t")),
                    arguments(
                            "a smaller graph with many deleted rows is rewritten",
                            List.of(
                                    graph("g", 199_000),
                                    new Segment("h", 10_000, 7_999, true, false)),
                            merge(7_999, "h")),
                    arguments(
                            "waits for segments that are being merged",
                            List.of(flat("a", 5_000), new Segment("b", 900, 900, false, true)),
                            new Wait()),
                    arguments(
                            "does not wait if no merge is due",
                            List.of(graph("g", 61_436), new Segment("b", 900, 900, false, true)),
                            new UpToDate()));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void plansNextMerge(String when, List<Segment> segments, GraphPlan expected) {
        assertThat(GraphPlan.of(segments, M, HEAP, Long.MAX_VALUE)).isEqualTo(expected);
    }

    @Test
    void onlyASingleSegmentMayExceedTheRowLimit() {
        List<Segment> segments = List.of(flat("a", 9_000), flat("b", 3_000), flat("c", 1_000));

        assertThat(GraphPlan.of(segments, M, HEAP, 10_000)).isEqualTo(merge(10_000, "a", "c"));
        assertThat(GraphPlan.of(segments, M, HEAP, 5_000)).isEqualTo(merge(9_000, "a"));
    }

    @Test
    void steadyWritesCopyARowALogarithmicNumberOfTimes() {
        assertThat(copiesPerRow(100_000)).isLessThan(8);
        assertThat(copiesPerRow(1_000_000)).isLessThan(10);
    }

    /** Doubles a collection in steps of 1,000 rows. */
    private static double copiesPerRow(int rows) {
        var segments = new ArrayList<>(List.of(graph("g", rows)));
        long copied = 0;
        for (int step = 0; step < rows / 1_000; step++) {
            segments.add(flat("t" + step, 1_000));
            while (GraphPlan.of(segments, M, Long.MAX_VALUE, Long.MAX_VALUE)
                    instanceof Merge merge) {
                segments.removeIf(segment -> merge.segments().contains(segment.name()));
                copied += merge.rows();
                segments.add(graph("g" + copied, merge.rows()));
            }
            assertThat(segments).hasSizeLessThanOrEqualTo(10);
        }
        return (double) copied / rows;
    }

    private static Segment flat(String name, int rows) {
        return new Segment(name, rows, rows, false, false);
    }

    private static Segment graph(String name, int rows) {
        return new Segment(name, rows, rows, true, false);
    }

    private static Merge merge(int rows, String... names) {
        return new Merge(List.of(names), rows);
    }
}
