package io.lynse.qdrant.query;

import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;

/**
 * One point in the result of a stage.
 *
 * @param score the score as Qdrant reports it
 * @param orderValue the value by which {@code order_by} placed the point, or null
 * @param fields the payload, or null if it has not been read
 */
record Hit(RowId id, float score, @Nullable Number orderValue, @Nullable Fields fields) {
    /** The score that Qdrant reports if a query has no scores. */
    static final float UNSCORED = 1;

    /** The approximate heap size of a hit with its id, without its payload. */
    static final long HEAP_BYTES = 128;

    static final Comparator<Hit> HIGHEST_FIRST =
            Comparator.comparingDouble(Hit::score).reversed().thenComparing(Hit::id, RowId.ORDER);

    static final Comparator<Hit> LOWEST_FIRST =
            Comparator.comparingDouble(Hit::score).thenComparing(Hit::id, RowId.ORDER);

    Hit(RowId id, float score) {
        this(id, score, null, null);
    }

    Hit withScore(float other) {
        return new Hit(id, other, orderValue, fields);
    }

    Hit withoutFields() {
        return new Hit(id, score, orderValue, null);
    }
}
