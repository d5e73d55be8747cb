package io.lynse.query.logql.label;

import io.lynse.events.model.PushedLabels;
import io.lynse.query.source.ChunkCache;
import io.lynse.query.source.ChunkKey;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.FieldColumn;

import org.jspecify.annotations.Nullable;

/** A cursor over one of the two fields of {@link PushedLabels} in a chunk. Not thread-safe. */
final class NameLists {
    private record Key(ChunkKey chunk, String field) {}

    private final ValueRuns runs;

    /** Is read only if the field has too many runs. */
    private final @Nullable FieldColumn column;

    private int start;
    private int end;
    private String list = "";

    NameLists(ChunkReader reader, String field) {
        runs =
                ChunkCache.get(
                        ValueRuns.class, new Key(reader.key(), field), () -> encode(reader, field));
        column = runs.isComplete() ? null : reader.column(field);
    }

    private static ValueRuns encode(ChunkReader reader, String field) {
        FieldColumn column = reader.fieldNames().contains(field) ? reader.column(field) : null;
        if (column == null) return ValueRuns.ofConstant("", reader.key().size());
        return ValueRuns.of(column.codes(), column.codeCount(), code -> text(column, code));
    }

    private static String text(FieldColumn column, int code) {
        return column.value(code) instanceof String list ? list : "";
    }

    /** Moves to a row, and returns its list. An absent list is empty. */
    String moveTo(int row) {
        if (row >= start && row < end) return list;
        if (column != null) {
            start = row;
            end = row + 1;
            list = text(column, column.code(row));
        } else {
            int run = runs.runOf(row);
            start = runs.start(run);
            end = runs.end(run);
            list = runs.value(run);
        }
        return list;
    }

    /** Returns the next row that may have another list than the current row. */
    int end() {
        return end;
    }
}
