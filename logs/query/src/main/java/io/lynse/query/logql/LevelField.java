package io.lynse.query.logql;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.FieldLookup;
import io.lynse.query.logql.label.DetectedLevel;
import io.lynse.query.logql.label.LabelScan;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkRow;
import io.lynse.query.source.FieldColumn;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.function.Predicate;

/**
 * The field {@code detected_level} of native queries. It is the stored field of that name, or else
 * the LogQL label. Until an upgrade from release 0.7.0 is finalized, it is only the stored field.
 */
public final class LevelField {
    public static final String NAME = DetectedLevel.LABEL;

    private static final LabelScan LABEL = new LabelScan(NAME, false);

    private LevelField() {}

    /** Returns the level of a stored event. */
    public static @Nullable Object valueOf(ChunkRow row) {
        FieldColumn stored = row.reader().column(NAME);
        Object value = stored == null ? null : stored.value(stored.code(row.position()));
        return value != null || !isDerived() ? value : emptyToNull(LABEL.valueOf(row));
    }

    /**
     * Clears the rows whose level fails a test, in a chunk that does not store the field.
     *
     * @param test reads no other field
     */
    public static void retain(
            String stream, ChunkReader reader, BitSet rows, Predicate<FieldLookup> test) {
        if (isDerived())
            LABEL.retain(stream, reader, rows, null, level -> test.test(_ -> emptyToNull(level)));
        else if (!test.test(_ -> null)) rows.clear();
    }

    /**
     * Sets a code for each of the given rows. Rows with the same code have the same level, unless
     * they store different values of the field.
     *
     * @param codes filled with 0
     * @return the number of codes, which start at 0
     */
    public static int encode(String stream, ChunkReader reader, BitSet rows, int[] codes) {
        return isDerived() ? LABEL.encode(stream, reader, rows, codes) : 1;
    }

    private static boolean isDerived() {
        QueryBudget query = QueryWork.currentBudget();
        return query == null || query.derivesLevel();
    }

    private static @Nullable String emptyToNull(String level) {
        return level.isEmpty() ? null : level;
    }
}
