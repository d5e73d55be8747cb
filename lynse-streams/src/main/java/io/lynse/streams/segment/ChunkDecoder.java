package io.lynse.streams.segment;

import io.lynse.query.event.LogEvent;
import io.lynse.streams.segment.codec.ByteCursor;
import io.lynse.streams.segment.codec.ByteSink;
import io.lynse.streams.segment.codec.PackedLongs;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * Reads the parts of one chunk on first use, and keeps them. The methods throw {@link
 * CorruptSegmentException} or UncheckedIOException. Not thread-safe.
 */
final class ChunkDecoder {
    private final FrameReader frames;
    private final int size;
    private final ChunkDirectory directory;
    private final ColumnDecoder templateColumn;
    private final @Nullable ColumnDecoder[] columns;
    private final ByteSink scratch = new ByteSink();
    private @Nullable RowTemplate @Nullable [] templates;
    private long @Nullable [] times;
    private long @Nullable [] sequences;

    /** Reads the directory. */
    ChunkDecoder(SegmentChunk chunk) {
        frames = chunk.file().newFrameReader();
        size = chunk.size();
        directory = DirectoryCache.get(chunk, frames);
        templateColumn = new ColumnDecoder(frames, directory.templates(), size);
        columns = new ColumnDecoder[directory.fields().size()];
    }

    ChunkDirectory directory() {
        return directory;
    }

    long[] times() {
        if (times == null) {
            ByteCursor in = frames.read(directory.offset(), directory.timesBytes());
            long first = in.readLong();
            long scale = in.readVarlong();
            long[] read = PackedLongs.readLongs(in, size);
            for (int row = 0; row < size; row++) read[row] = first + scale * read[row];
            times = read;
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
            for (int runs = in.readVarint(); runs > 0; runs--) {
                long sequence = in.readVarlong();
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
            column = new ColumnDecoder(frames, directory.fields().get(index), size);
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
