package io.lynse.streams.segment;

import io.lynse.events.model.ByteLiteral;
import io.lynse.events.model.EventRun;
import io.lynse.events.model.LogEvent;

/** Tests whether events have one {@link RowTemplate}. That is cheaper than writing theirs. */
final class TemplateMatcher {
    private final int[] fieldColumns;
    private final int[] holeColumns;
    private final ByteLiteral[] literals;

    TemplateMatcher(RowTemplate template) {
        fieldColumns = template.fieldColumns();
        holeColumns = template.holeColumns();
        literals = new ByteLiteral[holeColumns.length + 1];
        for (int i = 0; i < literals.length; i++)
            literals[i] =
                    new ByteLiteral(
                            template.bytes(), template.literalStart(i), template.literalEnd(i));
    }

    /**
     * Returns true only if {@link RowTemplate#write} would give this template for the event. The
     * test fails unless the slices are in the order of the fields.
     *
     * @param columns the column of each field of the event
     */
    boolean matches(LogEvent event, ColumnEncoder[] columns) {
        if (event.fieldCount() != fieldColumns.length) return false;
        int hole = 0;
        int position = 0;
        for (int i = 0; i < fieldColumns.length; i++) {
            if (columns[i].index() != fieldColumns[i]) return false;
            LogEvent.Field field = event.field(i);
            int offset = event.offsetInRaw(field);
            if (offset < 0 || field.length() == 0) continue;
            if (hole == holeColumns.length
                    || holeColumns[hole] != fieldColumns[i]
                    || !isBetween(literals[hole++], event, position, offset)) return false;
            position = offset + field.length();
        }
        return hole == holeColumns.length
                && isBetween(literals[hole], event, position, event.rawLength());
    }

    /**
     * Is like {@link #matches(LogEvent, ColumnEncoder[])}, for the event that a run has read last.
     * The run must have the fields of the template.
     */
    boolean matches(EventRun run, int row) {
        byte[] bytes = run.bytes();
        int hole = 0;
        int position = run.rawOffset();
        for (int i = 0; i < fieldColumns.length; i++) {
            int length = run.isInRaw(i) ? run.length(row, i) : 0;
            if (length == 0) continue;
            int offset = run.offset(row, i);
            if (hole == holeColumns.length
                    || holeColumns[hole] != fieldColumns[i]
                    || !literals[hole++].isBetween(bytes, position, offset)) return false;
            position = offset + length;
        }
        return hole == holeColumns.length
                && literals[hole].isBetween(bytes, position, run.rawOffset() + run.rawLength());
    }

    private static boolean isBetween(ByteLiteral literal, LogEvent event, int from, int to) {
        return literal.isBetween(
                event.rawBytes(), event.rawOffset() + from, event.rawOffset() + to);
    }
}
