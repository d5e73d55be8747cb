package io.lynse.engine.index.hnsw;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Decides the next merge for a collection with a graph index. One large segment has the graph.
 * Newer rows form a tail of small flat segments, which searches scan. When the tail grows too
 * large, it is merged into the large segment. That rewrites all vectors, but only links the new
 * ones. The decision is a pure function.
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

    /** A merge is due, but the graph would not fit in the heap. */
    record TooLarge(long rows, long heapBytes) implements GraphPlan {}

    static GraphPlan of(List<Segment> segments, int m, long heapMax) {
        List<Segment> tail =
                segments.stream().filter(segment -> !segment.graph && segment.live > 0).toList();
        long tailRows = live(tail);
        // Prefer the largest graph, because searching one graph takes about as long as searching
        // each of two halves.
        List<Segment> graphs =
                segments.stream()
                        .filter(Segment::graph)
                        .sorted(Comparator.comparingInt(Segment::live).reversed())
                        .toList();
        if (graphs.isEmpty()) {
            return tailRows < GRAPH_ROWS_MIN ? new UpToDate() : merge(tail, tailRows, m, heapMax);
        }
        Segment largest = graphs.getFirst();
        boolean tooManyDeleted = largest.rows - largest.live > largest.rows / DELETED_DIVISOR;
        if (!tooManyDeleted && tailRows < Math.max(TAIL_ROWS_MIN, largest.live / TAIL_DIVISOR)) {
            return new UpToDate();
        }
        for (Segment graph : graphs) {
            if (!fits(graph.live + tailRows, m, heapMax)) continue;
            var all = new ArrayList<>(List.of(graph));
            all.addAll(tail);
            return merge(all, graph.live + tailRows, m, heapMax);
        }
        return tailRows < GRAPH_ROWS_MIN ? new UpToDate() : merge(tail, tailRows, m, heapMax);
    }

    private static GraphPlan merge(List<Segment> segments, long rows, int m, long heapMax) {
        if (!fits(rows, m, heapMax)) return new TooLarge(rows, GraphHeapEstimate.bytes(rows, m));
        if (segments.stream().anyMatch(Segment::merging)) return new Wait();
        return new Merge(segments.stream().map(Segment::name).toList(), (int) rows);
    }

    private static boolean fits(long rows, int m, long heapMax) {
        return rows <= Integer.MAX_VALUE && GraphHeapEstimate.bytes(rows, m) <= heapMax;
    }

    private static long live(List<Segment> segments) {
        return segments.stream().mapToLong(Segment::live).sum();
    }
}
