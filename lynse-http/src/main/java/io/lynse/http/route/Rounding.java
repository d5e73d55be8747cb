package io.lynse.http.route;

import io.lynse.http.backend.CatalogOperations;
import io.lynse.model.CollectionInfo;
import io.lynse.model.CollectionName;
import io.lynse.model.Hits;
import io.lynse.model.index.IndexMode;

/**
 * Implements LynseDB's {@code approx} search: exact scores are rounded to the nearest multiple of
 * {@code eps}. It applies only to flat search with a dense metric.
 */
final class Rounding {

    private Rounding() {}

    /**
     * Rounds the scores if rounding applies to the collection.
     *
     * @param eps the rounding step, or 0 for no rounding
     */
    static Hits apply(CatalogOperations catalog, CollectionName name, Hits hits, double eps) {
        return eps == 0 || !applies(catalog.describeCollection(name))
                ? hits
                : new Hits(hits.ids(), rounded(hits.scores(), eps), hits.fields());
    }

    private static boolean applies(CollectionInfo info) {
        IndexMode mode = info.indexMode() == null ? IndexMode.DEFAULT : info.indexMode();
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
