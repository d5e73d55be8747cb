package io.lynse.engine.vector.hnsw;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which graphs have a copy in memory. The working sets of the mapped graphs count toward
 * the budget, because a copy must not take the page cache that they need. A pure function.
 */
final class Residency {
    /** Copies stay until the budget is exceeded by this fraction, so small merges move nothing. */
    private static final int SLACK_DIVISOR = 16;

    /**
     * @param onDisk whether the graph must stay mapped
     */
    record Graph<T>(
            T id, long residentBytes, long workingSetBytes, boolean isResident, boolean onDisk) {
        long extraBytes() {
            return residentBytes - workingSetBytes;
        }
    }

    private Residency() {}

    /** Returns the graphs that should be in memory. Small ones come first, as they gain as much. */
    static <T> Set<T> choose(List<Graph<T>> graphs, long budget) {
        long needed = workingSetBytes(graphs, budget);
        long copied = 0;
        var chosen = new HashSet<T>();
        Comparator<Graph<T>> order =
                Comparator.<Graph<T>, Boolean>comparing(graph -> !graph.isResident)
                        .thenComparingLong(Graph::residentBytes);
        for (Graph<T> graph : graphs.stream().sorted(order).toList()) {
            long slack = graph.isResident ? budget / SLACK_DIVISOR : 0;
            if (graph.onDisk || copied + graph.residentBytes > budget) continue;
            if (graph.extraBytes() > 0 && needed + graph.extraBytes() - slack > budget) continue;
            needed += graph.extraBytes();
            copied += graph.residentBytes;
            chosen.add(graph.id);
        }
        return chosen;
    }

    /**
     * Graphs that are on disk by choice count up to half of the budget, so that they cannot
     * displace all others.
     */
    static <T> long workingSetBytes(List<Graph<T>> graphs, long budget) {
        long all = graphs.stream().mapToLong(Graph::workingSetBytes).sum();
        long onDisk = graphs.stream().filter(Graph::onDisk).mapToLong(Graph::workingSetBytes).sum();
        return all - onDisk + Math.min(onDisk, budget / 2);
    }
}
