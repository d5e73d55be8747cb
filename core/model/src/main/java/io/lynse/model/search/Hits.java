package io.lynse.model.search;

import io.lynse.model.field.FieldBlock;
import io.lynse.model.index.Metric;
import io.lynse.model.row.Ids;

/**
 * The results of one query, best first, with ties ordered by {@code RowId.ORDER}.
 *
 * @param ids one id per hit
 * @param scores one score per hit, as defined by the {@link Metric}
 * @param fields one record per hit if fields were requested, otherwise {@link FieldBlock#NONE}
 */
public record Hits(Ids ids, float[] scores, FieldBlock fields) {

    public static final Hits NONE = new Hits(Ids.NONE, new float[0], FieldBlock.NONE);

    public Hits {
        if (ids.size() != scores.length) {
            throw new IllegalArgumentException(ids.size() + " ids, " + scores.length + " scores");
        }
    }

    public int size() {
        return scores.length;
    }
}
