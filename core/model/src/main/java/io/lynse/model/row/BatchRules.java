package io.lynse.model.row;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionSpec;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashSet;

/**
 * Validates a batch on its own, before it is checked against the stored rows. The checks are pure,
 * so every member gets the same result. A caller that splits a batch must validate it first.
 * Otherwise one group could reject its part while the others write theirs.
 */
public final class BatchRules {

    /** Values of this magnitude or more round to infinity in float16. */
    private static final float FLOAT16_OVERFLOW = 65_520f;

    private BatchRules() {}

    /**
     * Validates a batch.
     *
     * @param stored the collection's element type
     * @throws LynseException InvalidArgument for the first violation
     */
    public static void check(RowBatch batch, ElementType stored) {
        check(batch.ids(), batch.vectors(), stored);
    }

    /** Validates the ids, if any, and the vectors of a batch. */
    public static void check(@Nullable Ids ids, Vectors vectors, ElementType stored) {
        int dimension = vectors.dimension();
        if (dimension < 1 || dimension > CollectionSpec.DIMENSION_MAX) {
            throw invalid(
                    "vectors",
                    "vector dimension must be between 1 and "
                            + CollectionSpec.DIMENSION_MAX
                            + ", got "
                            + dimension);
        }
        if (ids != null) checkIds(ids);
        if (stored == ElementType.FLOAT16 && vectors.encoding() == ElementType.FLOAT32) {
            checkFloat16Range(vectors);
        }
    }

    /** Validates that the ids are distinct and short enough to store. */
    public static void checkIds(Ids ids) {
        checkLength(ids);
        checkDistinct(ids);
    }

    /** Validates ids that may repeat. */
    public static void checkLength(Ids ids) {
        if (!(ids instanceof Ids.Mixed)) return;
        for (int row = 0; row < ids.size(); row++) {
            if (!ids.get(row).isStorable()) {
                throw invalid("ids", "string IDs cannot exceed " + RowId.TEXT_BYTES_MAX + " bytes");
            }
        }
    }

    private static void checkDistinct(Ids ids) {
        if (ids instanceof Ids.Range) return;
        if (ids instanceof Ids.Ints(long[] values) && distinct(values)) return;
        var seen = new HashSet<RowId>(2 * ids.size());
        for (int row = 0; row < ids.size(); row++) {
            if (!seen.add(ids.get(row))) {
                throw invalid(
                        "ids",
                        "duplicate external id " + ids.get(row) + " within the same insert batch");
            }
        }
    }

    private static boolean distinct(long[] values) {
        int ascending = 1;
        while (ascending < values.length && values[ascending - 1] < values[ascending]) ascending++;
        if (ascending >= values.length) return true;
        long[] sorted = values.clone();
        Arrays.sort(sorted);
        for (int i = 1; i < sorted.length; i++) {
            if (sorted[i - 1] == sorted[i]) return false;
        }
        return true;
    }

    private static void checkFloat16Range(Vectors vectors) {
        int elements = vectors.count() * vectors.dimension();
        for (int i = 0; i < elements; i++) {
            float value = vectors.data().getFloat(i * Float.BYTES);
            if (Math.abs(value) >= FLOAT16_OVERFLOW) {
                throw invalid(
                        "vectors",
                        "the value "
                                + value
                                + " of row "
                                + i / vectors.dimension()
                                + " is out of range for float16");
            }
        }
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(new LynseError.InvalidArgument(field, reason));
    }
}
