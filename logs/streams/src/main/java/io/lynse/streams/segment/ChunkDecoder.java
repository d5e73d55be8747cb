package io.lynse.streams.segment;

import io.lynse.events.model.LogEvent;
import io.lynse.query.source.ChunkReader;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.PackedLongs;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * Reads the parts of one chunk on first use, and keeps them. The methods throw {@link
 * CorruptSegmentException} or UncheckedIOException. Not thread-safe.
 */
final class ChunkDecoder {
    private static final int[] NO_COLUMNS = new int[0];

    private final FrameReader frames;
    private final int size;
    private final ChunkDirectory directory;
    private final ColumnDecoder templateColumn;
    private final @Nullable ColumnDecoder[] columns;
    private final ByteSink scratch = new ByteSink();
    private @Nullable RowTemplate @Nullable [] templates;
    private boolean @Nullable [] builtIn;
    private long @Nullable [] times;
    private long @Nullable [] sequences;

    /** Reads the directory. */
    ChunkDecoder(SegmentChunk chunk) {
        frames = chunk.file().newFrameReader();
        size = chunk.size();
        directory = DirectoryCache.get(chunk, frames);
        templateColumn = newColumn(directory.templates(), WordIndex.LITERALS);
        columns = new ColumnDecoder[directory.fields().size()];
    }

    private ColumnDecoder newColumn(ColumnInfo info, int index) {
        return new ColumnDecoder(frames, info, size, directory.words().filters().get(index));
    }

    ChunkDirectory directory() {
        return directory;
    }

    long[] times() {
        if (times == null) {
            ByteCursor in = frames.read(directory.offset(), directory.timesBytes());
            long first = in.readLong();
            long scale = in.readVarlong();
            times = PackedLongs.readScaled(in, size, first, scale);
        }
        return times;
    }

    long[] sequences() {
        if (sequences == null) {
            ByteCursor in =
                    frames.read(
                            directory.offset() + directory.timesBytes(),
                            directory.sequencesBytes());
            var read = new long[size];
            int row = 0;
            int first = in.readVarint();
            boolean relative = first == 0;
            for (int runs = relative ? in.readVarint() : first; runs > 0; runs--) {
                long sequence = in.readVarlong() + (relative && row > 0 ? read[row - 1] : 0);
                for (int length = in.readVarint(); length > 0; length--) read[row++] = sequence++;
            }
            sequences = read;
        }
        return sequences;
    }

    @Nullable ColumnDecoder column(String name) {
        Integer index = directory.indexOfField().get(name);
        return index == null ? null : column(index);
    }

    ColumnDecoder column(int index) {
        ColumnDecoder column = columns[index];
        if (column == null) {
            column = newColumn(directory.fields().get(index), index);
            columns[index] = column;
        }
        return column;
    }

    ColumnDecoder templateColumn() {
        return templateColumn;
    }

    RowTemplate template(int code) {
        if (templates == null) templates = new RowTemplate[templateColumn.codeCount()];
        RowTemplate template = templates[code];
        if (template == null) {
            scratch.truncate(0);
            templateColumn.appendText(code, scratch);
            template = new RowTemplate(Arrays.copyOf(scratch.array(), scratch.size()));
            templates[code] = template;
        }
        return template;
    }

    RowTemplate templateOfRow(int row) {
        return template(templateColumn.code(row));
    }

    /** Returns the columns of a template that {@link ChunkReader#attributes} describes. */
    int[] attributeColumns(RowTemplate template) {
        int[] fields = template.fieldColumns();
        int[] holes = template.holeColumns();
        if (countNotBuiltIn(fields) == countNotBuiltIn(holes)) return NO_COLUMNS;
        int[] sortedHoles = holes.clone();
        Arrays.sort(sortedHoles);
        var attributes = new int[fields.length];
        int count = 0;
        for (int column : fields) {
            if (!builtIn()[column] && Arrays.binarySearch(sortedHoles, column) < 0)
                attributes[count++] = column;
        }
        return Arrays.copyOf(attributes, count);
    }

    private int countNotBuiltIn(int[] indexes) {
        boolean[] excluded = builtIn();
        int count = 0;
        for (int column : indexes) if (!excluded[column]) count++;
        return count;
    }

    private boolean[] builtIn() {
        if (builtIn == null) {
            builtIn = new boolean[columns.length];
            for (int i = 0; i < columns.length; i++)
                builtIn[i] = ChunkReader.isBuiltIn(directory.fields().get(i).name());
        }
        return builtIn;
    }

    /**
     * Returns false only if no line and no value has the character, which is not a letter. The
     * lengths and indexes in a template can equal any character, so each literal is checked.
     */
    boolean mayHaveCharacter(byte character) {
        for (ColumnInfo field : directory.fields())
            if (field.bounds().mayHave(character)) return true;
        byte[] text = {character};
        if (!directory.words().literals().mayHave(character)) return false;
        return templateColumn.search(text).stream()
                .anyMatch(index -> template(index + 1).hasInLiteral(text));
    }

    void appendValue(int column, int row, ByteSink out) {
        ColumnDecoder values = column(column);
        values.appendText(values.code(row), out);
    }

    void appendRaw(int row, ByteSink out) {
        RowTemplate template = templateOfRow(row);
        int[] holes = template.holeColumns();
        for (int hole = 0; hole < holes.length; hole++) {
            template.appendLiteral(hole, out);
            appendValue(holes[hole], row, out);
        }
        template.appendLiteral(holes.length, out);
    }

    /** Receives an event that is valid only during the call. */
    interface EventConsumer<E extends Exception> {
        void accept(long sequence, LogEvent event) throws E;
    }

    /** Restores all events. Each hole becomes a slice of the raw line again. */
    <E extends Exception> void forEachEvent(EventConsumer<E> consumer) throws E {
        var event = new LogEvent();
        var text = new ByteSink();
        var starts = new int[columns.length];
        var ends = new int[columns.length];
        for (int row = 0; row < size; row++) {
            RowTemplate template = templateOfRow(row);
            int[] holes = template.holeColumns();
            text.truncate(0);
            for (int column : template.fieldColumns()) starts[column] = -1;
            for (int hole = 0; hole < holes.length; hole++) {
                template.appendLiteral(hole, text);
                starts[holes[hole]] = text.size();
                appendValue(holes[hole], row, text);
                ends[holes[hole]] = text.size();
            }
            template.appendLiteral(holes.length, text);
            int rawLength = text.size();
            for (int column : template.fieldColumns()) {
                if (starts[column] >= 0) continue;
                starts[column] = text.size();
                appendValue(column, row, text);
                ends[column] = text.size();
            }
            event.reset(text.array(), 0, rawLength).setTime(times()[row]);
            for (int index : template.fieldColumns()) {
                ColumnDecoder column = column(index);
                event.set(
                        column.info().name(),
                        column.type(column.code(row)),
                        text.array(),
                        starts[index],
                        ends[index] - starts[index]);
            }
            consumer.accept(sequences()[row], event);
        }
    }
}
