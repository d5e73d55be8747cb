package io.lynse.bench;

import io.lynse.engine.Engine;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.FilterTerm.Comparison;
import io.lynse.model.filter.Operand;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/**
 * Measures searches with filters that select a half, a tenth and a hundredth of the rows. The
 * filters select the smallest values of the last integer field. In the package data set that field
 * is the size, so the selected rows are scattered. Nothing is measured if there is no integer
 * field.
 */
final class FilterTrial {

    // Below every inner product; a search with a threshold is exact.
    private static final double ACCEPT_ALL_THRESHOLD = -1e30;

    private final Engine engine;
    private final QueryLoad load;
    private final String field;
    private final long[] sorted;

    FilterTrial(Engine engine, Embeddings data, QueryLoad load) {
        this.engine = engine;
        this.load = load;
        field =
                data.fields(0).toMap().entrySet().stream()
                        .filter(value -> value.getValue() instanceof Long)
                        .map(Map.Entry::getKey)
                        .reduce("", (_, last) -> last);
        sorted =
                IntStream.range(0, data.rows().count())
                        .mapToObj(row -> data.fields(row).toMap().get(field))
                        .filter(Long.class::isInstance)
                        .mapToLong(Long.class::cast)
                        .sorted()
                        .toArray();
    }

    void measureExact(int rounds, BenchResults results) {
        if (sorted.length == 0) return;
        var rowsPerSecond = new Samples();
        for (int round = 0; round <= rounds; round++) {
            // A new filter in each round is not cached, and a function prevents use of the index.
            Condition unindexed =
                    atMost(Operand.coalesce(List.of(Operand.field(field))), -1L - round);
            double seconds =
                    QueryLoad.seconds(() ->
                            engine.read(
                                    BenchNode.COLLECTION,
                                    new RowSelection.Where(unindexed),
                                    false,
                                    false));
            if (round > 0) rowsPerSecond.add(sorted.length / seconds);
        }
        results.put(BenchFigure.FILTER_ROWS_PER_S, rowsPerSecond.median());
        results.put(BenchFigure.FILTERED_HALF_MS, millis(rounds, smallestFraction(2)));
        results.put(BenchFigure.FILTERED_TENTH_MS, millis(rounds, smallestFraction(10)));
        results.put(BenchFigure.FILTERED_HUNDREDTH_MS, millis(rounds, smallestFraction(100)));
    }

    void measureHnsw(int rounds, BenchResults results) {
        if (sorted.length == 0) return;
        results.put(BenchFigure.HNSW_FILTERED_HALF_MS, millis(rounds, smallestFraction(2)));
        results.put(BenchFigure.HNSW_FILTERED_HALF_RECALL, recall(smallestFraction(2)));
        results.put(BenchFigure.HNSW_FILTERED_TENTH_MS, millis(rounds, smallestFraction(10)));
        results.put(BenchFigure.HNSW_FILTERED_TENTH_RECALL, recall(smallestFraction(10)));
    }

    private Condition smallestFraction(int divisor) {
        return atMost(Operand.field(field), sorted[sorted.length / divisor]);
    }

    private static Condition atMost(Operand value, long maxValue) {
        return FilterTerm.compare(value, Comparison.LESS_OR_EQUAL, Operand.of(maxValue))
                .toCondition();
    }

    private double millis(int rounds, Condition where) {
        var millis = new Samples();
        for (int round = -1; round < rounds; round++) {
            var times = new Samples();
            load.runSequentially(times, QueryLoad.OPTIONS.where(where));
            if (round >= 0) millis.addAll(times);
        }
        return millis.median();
    }

    private double recall(Condition where) {
        Query.Options exact =
                new Query.Options(QueryLoad.K, false, 0, OptionalDouble.of(ACCEPT_ALL_THRESHOLD))
                        .where(where);
        long found = 0;
        for (int q = 0; q < QueryLoad.QUERIES; q++) {
            Hits expected = engine.search(BenchNode.COLLECTION, new Query(load.query(q), exact));
            Hits approximate =
                    engine.search(
                            BenchNode.COLLECTION,
                            new Query(load.query(q), QueryLoad.OPTIONS.where(where)));
            found +=
                    approximate.ids().toList().stream()
                            .filter(expected.ids().toList()::contains)
                            .count();
        }
        return (double) found / QueryLoad.QUERIES / QueryLoad.K;
    }
}
