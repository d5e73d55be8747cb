package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.index.Metric;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import java.util.Comparator;
import java.util.List;

/** Asserts that the engine's results match the reference model bit for bit. */
public final class ModelAssertions {

    private ModelAssertions() {}

    public static void assertMatches(
            Hits hits, NaiveCollection model, Metric metric, float[] query, Query.Options options) {
        record Scored(NaiveCollection.Row row, float score) {}
        List<Scored> expected =
                model.searchable().stream()
                        .map(row -> new Scored(row, score(metric, query, row.vector())))
                        .filter(row ->
                                options.threshold().isEmpty()
                                        || metric.compareScores(
                                                        row.score,
                                                        (float) options.threshold().getAsDouble())
                                                <= 0)
                        .sorted(
                                ((Comparator<Scored>)
                                                (a, b) -> metric.compareScores(a.score, b.score))
                                        .thenComparing(row -> row.row.id(), RowId.ORDER))
                        .limit(options.k())
                        .toList();
        assertThat(hits.ids().toList())
                .isEqualTo(expected.stream().map(row -> row.row.id()).toList());
        assertThat(hits.scores()).hasSize(expected.size());
        assertThat(hits.fields().isNone()).isEqualTo(!options.withFields() || expected.isEmpty());
        for (int i = 0; i < expected.size(); i++) {
            assertThat(hits.scores()[i]).isEqualTo(expected.get(i).score);
            if (options.withFields()) {
                assertThat(hits.fields().get(i)).isEqualTo(expected.get(i).row.fields());
            }
        }
    }

    /** Compares rows including their vectors and fields. */
    public static void assertMatches(Rows rows, List<NaiveCollection.Row> expected) {
        assertThat(rows.vectors().count()).isEqualTo(expected.size());
        assertThat(rows.ids().toList())
                .isEqualTo(expected.stream().map(NaiveCollection.Row::id).toList());
        for (int i = 0; i < expected.size(); i++) {
            assertThat(rows.vectors().row(i)).isEqualTo(expected.get(i).vector());
            assertThat(rows.fields().get(i)).isEqualTo(expected.get(i).fields());
            assertThat(rows.stamps()[i]).isEqualTo(expected.get(i).stamp());
        }
    }

    /** Compares only ids and stamps, and asserts that vectors and fields are absent. */
    static void assertIdsAndStampsMatch(Rows rows, List<NaiveCollection.Row> expected) {
        assertThat(rows.ids().toList())
                .isEqualTo(expected.stream().map(NaiveCollection.Row::id).toList());
        assertThat(rows.stamps())
                .isEqualTo(
                        expected.stream()
                                .map(NaiveCollection.Row::stamp)
                                .toArray(OrderStamp[]::new));
        assertThat(rows.vectors().count()).isZero();
        assertThat(rows.fields().isNone()).isTrue();
    }

    /**
     * Computes a metric directly from its definition, independently of the engine's implementation.
     */
    public static float score(Metric metric, float[] a, float[] b) {
        double products = 0;
        double squaresA = 0;
        double squaresB = 0;
        double squares = 0;
        double absolute = 0;
        int both = 0;
        int either = 0;
        for (int i = 0; i < a.length; i++) {
            products += (double) a[i] * b[i];
            squaresA += (double) a[i] * a[i];
            squaresB += (double) b[i] * b[i];
            squares += ((double) a[i] - b[i]) * ((double) a[i] - b[i]);
            absolute += Math.abs((double) a[i] - b[i]);
            if (a[i] > 0.5f && b[i] > 0.5f) both++;
            if (a[i] > 0.5f || b[i] > 0.5f) either++;
        }
        return (float)
                switch (metric) {
                    case IP -> products;
                    case L2 -> squares;
                    case COSINE ->
                            squaresA * squaresB == 0
                                    ? 1
                                    : 1 - products / Math.sqrt(squaresA * squaresB);
                    case L1 -> absolute;
                    case JACCARD -> either == 0 ? 0 : 1 - (double) both / either;
                    default -> throw new AssertionError(metric);
                };
    }
}
