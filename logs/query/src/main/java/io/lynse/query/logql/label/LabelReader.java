package io.lynse.query.logql.label;

import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.FieldColumn;

import org.jspecify.annotations.Nullable;

/** Reads a {@link LabelSource} in the rows of one chunk. Not thread-safe. */
final class LabelReader {
    private final LabelSource source;
    private final ChunkReader reader;
    private final @Nullable FieldColumn[] columns;
    private int openedColumns;
    private @Nullable LineLevels levels;

    LabelReader(LabelSource source, ChunkReader reader) {
        this.source = source;
        this.reader = reader;
        columns = new FieldColumn[source.inputs().size()];
    }

    LabelSource source() {
        return source;
    }

    /** Returns the label of one event, or null. */
    @Nullable String read(int row) {
        String value = readInputs(row);
        return value == null ? fallback(row) : value;
    }

    /** Returns the value of the first input that gives one, or null. */
    @Nullable String readInputs(int row) {
        for (int i = 0; i < columns.length; i++) {
            LabelSource.Input input = source.inputs().get(i);
            if (i == openedColumns) {
                columns[i] = reader.column(input.field());
                openedColumns++;
            }
            FieldColumn column = columns[i];
            String value =
                    column == null ? null : input.reading().apply(column.value(column.code(row)));
            if (value != null) return value;
        }
        return null;
    }

    /** Returns the label of an event for which no input gives a value. */
    @Nullable String fallback(int row) {
        if (!source.detectsLevel()) return source.constant();
        if (levels == null) levels = LineLevels.of(reader);
        return levels.level(reader, row);
    }
}
