package io.lynse.engine.search;

import io.lynse.engine.index.hnsw.HnswIndex;
import io.lynse.model.Query;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;

import org.jspecify.annotations.Nullable;

/** Chooses the {@link ApproximateIndex} that serves an index mode. Thread-safe. */
public final class ApproximateIndexes {

    /**
     * Returns the index for one search, or null to scan all rows. A threshold search can have many
     * hits, so it is always exact.
     *
     * @param mode the mode of the collection or the named field, or null if it has no index
     * @param metric the metric of the search, which may differ from the mode's
     */
    public @Nullable ApproximateIndex select(
            @Nullable IndexMode mode,
            IndexParameters parameters,
            Metric metric,
            Query.Options options) {
        if (mode == null || mode.metric() != metric || options.threshold().isPresent()) return null;
        HnswIndex graph = HnswIndex.of(mode, parameters);
        if (graph != null) return new GraphCandidates(graph);

        return null;
    }
}
