package io.lynse.streams.codec;

import io.lynse.query.source.AsciiSearch;
import io.lynse.query.source.FieldColumn;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntToLongFunction;
import java.util.function.ToIntFunction;

/**
 * Values that differ mostly in their decimal digits, such as timestamps or {@code /orders/1234}.
 *
 * <p>The digits of a value, taken from its end in runs of 18, form numbers. The layout is the
 * {@link ValueShapes}, and then for each shape and each of its runs, {@code packed(the number of
 * each value with this shape)}. Numbers of one list are similar, so ascending timestamps take a few
 * bits each.
 */
public final class DecimalValues implements ValueList {
    /** The low bits of an id hold the digits of a value, and the high bits identify its shape. */
    public static final int ID_DIGIT_BITS = 50;

    private static final int ID_DIGITS_MAX = 15;

    static final int ENCODING = 2;
    private static final int RUN_DIGITS = 18;

    private final ValueShapes shapes;

    /** The position of each value among the values with its shape. Empty if there is one shape. */
    private final int[] ranks;

    /** Indexed by shape, run and rank. */
    private final long[][][] numbers;

    DecimalValues(ByteCursor in, int size) {
        shapes = new ValueShapes(in, size);
        ranks = new int[shapes.shapeCount() == 1 ? 0 : size];
        var counts = new int[shapes.shapeCount()];
        if (ranks.length == 0) counts[0] = size;
        for (int i = 0; i < ranks.length; i++) ranks[i] = counts[shapes.shapeOf(i)]++;
        numbers = new long[counts.length][][];
        for (int shape = 0; shape < counts.length; shape++) {
            numbers[shape] = new long[runCount(shapes.digitPositions(shape))][];
            for (int run = 0; run < numbers[shape].length; run++)
                numbers[shape][run] = PackedLongs.readLongs(in, counts[shape]);
        }
    }

    private static int runCount(int[] digitPositions) {
        return Math.ceilDiv(digitPositions.length, RUN_DIGITS);
    }

    static boolean tryWrite(BytesDictionary values, int[] ids, ByteSink out) {
        ValueShapes.Draft draft = ValueShapes.draft(values, ids, ValueShapes.DECIMAL);
        if (draft == null) return false;
        var counts = new int[draft.shapes().size()];
        var ranks = new int[ids.length];
        for (int i = 0; i < ids.length; i++) ranks[i] = counts[draft.shapeOfValue()[i]]++;
        var numbers = new long[counts.length][][];
        Arrays.setAll(
                numbers, shape -> new long[runCount(draft.digitPositions()[shape])][counts[shape]]);
        for (int i = 0; i < ids.length; i++) {
            int shape = draft.shapeOfValue()[i];
            for (int run = 0; run < numbers[shape].length; run++)
                numbers[shape][run][ranks[i]] =
                        parseRun(
                                values.array(),
                                values.start(ids[i]),
                                draft.digitPositions()[shape],
                                run);
        }
        out.writeByte(ENCODING);
        draft.writeTo(out);
        for (long[][] runs : numbers)
            for (long[] run : runs) PackedLongs.write(run, 0, run.length, out);
        return true;
    }

    private static long parseRun(byte[] bytes, int start, int[] positions, int run) {
        int end = positions.length - run * RUN_DIGITS;
        long number = 0;
        for (int digit = Math.max(0, end - RUN_DIGITS); digit < end; digit++)
            number = number * 10 + (bytes[start + positions[digit]] - '0');
        return number;
    }

    @Override
    public int size() {
        return shapes.valueCount();
    }

    @Override
    public void appendTo(int index, ByteSink out) {
        int shape = shapes.shapeOf(index);
        int rank = ranks.length == 0 ? index : ranks[index];
        int start = out.size();
        shapes.appendShape(shape, out);
        byte[] bytes = out.array();
        int[] positions = shapes.digitPositions(shape);
        for (int run = 0; run < numbers[shape].length; run++) {
            int digit = positions.length - run * RUN_DIGITS;
            // The shape already has the leading zeros.
            for (long rest = numbers[shape][run][rank]; rest != 0; rest /= 10)
                bytes[start + positions[--digit]] = (byte) ('0' + rest % 10);
        }
    }

    /**
     * Returns the number that each value spells, without restoring its text. The result is NaN for
     * a value that {@link ShortDecimals#divisor} does not accept.
     */
    public double[] toDoubles() {
        var divisors = new double[numbers.length];
        var text = new ByteSink();
        for (int shape = 0; shape < divisors.length; shape++) {
            text.truncate(0);
            shapes.appendShape(shape, text);
            divisors[shape] = ShortDecimals.divisor(text.array(), text.size());
        }
        var doubles = new double[size()];
        for (int index = 0; index < doubles.length; index++) {
            int shape = shapes.shapeOf(index);
            int rank = ranks.length == 0 ? index : ranks[index];
            double divisor = divisors[shape];
            doubles[index] = Double.isNaN(divisor) ? divisor : numbers[shape][0][rank] / divisor;
        }
        return doubles;
    }

    /** Returns the {@linkplain FieldColumn#valueIds id} of each index. */
    public IntToLongFunction ids(ToIntFunction<String> numberOfShape) {
        var prefixes = new long[numbers.length];
        return index -> {
            int shape = shapes.shapeOf(index);
            if (prefixes[shape] == 0) prefixes[shape] = idPrefix(shape, numberOfShape);
            if (prefixes[shape] == FieldColumn.NO_ID || numbers[shape].length == 0)
                return prefixes[shape];
            return prefixes[shape] | numbers[shape][0][ranks.length == 0 ? index : ranks[index]];
        };
    }

    private long idPrefix(int shape, ToIntFunction<String> numberOfShape) {
        if (shapes.digitPositions(shape).length > ID_DIGITS_MAX) return FieldColumn.NO_ID;
        var text = new ByteSink();
        shapes.appendShape(shape, text);
        long number =
                numberOfShape.applyAsInt(
                        new String(text.array(), 0, text.size(), StandardCharsets.ISO_8859_1));
        return number == 0 ? FieldColumn.NO_ID : number << ID_DIGIT_BITS;
    }

    /** Restores only the values whose shape contains the shape of the text. */
    @Override
    public BitSet search(byte[] text) {
        byte[] shapeOfText = text.clone();
        ValueShapes.replaceDigits(shapeOfText, text.length, ValueShapes.DECIMAL);
        int digits = 0;
        long number = 0;
        for (int at = 0; at < text.length; at++) {
            if (shapeOfText[at] == '0' && ++digits <= RUN_DIGITS)
                number = 10 * number + text[at] - '0';
        }
        BitSet candidates = shapes.searchShapes(shapeOfText);
        var matches = new BitSet();
        if (candidates.isEmpty()) return matches;
        var value = new ByteSink();
        for (int index = 0; index < size(); index++) {
            int shape = shapes.shapeOf(index);
            if (!candidates.get(shape)) continue;
            if (digits > 0) {
                // A match would include every digit of such a value.
                if (digits <= RUN_DIGITS
                        && shapes.digitPositions(shape).length == digits
                        && numbers[shape][0][ranks.length == 0 ? index : ranks[index]] != number)
                    continue;
                value.truncate(0);
                appendTo(index, value);
                if (AsciiSearch.indexOf(value.array(), 0, value.size(), text) < 0) continue;
            }
            matches.set(index);
        }
        return matches;
    }
}
