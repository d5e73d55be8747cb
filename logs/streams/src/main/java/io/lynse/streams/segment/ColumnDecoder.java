package io.lynse.streams.segment;

import io.lynse.events.model.FieldType;
import io.lynse.query.source.AsciiSearch;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ColumnNumbers;
import io.lynse.query.source.FieldColumn;
import io.lynse.query.source.FieldSummary;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.DecimalValues;
import io.lynse.streams.codec.IntegerValues;
import io.lynse.streams.codec.PackedLongs;
import io.lynse.streams.codec.ShortDecimals;
import io.lynse.streams.codec.ValueList;
import io.lynse.streams.codec.WordKeys;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;
import io.lynse.streams.segment.WordIndex.WordFilter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.function.ToIntFunction;

/**
 * Reads one column of a chunk. The values and the rows are each read on first use. The code of a
 * value is its index in the value list plus 1. Not thread-safe.
 */
final class ColumnDecoder implements FieldColumn {
    /** A column in fewer than one of this many rows is not expanded to a code per row. */
    private static final int SPARSE_RATIO = 16;

    /** Each search passes over all values, so for more texts it is cheaper to decode the values. */
    private static final int SEARCHED_TEXTS_MAX = 4;

    /** For more values, unpacking the codes is cheaper than searching them for each value. */
    private static final int PACKED_SEARCHES_MAX = 2;

    private static final int[] NONE = new int[0];

    private final FrameReader frames;
    private final ColumnInfo info;
    private final int chunkRows;
    private final @Nullable WordFilter words;

    /** Whether every row has the field. */
    private final boolean dense;

    private final ByteSink scratch = new ByteSink();
    private @Nullable ValueList values;
    private int[] types = NONE;

    /** The code of each row, or of each element of {@link #sparseRows} if there are any. */
    private int[] codes = NONE;

    private int[] sparseRows = NONE;
    private int lastPosition;
    private int firstRow = -1;
    private int firstCode;
    private @Nullable Object @Nullable [] decoded;
    private @Nullable ColumnNumbers numbers;
    private @Nullable ByteCursor rowsFrame;
    private byte[] searchedText = {};
    private @Nullable BitSet searchResult;

    ColumnDecoder(FrameReader frames, ColumnInfo info, int chunkRows, @Nullable WordFilter words) {
        this.words = words;
        this.frames = frames;
        this.info = info;
        this.chunkRows = chunkRows;
        dense = info.rowCount() == chunkRows;
    }

    /** Reads the whole column, so that the methods of {@link FieldColumn} cannot fail. */
    ColumnDecoder load() {
        if (values == null && rowsFrame == null && info.rowsBytes() > 0) {
            FrameReader.Pair both =
                    frames.readPair(info.offset(), info.valuesBytes(), info.rowsBytes());
            values = decodeValues(both.first());
            rowsFrame = both.second();
        }
        values();
        rowsFrame();
        return this;
    }

    private ValueList values() {
        if (values == null) values = decodeValues(frames.read(info.offset(), info.valuesBytes()));
        return values;
    }

    private ValueList decodeValues(ByteCursor in) {
        if (info.types().size() > 1) types = PackedLongs.readInts(in, info.valueCount());
        return ValueList.read(in, info.valueCount());
    }

    private ByteCursor rowsFrame() {
        if (info.rowsBytes() == 0) return new ByteCursor(new byte[0], 0);
        if (rowsFrame == null) rowsFrame = frames.read(info.rowsOffset(), info.rowsBytes());
        return new ByteCursor(rowsFrame.array(), rowsFrame.position());
    }

    private void readRows() {
        int count = info.rowCount();
        ByteCursor in = rowsFrame();
        int[] rows = count < chunkRows ? PackedLongs.readInts(in, count) : NONE;
        int[] present = readCodes(in, count);
        if (count == chunkRows || count < chunkRows / SPARSE_RATIO) {
            sparseRows = rows;
            codes = present;
        } else {
            codes = new int[chunkRows];
            for (int i = 0; i < count; i++) codes[rows[i]] = present[i];
        }
    }

    private int[] readCodes(ByteCursor in, int count) {
        boolean plain = info.valueCount() == count;
        if (!plain && info.valueCount() > 1) return PackedLongs.readInts(in, count, 1);
        var present = new int[count];
        if (plain) for (int i = 0; i < count; i++) present[i] = i + 1;
        else Arrays.fill(present, 1);
        return present;
    }

    ColumnInfo info() {
        return info;
    }

    @Override
    public int codeCount() {
        return info.valueCount() + 1;
    }

    @Override
    public int code(int row) {
        if (codes.length == 0) {
            if (dense && info.valueCount() == 1) return 1;
            if (dense && info.valueCount() == chunkRows) return row + 1;
            if (dense && (firstRow < 0 || firstRow == row)) return codeOfFirstRow(row);
            readRows();
        }
        if (sparseRows.length == 0) return codes[row];
        int position = sparsePosition(row);
        return position < sparseRows.length && sparseRows[position] == row
                ? codes[position]
                : ABSENT;
    }

    /** A lookup reads one row, so the codes are unpacked only for a second row. */
    private int codeOfFirstRow(int row) {
        if (firstRow < 0) firstCode = (int) PackedLongs.get(rowsFrame(), chunkRows, row) + 1;
        firstRow = row;
        return firstCode;
    }

    /** Returns the position of the first sparse row that is not before the given row. */
    private int sparsePosition(int row) {
        // Most callers ask for ascending rows, so the answer is the last one or its successor.
        if (lastPosition < sparseRows.length && sparseRows[lastPosition] < row) lastPosition++;
        if ((lastPosition < sparseRows.length && sparseRows[lastPosition] < row)
                || (lastPosition > 0 && sparseRows[lastPosition - 1] >= row)) {
            int found = Arrays.binarySearch(sparseRows, row);
            lastPosition = found < 0 ? -found - 1 : found;
        }
        return lastPosition;
    }

    @Override
    public int[] codes() {
        if (codes.length == 0) readRows();
        if (sparseRows.length == 0) return codes;
        var expanded = new int[chunkRows];
        for (int i = 0; i < sparseRows.length; i++) expanded[sparseRows[i]] = codes[i];
        return expanded;
    }

    @Override
    public int[] codes(int[] buffer) {
        if (codes.length > 0 || !dense || info.rowsBytes() == 0) return codes();
        PackedLongs.readInts(rowsFrame(), chunkRows, 1, buffer);
        return buffer;
    }

    @Override
    public void retain(BitSet rows, IntPredicate acceptsCode) {
        // Each value occurs in a row, so only a selection of all rows is certain to need each test.
        if (rows.nextClearBit(0) < chunkRows || (!dense && acceptsCode.test(ABSENT))) {
            FieldColumn.super.retain(rows, acceptsCode);
            return;
        }
        var accepted = new BitSet();
        for (int code = 1; code < codeCount(); code++)
            if (acceptsCode.test(code)) accepted.set(code - 1);
        if (!dense || accepted.cardinality() < info.valueCount()) rows.and(rowsWith(accepted));
    }

    /** Returns the rows that have one of the values, which are given by their indexes. */
    BitSet rowsWith(BitSet valueIndexes) {
        if (valueIndexes.isEmpty() || (dense && info.valueCount() == chunkRows))
            return (BitSet) valueIndexes.clone();
        if (info.rowCount() < chunkRows / SPARSE_RATIO) return sparseRowsWith(valueIndexes);
        if (dense && info.valueCount() > 1 && valueIndexes.cardinality() <= PACKED_SEARCHES_MAX) {
            var rows = new BitSet();
            for (int i = valueIndexes.nextSetBit(0); i >= 0; i = valueIndexes.nextSetBit(i + 1))
                rows.or(PackedLongs.find(rowsFrame(), chunkRows, i));
            return rows;
        }
        var selected = new byte[codeCount()];
        for (int i = valueIndexes.nextSetBit(0); i >= 0; i = valueIndexes.nextSetBit(i + 1))
            selected[i + 1] = 1;
        int[] all = codes();
        var words = new long[Math.ceilDiv(chunkRows, Long.SIZE)];
        for (int word = 0; word < words.length; word++)
            words[word] = selectedBits(all, word * Long.SIZE, selected);
        return BitSet.valueOf(words);
    }

    private BitSet sparseRowsWith(BitSet valueIndexes) {
        if (codes.length == 0) readRows();
        var rows = new BitSet();
        for (int i = 0; i < sparseRows.length; i++)
            if (valueIndexes.get(codes[i] - 1)) rows.set(sparseRows[i]);
        return rows;
    }

    private static long selectedBits(int[] codes, int from, byte[] selected) {
        long bits = 0;
        for (int row = Math.min(codes.length, from + Long.SIZE) - 1; row >= from; row--)
            bits = (bits << 1) | selected[codes[row]];
        return bits;
    }

    @Override
    public @Nullable Object value(int code) {
        if (code == ABSENT) return null;
        if (decoded == null) decoded = new Object[codeCount()];
        if (decoded[code] == null) decoded[code] = decode(code);
        return decoded[code];
    }

    Object decode(int code) {
        FieldType type = type(code);
        if (type == FieldType.LONG && values() instanceof IntegerValues integers)
            return integers.get(code - 1);
        scratch.truncate(0);
        appendText(code, scratch);
        if (type == FieldType.DOUBLE && scratch.size() < FieldType.WIDE_INTEGER_DIGITS_MIN)
            return ShortDecimals.parse(scratch.array(), scratch.size());
        return type.decode(scratch.array(), 0, scratch.size());
    }

    @Override
    public @Nullable ColumnNumbers numbers() {
        if (numbers == null) numbers = decodeNumbers();
        return numbers;
    }

    private @Nullable ColumnNumbers decodeNumbers() {
        boolean hasDoubles = false;
        for (FieldSummary each : info.types()) {
            if (each.type() == FieldType.DOUBLE) hasDoubles = true;
            else if (each.type() != FieldType.LONG) return null;
        }
        if (!hasDoubles && values() instanceof IntegerValues integers)
            return new ColumnNumbers(integers.numbers(), null);
        double[] known = values() instanceof DecimalValues decimals ? decimals.toDoubles() : null;
        var bits = new long[info.valueCount()];
        var doubles = new boolean[bits.length];
        for (int i = 0; i < bits.length; i++) {
            doubles[i] = type(i + 1) == FieldType.DOUBLE;
            if (known != null && !Double.isNaN(known[i])) {
                bits[i] = doubles[i] ? Double.doubleToRawLongBits(known[i]) : (long) known[i];
                continue;
            }
            // An integer beyond 64 bits is a string.
            if (!(decode(i + 1) instanceof Number number)) return null;
            bits[i] =
                    doubles[i]
                            ? Double.doubleToRawLongBits(number.doubleValue())
                            : number.longValue();
        }
        return new ColumnNumbers(bits, doubles);
    }

    /** An integer is its own id. It is below the ids of texts, whose shapes have numbers from 1. */
    @Override
    public IntToLongFunction valueIds(ToIntFunction<String> numberOfShape) {
        FieldType type = info.types().size() == 1 ? type(1) : null;
        if (type == FieldType.STRING && values() instanceof DecimalValues texts) {
            IntToLongFunction ids = texts.ids(numberOfShape);
            return code -> ids.applyAsLong(code - 1);
        }
        if (type == FieldType.LONG && values() instanceof IntegerValues integers) {
            return code -> {
                long number = integers.get(code - 1);
                return number >>> DecimalValues.ID_DIGIT_BITS == 0 ? number : NO_ID;
            };
        }
        return FieldColumn.super.valueIds(numberOfShape);
    }

    /** Returns {@link ChunkReader#isSearchable} for a value, mostly without decoding it. */
    boolean isSearchable(int code) {
        return type(code) != FieldType.DOUBLE || ChunkReader.isSearchable(decode(code));
    }

    FieldType type(int code) {
        if (info.types().size() == 1) return info.types().getFirst().type();
        values();
        return FieldType.of(types[code - 1]);
    }

    void appendText(int code, ByteSink out) {
        values().appendTo(code - 1, out);
    }

    /** Returns false only if no value equals the lower-case text, ignoring ASCII case. */
    boolean mayHaveValue(byte[] text) {
        if (text.length < info.bounds().lengthMin() || !info.bounds().mayContain(text))
            return false;
        if (info.bloomPages() > 0) {
            long hash = EventHash.ofText(text, 0, text.length);
            return frames.probeBloomFilter(info.bloomOffset(), info.bloomPages(), hash);
        }
        for (int code = 1; code < codeCount(); code++) {
            scratch.truncate(0);
            appendText(code, scratch);
            if (scratch.size() == text.length && AsciiSearch.matchesAt(scratch.array(), 0, text))
                return true;
        }
        return false;
    }

    /**
     * Returns the indexes (code - 1) of the values that contain the lower-case text. The caller
     * must not modify the text or the result.
     */
    BitSet search(byte[] text) {
        if (searchResult == null || !Arrays.equals(text, searchedText)) {
            searchResult = mayContain(text) ? values().search(text) : new BitSet();
            searchedText = text;
        }
        return searchResult;
    }

    private boolean mayContain(byte[] text) {
        if (text.length == info.bounds().lengthMax() && info.bloomPages() > 0)
            return mayHaveValue(text);
        if (!info.bounds().mayContain(text)) return false;
        for (int from = 0; words != null && from < text.length; ) {
            int to = WordKeys.wordEnd(text, from);
            if (!mayHaveWord(text, from, to)) return false;
            from = to + 1;
        }
        return true;
    }

    /** Returns false if the column's word filter rules out a word of the searched text. */
    boolean mayHaveWord(byte[] text, int from, int to) {
        return words == null || words.mayContain(text, from, to, frames);
    }

    /** Returns at least the rows whose value equals one of the lower-case texts. */
    BitSet rowsPossiblyEqual(List<byte[]> texts) {
        var rows = new BitSet();
        var present = new ArrayList<byte[]>();
        for (int i = 0; i < texts.size() && present.size() <= SEARCHED_TEXTS_MAX; i++)
            if (mayHaveValue(texts.get(i))) present.add(texts.get(i));
        if (present.isEmpty()) return rows;
        if (info.bloomPages() == 0
                || present.size() > SEARCHED_TEXTS_MAX
                || present.stream().anyMatch(text -> text.length == 0)) {
            rows.set(0, chunkRows);
            return rows;
        }
        var matches = new BitSet();
        for (byte[] text : present) matches.or(values().search(text));
        return rowsWith(matches);
    }
}
