package io.lynse.engine.index.hnsw;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Decides the next merge for a collection with a graph index. One large segment has the graph.
 * Newer rows form a tail of small flat segments, which searches scan. When the tail grows too
 * large, it is merged into the large segment. That rewrites all vectors, but only links the new
 * ones. If the rows exceed the memory of one build, they form several graphs. The decision is a
 * pure function.
 */
sealed interface GraphPlan {

    /** The minimum number of rows for a graph. Scanning fewer rows is as fast as a graph search. */
    int GRAPH_ROWS_MIN = 2_048;

    /**
     * The tail is merged when it reaches this many rows or 1/{@link #TAIL_DIVISOR} of the graph's
     * rows, whichever is larger.
     */
    int TAIL_ROWS_MIN = 2_048;

    int TAIL_DIVISOR = 32;

    /**
     * A graph segment is rewritten when more than one in this many rows is deleted. The build
     * repairs and reuses the links if at most 40% are deleted.
     */
    int DELETED_DIVISOR = 5;

    /**
     * A segment of the collection.
     *
     * @param rows the number of rows, including deleted ones
     * @param live the number of rows, excluding deleted ones
     * @param graph whether the segment has the requested graph
     * @param merging whether the segment is being merged
     */
    record Segment(String name, int rows, int live, boolean graph, boolean merging) {}

    /** No merge is needed. */
    record UpToDate() implements GraphPlan {}

    /** Merge these segments, in this order, into one segment with a graph. */
    record Merge(List<String> segments, int rows) implements GraphPlan {
        public Merge {
            segments = List.copyOf(segments);
        }
    }

    /** Wait until the running merges of the required segments have finished. */
    record Wait() implements GraphPlan {}

    /** The remaining rows cannot be divided into graphs that fit in the heap. */
    record TooLarge(long rows, long heapBytes) implements GraphPlan {}

    /**
     * Returns the next step for a collection's segments.
     *
     * @param heapMax the heap that a build may use
     * @param rowsMax the number of rows up to which segments are combined. A larger segment gets a
     *     graph of its own.
     */
    static GraphPlan of(List<Segment> segments, int m, long heapMax, long rowsMax) {
        List<Segment> buildable =
                segments.stream().filter(segment -> fits(segment.live, m, heapMax)).toList();
        List<Segment> sources =
                nextSources(
                        buildable,
                        rows ->
                                rows <= Math.max(rowsMax, 2 * GRAPH_ROWS_MIN)
                                        && fits(rows, m, heapMax));
        if (sources.stream().anyMatch(Segment::merging)) return new Wait();
        if (!sources.isEmpty())
            return new Merge(sources.stream().map(Segment::name).toList(), (int) live(sources));
        long unlinked = live(tail(segments));
        boolean blocked =
                unlinked > live(tail(buildable)) || segments.stream().noneMatch(Segment::graph);
        return blocked && unlinked >= GRAPH_ROWS_MIN
                ? new TooLarge(unlinked, GraphHeapEstimate.bytes(unlinked, m))
                : new UpToDate();
    }

    /** Returns the segments of the next merge, or an empty list if no merge is due. */
    private static List<Segment> nextSources(List<Segment> segments, LongPredicate combinable) {
        List<Segment> tail = tail(segments);
        long tailRows = live(tail);
        // Prefer the largest graph, because searching one graph takes about as long as searching
        // each of two halves.
        List<Segment> graphs = largestFirst(segments).stream().filter(Segment::graph).toList();
        for (Segment graph : graphs) {
            if (graph.rows - graph.live <= graph.rows / DELETED_DIVISOR) continue;
            return combinable.test(graph.live + tailRows) ? concat(graph, tail) : List.of(graph);
        }
        for (Segment graph : graphs) {
            if (!combinable.test(graph.live + tailRows)) continue;
            boolean due = tailRows >= Math.max(TAIL_ROWS_MIN, graph.live / TAIL_DIVISOR);
            return due ? concat(graph, tail) : List.of();
        }
        var packed = new ArrayList<Segment>();
        for (Segment segment : largestFirst(tail)) {
            if (packed.isEmpty() || combinable.test(live(packed) + segment.live))
                packed.add(segment);
        }
        return live(packed) < GRAPH_ROWS_MIN ? List.of() : packed;
    }

    private static List<Segment> tail(List<Segment> segments) {
        return segments.stream().filter(segment -> !segment.graph && segment.live > 0).toList();
    }

    private static List<Segment> largestFirst(List<Segment> segments) {
        return segments.stream().sorted(Comparator.comparingInt(Segment::live).reversed()).toList();
    }

    private static List<Segment> concat(Segment graph, List<Segment> tail) {
        return Stream.concat(Stream.of(graph), tail.stream()).toList();
    }

    private static boolean fits(long rows, int m, long heapMax) {
        return rows <= Integer.MAX_VALUE && GraphHeapEstimate.bytes(rows, m) <= heapMax;
    }

    private static long live(List<Segment> segments) {
        return segments.stream().mapToLong(Segment::live).sum();
    }
}
