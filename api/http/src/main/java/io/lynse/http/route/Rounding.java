package io.lynse.http.route;

import io.lynse.backend.Backend;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.index.IndexMode;
import io.lynse.model.search.Hits;

import java.util.Objects;

/**
 * Implements LynseDB's {@code approx} search: exact scores are rounded to the nearest multiple of
 * {@code eps}. It applies only to flat search with a dense metric.
 */
final class Rounding {

    private Rounding() {}

    /** Rounds the scores if the request asks for it and rounding applies to the searched field. */
    static Hits apply(Backend backend, SearchRequest search, Hits hits) {
        return search.rounding() == 0 || !applies(indexMode(backend, search))
                ? hits
                : new Hits(hits.ids(), rounded(hits.scores(), search.rounding()), hits.fields());
    }

    private static IndexMode indexMode(Backend backend, SearchRequest search) {
        if (search.field() == null) {
            return Objects.requireNonNullElse(
                    backend.catalog().describeCollection(search.name()).indexMode(),
                    IndexMode.DEFAULT);
        }
        return backend.vectorFields().listVectorFields(search.name()).stream()
                .filter(field -> field.name().equals(search.field()))
                .map(VectorField::indexMode)
                .findFirst()
                .orElse(IndexMode.DEFAULT);
    }

    private static boolean applies(IndexMode mode) {
        return !mode.approximate()
                && switch (mode.metric()) {
                    case IP, L2, COSINE -> true;
                    default -> false;
                };
    }

    private static float[] rounded(float[] scores, double eps) {
        float[] rounded = new float[scores.length];
        for (int i = 0; i < scores.length; i++) {
            rounded[i] = (float) (Math.rint(scores[i] / eps) * eps);
        }
        return rounded;
    }
}
