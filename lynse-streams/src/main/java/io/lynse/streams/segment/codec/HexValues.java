package io.lynse.streams.segment.codec;

import io.lynse.query.source.AsciiSearch;

import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Values that differ mostly in their lower-case hexadecimal digits, such as trace ids and UUIDs.
 *
 * <p>The layout is the {@link ValueShapes}, and then the digits of each value at four bits each.
 * The first digit is in the low bits of a byte, and each value starts at a whole byte.
 */
final class HexValues implements ValueList {
    static final int ENCODING = 3;

    /** This many digits fill a whole byte at both alignments. */
    private static final int SEARCHED_DIGITS_MIN = 3;

    private final ValueShapes shapes;
    private final byte[] digits;
    private final int[] offsets;

    HexValues(ByteCursor in, int size) {
        shapes = new ValueShapes(in, size);
        digits = in.array();
        offsets = new int[size + 1];
        for (int i = 0; i < size; i++)
            offsets[i] = in.skip((shapes.digitPositions(shapes.shapeOf(i)).length + 1) / 2);
        offsets[size] = in.position();
    }

    static boolean tryWrite(BytesDictionary values, int[] ids, ByteSink out) {
        ValueShapes.Draft draft = ValueShapes.draft(values, ids, ValueShapes.HEX);
        if (draft == null) return false;
        out.writeByte(ENCODING);
        draft.writeTo(out);
        for (int i = 0; i < ids.length; i++)
            pack(
                    values.array(),
                    values.start(ids[i]),
                    draft.digitPositions()[draft.shapeOfValue()[i]],
                    out);
        return true;
    }

    private static void pack(byte[] text, int start, int[] positions, ByteSink out) {
        int at = out.extend((positions.length + 1) / 2);
        byte[] packed = out.array();
        for (int digit = 0; digit < positions.length; digit += 2) {
            int low = digitValue(text[start + positions[digit]]);
            int high =
                    digit + 1 < positions.length
                            ? digitValue(text[start + positions[digit + 1]])
                            : 0;
            packed[at++] = (byte) (low | (high << 4));
        }
    }

    /** Avoids a branch, which random digits would mispredict. Bit 6 is set only in letters. */
    private static int digitValue(byte character) {
        return (character & 0xF) + 9 * (character >> 6);
    }

    @Override
    public int size() {
        return offsets.length - 1;
    }

    @Override
    public void appendTo(int index, ByteSink out) {
        int shape = shapes.shapeOf(index);
        int start = out.size();
        shapes.appendShape(shape, out);
        byte[] bytes = out.array();
        int[] positions = shapes.digitPositions(shape);
        int offset = offsets[index];
        for (int digit = 0; digit < positions.length; digit++) {
            int value = (digits[offset + (digit >> 1)] >> ((digit & 1) << 2)) & 0xF;
            bytes[start + positions[digit]] = (byte) ValueShapes.DIGITS.charAt(value);
        }
    }

    /**
     * Searches the packed digits for the digits of the text, at both alignments, and restores only
     * the values that have them.
     */
    @Override
    public BitSet search(byte[] text) {
        int[] wanted =
                IntStream.range(0, text.length)
                        .map(i -> ValueShapes.DIGITS.indexOf(text[i]))
                        .filter(digit -> digit >= 0)
                        .toArray();
        if (wanted.length < SEARCHED_DIGITS_MIN || hasUpperCaseDigit())
            return ValueList.super.search(text);
        BitSet matches = TextValues.search(digits, offsets, wholeBytes(wanted, 0));
        matches.or(TextValues.search(digits, offsets, wholeBytes(wanted, 1)));
        var value = new ByteSink();
        for (int index = matches.nextSetBit(0); index >= 0; index = matches.nextSetBit(index + 1)) {
            value.truncate(0);
            appendTo(index, value);
            if (AsciiSearch.indexOf(value.array(), 0, value.size(), text) < 0) matches.clear(index);
        }
        return matches;
    }

    /** The letters A to F stay in the shape, but they match the digits a to f of a text. */
    private boolean hasUpperCaseDigit() {
        return IntStream.rangeClosed('a', 'f')
                .anyMatch(letter -> !shapes.searchShapes(new byte[] {(byte) letter}).isEmpty());
    }

    /** Packs the digits from {@code first}. The search ignores case, which only adds candidates. */
    private static byte[] wholeBytes(int[] wanted, int first) {
        var packed = new byte[(wanted.length - first) / 2];
        for (int i = 0; i < packed.length; i++)
            packed[i] = (byte) (wanted[first + 2 * i] | (wanted[first + 2 * i + 1] << 4));
        AsciiSearch.toLowerCase(packed);
        return packed;
    }
}
