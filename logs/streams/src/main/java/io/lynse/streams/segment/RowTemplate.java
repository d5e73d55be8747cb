package io.lynse.streams.segment;

import io.lynse.events.model.LogEvent;
import io.lynse.query.source.AsciiSearch;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.WordKeys;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The structure of an event: its fields in their order, and its raw line with a hole for each field
 * whose text is a slice of the line. Events from the same logging statement share a template.
 *
 * <pre>
 * template = fieldCount { column } holeCount { literal column } literal
 * literal  = length bytes
 * </pre>
 *
 * A {@code column} is an index into the fields of the {@link ChunkDirectory}. A hole is never
 * empty. Of overlapping slices, only the one that starts first becomes a hole.
 */
final class RowTemplate {
    private final byte[] bytes;
    private final int[] fieldColumns;
    private final int[] holeColumns;
    private final int[] literalStarts;
    private final int[] literalEnds;

    RowTemplate(byte[] bytes) {
        this(bytes, 0);
    }

    RowTemplate(byte[] bytes, int offset) {
        this.bytes = bytes;
        var in = new ByteCursor(bytes, offset);
        fieldColumns = new int[in.readVarint()];
        for (int i = 0; i < fieldColumns.length; i++) fieldColumns[i] = in.readVarint();
        holeColumns = new int[in.readVarint()];
        literalStarts = new int[holeColumns.length + 1];
        literalEnds = new int[holeColumns.length + 1];
        for (int i = 0; i <= holeColumns.length; i++) {
            literalStarts[i] = in.skip(in.readVarint());
            literalEnds[i] = in.position();
            if (i < holeColumns.length) holeColumns[i] = in.readVarint();
        }
    }

    /**
     * Appends the template of an event.
     *
     * @param columns the column of each field of the event
     * @param holes scratch space, with an element for each field
     */
    static void write(LogEvent event, ColumnEncoder[] columns, long[] holes, ByteSink out) {
        out.writeVarint(event.fieldCount());
        for (int i = 0; i < event.fieldCount(); i++) out.writeVarint(columns[i].index());
        int holeCount = selectHoles(event, holes);
        out.writeVarint(holeCount);
        int position = 0;
        for (int hole = 0; hole < holeCount; hole++) {
            int offset = (int) (holes[hole] >>> Integer.SIZE);
            int field = (int) holes[hole];
            writeLiteral(event, position, offset, out);
            out.writeVarint(columns[field].index());
            position = offset + event.field(field).length();
        }
        writeLiteral(event, position, event.rawLength(), out);
    }

    /**
     * Stores each hole as its offset (high half) and its field (low half), and returns the count.
     */
    private static int selectHoles(LogEvent event, long[] holes) {
        int slices = 0;
        for (int i = 0; i < event.fieldCount(); i++) {
            LogEvent.Field field = event.field(i);
            int offset = event.offsetInRaw(field);
            if (offset >= 0 && field.length() > 0)
                holes[slices++] = ((long) offset << Integer.SIZE) | i;
        }
        Arrays.sort(holes, 0, slices);
        int count = 0;
        int end = 0;
        for (int slice = 0; slice < slices; slice++) {
            int offset = (int) (holes[slice] >>> Integer.SIZE);
            if (offset < end) continue;
            end = offset + event.field((int) holes[slice]).length();
            holes[count++] = holes[slice];
        }
        return count;
    }

    private static void writeLiteral(LogEvent event, int from, int to, ByteSink out) {
        out.writeVarint(to - from);
        out.write(event.rawBytes(), event.rawOffset() + from, to - from);
    }

    int[] fieldColumns() {
        return fieldColumns;
    }

    /** Returns the column of each hole. Hole i lies between the literals i and i + 1. */
    int[] holeColumns() {
        return holeColumns;
    }

    byte[] bytes() {
        return bytes;
    }

    int literalStart(int literal) {
        return literalStarts[literal];
    }

    int literalEnd(int literal) {
        return literalEnds[literal];
    }

    /** Returns whether one of the literals contains the lower-case text, ignoring ASCII case. */
    boolean hasInLiteral(byte[] text) {
        for (int i = 0; i < literalStarts.length; i++) {
            if (AsciiSearch.indexOf(bytes, literalStarts[i], literalEnds[i], text) >= 0)
                return true;
        }
        return false;
    }

    /** Returns false only if no word of a line can cross the edge of a hole. */
    boolean maySplitWords() {
        return maySplit(character -> WordKeys.isInWord((byte) character));
    }

    /** Returns false only if no run of the given characters can cross the edge of a hole. */
    boolean maySplit(IntPredicate isInRun) {
        for (int i = 0; i <= holeColumns.length; i++) {
            boolean followsHole = i > 0;
            boolean precedesHole = i < holeColumns.length;
            if (literalStarts[i] == literalEnds[i]) {
                if (followsHole && precedesHole) return true;
            } else if ((followsHole && isInRun.test(bytes[literalStarts[i]]))
                    || (precedesHole && isInRun.test(bytes[literalEnds[i] - 1]))) {
                return true;
            }
        }
        return false;
    }

    void appendLiteral(int literal, ByteSink out) {
        out.write(bytes, literalStarts[literal], literalEnds[literal] - literalStarts[literal]);
    }
}
