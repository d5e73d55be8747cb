package io.lynse.streams.segment;

import io.lynse.query.source.AsciiSearch;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.ValueBounds;
import io.lynse.streams.codec.WordKeys;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Finds the rows of a chunk whose raw line or attribute contains a text, mostly without restoring
 * the lines.
 *
 * <p>A match lies inside a literal of the template, inside the value of a hole, or across the edge
 * of a hole. The first two cases take one search per distinct template and per distinct value. For
 * the third case, a Shift-And automaton (Baeza-Yates and Gonnet) runs over the template, and treats
 * each hole as any text within the {@link ValueBounds} of its column. Bit i of its state means that
 * the first i + 1 characters of the text may end at the current position. Only if the automaton
 * finds a possible match are the rows restored, and only the part that such a match can cover.
 *
 * <p>An attribute is a field of the template that is not a hole. It takes one search per distinct
 * value.
 */
final class RawLineSearch {
    private static final int[] NO_COLUMNS = new int[0];

    /** Up to this many templates, a pass over whole columns per template beats testing each row. */
    private static final int COLUMN_PASS_TEMPLATES_MAX = 4;

    /** From this many templates, a {@link WordSearch} costs less than planning each template. */
    private static final int NARROWED_TEMPLATES_MIN = 64;

    /**
     * How to test the rows of one template. Its pieces are numbered in order: literal i is piece
     * 2i, and hole i is piece 2i + 1.
     *
     * @param columns the holes' columns that have a matching value
     * @param attributes the attributes' columns that have a matching value
     * @param firstPiece the start of the pieces to restore, or -1 if no match can cross an edge
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record RowTest(
            boolean always, int[] columns, int[] attributes, int firstPiece, int lastPiece) {
        static final RowTest ALWAYS = new RowTest(true, NO_COLUMNS, NO_COLUMNS, -1, -1);

        boolean never() {
            return !always && columns.length == 0 && attributes.length == 0 && firstPiece < 0;
        }
    }

    private final ChunkDecoder chunk;
    private final byte[] text;
    private final long matchBit;
    private final boolean mayCrossEdges;

    /** For each byte, the positions of the text that it matches. */
    private final long[] positionsOfByte = new long[256];

    private final @Nullable BitSet[] matchingValues;
    private final @Nullable BitSet[] matchingAttributes;
    private final ByteSink line = new ByteSink();

    private RawLineSearch(ChunkDecoder chunk, byte[] text, boolean mayCrossEdges) {
        this.mayCrossEdges = mayCrossEdges;
        this.chunk = chunk;
        this.text = text;
        matchBit = 1L << (text.length - 1);
        for (int i = 0; i < text.length; i++) positionsOfByte[text[i] & 0xFF] |= 1L << i;
        for (int upper = 'A'; upper <= 'Z'; upper++)
            positionsOfByte[upper] = positionsOfByte[upper | 0x20];
        matchingValues = new BitSet[chunk.directory().fields().size()];
        matchingAttributes = new BitSet[matchingValues.length];
    }

    /** Returns the candidates that contain the text, which is in lower case and not empty. */
    static BitSet matchingRows(ChunkDecoder chunk, byte[] text, BitSet candidates) {
        if (text.length <= Long.SIZE) return matchShortText(chunk, text, candidates);
        // The automaton has 64 states, so a longer text is first narrowed down by its prefix.
        BitSet rows = matchingRows(chunk, Arrays.copyOf(text, Long.SIZE), candidates);
        var line = new ByteSink();
        for (int row = rows.nextSetBit(0); row >= 0; row = rows.nextSetBit(row + 1)) {
            line.truncate(0);
            chunk.appendRaw(row, line);
            if (AsciiSearch.indexOf(line.array(), 0, line.size(), text) < 0
                    && !attributeContains(chunk, row, text, line)) rows.clear(row);
        }
        return rows;
    }

    private static BitSet matchShortText(ChunkDecoder chunk, byte[] text, BitSet candidates) {
        if (chunk.directory().words().splitsWords())
            return new RawLineSearch(chunk, text, true).matchingRows(candidates);
        boolean isWord = WordKeys.wordEnd(text, 0) == text.length;
        if (isWord && !WordSearch.mayOccur(chunk, text)) return new BitSet();
        boolean narrows = chunk.directory().templates().valueCount() >= NARROWED_TEMPLATES_MIN;
        BitSet rows = narrows ? WordSearch.possibleRows(chunk, text, candidates) : candidates;
        return rows.isEmpty()
                ? new BitSet()
                : new RawLineSearch(chunk, text, !isWord).matchingRows(rows);
    }

    private static boolean attributeContains(
            ChunkDecoder chunk, int row, byte[] text, ByteSink value) {
        for (int index : chunk.attributeColumns(chunk.templateOfRow(row))) {
            ColumnDecoder column = chunk.column(index);
            value.truncate(0);
            column.appendText(column.code(row), value);
            if (AsciiSearch.indexOf(value.array(), 0, value.size(), text) >= 0
                    && column.isSearchable(column.code(row))) return true;
        }
        return false;
    }

    private BitSet matchingRows(BitSet candidates) {
        int templateCount = chunk.templateColumn().info().valueCount();
        if (templateCount > COLUMN_PASS_TEMPLATES_MAX) return testEachRow(candidates);
        var matches = new BitSet();
        for (int code = 1; code <= templateCount; code++) {
            RowTest test = plan(chunk.template(code));
            if (test.never()) continue;
            var rows = (BitSet) candidates.clone();
            if (templateCount > 1) {
                var template = new BitSet();
                template.set(code - 1);
                rows.and(chunk.templateColumn().rowsWith(template));
            }
            retainPassing(test, rows);
            matches.or(rows);
        }
        return matches;
    }

    /** Clears the rows that fail the test of their common template. */
    private void retainPassing(RowTest test, BitSet rows) {
        if (test.always) return;
        if (test.firstPiece >= 0) {
            for (int row = rows.nextSetBit(0); row >= 0; row = rows.nextSetBit(row + 1))
                if (!passes(test, row)) rows.clear(row);
            return;
        }
        var passing = new BitSet();
        for (int column : test.columns)
            passing.or(chunk.column(column).rowsWith(matchingValues(column)));
        for (int column : test.attributes)
            passing.or(chunk.column(column).rowsWith(matchingAttributes(column)));
        rows.and(passing);
    }

    private BitSet testEachRow(BitSet candidates) {
        ColumnDecoder templates = chunk.templateColumn();
        var matches = new BitSet();
        @Nullable RowTest[] tests = new RowTest[templates.codeCount()];
        int excludedTemplates = 0;
        for (int row = candidates.nextSetBit(0); row >= 0; row = candidates.nextSetBit(row + 1)) {
            int code = templates.code(row);
            RowTest test = tests[code];
            if (test == null) {
                test = plan(chunk.template(code));
                tests[code] = test;
                if (test.never() && ++excludedTemplates == templates.info().valueCount()) break;
            }
            if (passes(test, row)) matches.set(row);
        }
        return matches;
    }

    private boolean passes(RowTest test, int row) {
        if (test.always) return true;
        for (int column : test.columns)
            if (matchingValues(column).get(chunk.column(column).code(row) - 1)) return true;
        for (int column : test.attributes)
            if (matchingAttributes(column).get(chunk.column(column).code(row) - 1)) return true;
        if (test.firstPiece < 0) return false;
        RowTemplate template = chunk.templateOfRow(row);
        line.truncate(0);
        for (int piece = test.firstPiece; piece <= test.lastPiece; piece++) {
            if (piece % 2 == 0) template.appendLiteral(piece / 2, line);
            else chunk.appendValue(template.holeColumns()[piece / 2], row, line);
        }
        return AsciiSearch.indexOf(line.array(), 0, line.size(), text) >= 0;
    }

    private BitSet matchingValues(int column) {
        BitSet matches = matchingValues[column];
        if (matches == null) {
            matches = chunk.column(column).search(text);
            matchingValues[column] = matches;
        }
        return matches;
    }

    private BitSet matchingAttributes(int column) {
        BitSet matches = matchingAttributes[column];
        if (matches == null) {
            matches = (BitSet) matchingValues(column).clone();
            for (int i = matches.nextSetBit(0); i >= 0; i = matches.nextSetBit(i + 1))
                if (!chunk.column(column).isSearchable(i + 1)) matches.clear(i);
            matchingAttributes[column] = matches;
        }
        return matches;
    }

    private int[] attributesWithMatch(RowTemplate template) {
        int[] attributes = chunk.attributeColumns(template);
        if (attributes.length == 0) return NO_COLUMNS;
        return Arrays.stream(attributes)
                .filter(column -> !matchingAttributes(column).isEmpty())
                .toArray();
    }

    private RowTest plan(RowTemplate template) {
        if (template.hasInLiteral(text)) return RowTest.ALWAYS;
        int[] holes = template.holeColumns();
        var columns = new int[holes.length];
        int columnCount = 0;
        for (int column : holes)
            if (!matchingValues(column).isEmpty()) columns[columnCount++] = column;
        int firstPiece = -1;
        int lastPiece = -1;
        int oldestStart = 0;
        long state = 0;
        for (int piece = 0;
                mayCrossEdges && holes.length > 0 && piece <= 2 * holes.length;
                piece++) {
            int index = piece / 2;
            boolean literal = piece % 2 == 0;
            long continued =
                    literal
                            ? continueInLiteral(state, template, index)
                            : continueInHole(state, holes[index]);
            if ((continued & matchBit) != 0) {
                if (firstPiece < 0) firstPiece = oldestStart;
                lastPiece = piece;
            }
            continued &= ~matchBit;
            if (continued == 0) oldestStart = piece;
            state =
                    (continued
                                    | (literal
                                            ? startInLiteral(template, index)
                                            : startInHole(holes[index])))
                            & ~matchBit;
        }
        return new RowTest(
                false,
                Arrays.copyOf(columns, columnCount),
                attributesWithMatch(template),
                firstPiece,
                lastPiece);
    }

    /** Advances partial matches to the end of a literal. Sets the match bit if one completes. */
    private long continueInLiteral(long before, RowTemplate template, int literal) {
        long state = before;
        long completed = 0;
        for (int i = template.literalStart(literal);
                i < template.literalEnd(literal) && state != 0;
                i++) {
            state = (state << 1) & positionsOfByte[template.bytes()[i] & 0xFF];
            completed |= state & matchBit;
        }
        return state | completed;
    }

    /** Returns the partial matches that start in a literal and reach its end. */
    private long startInLiteral(RowTemplate template, int literal) {
        int end = template.literalEnd(literal);
        long state = 0;
        for (int i = Math.max(template.literalStart(literal), end - text.length); i < end; i++)
            state = ((state << 1) | 1) & positionsOfByte[template.bytes()[i] & 0xFF];
        return state;
    }

    private long continueInHole(long before, int column) {
        if (before == 0) return 0;
        ValueBounds bounds = chunk.column(column).info().bounds();
        long positions = 0;
        for (int i = 0; i < text.length; i++) if (bounds.mayHave(text[i])) positions |= 1L << i;
        long after = 0;
        long state = before;
        for (int length = 1; length <= bounds.lengthMax() && state != 0; length++) {
            state = (state << 1) & positions;
            after |= length >= bounds.lengthMin() ? state : state & matchBit;
        }
        return after;
    }

    private long startInHole(int column) {
        ValueBounds bounds = chunk.column(column).info().bounds();
        long state = 0;
        for (int i = 0;
                i < Math.min(text.length, bounds.lengthMax()) && bounds.mayHave(text[i]);
                i++) state |= 1L << i;
        return state;
    }
}
