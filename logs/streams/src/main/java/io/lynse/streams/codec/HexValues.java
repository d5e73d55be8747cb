package io.lynse.streams.codec;

import io.lynse.events.model.ByteWords;
import io.lynse.query.source.AsciiSearch;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;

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
    private final int firstOffset;

    /** Ids mostly have one shape, and a lookup then needs no offsets. */
    private int @Nullable [] offsets;

    HexValues(ByteCursor in, int size) {
        shapes = new ValueShapes(in, size);
        digits = in.array();
        firstOffset = in.position();
    }

    private int packedBytes(int shape) {
        return (shapes.digitPositions(shape).length + 1) / 2;
    }

    /** Returns the start of each value, and the end of the last. */
    private int[] offsets() {
        if (offsets == null) {
            var all = new int[size() + 1];
            all[0] = firstOffset;
            for (int i = 0; i < all.length - 1; i++)
                all[i + 1] = all[i] + packedBytes(shapes.shapeOf(i));
            offsets = all;
        }
        return offsets;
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
        int digit = 0;
        while (digit < positions.length) {
            int last = digit + Long.BYTES - 1;
            if (last < positions.length && positions[last] - positions[digit] == Long.BYTES - 1) {
                ByteCursor.INTS.set(
                        packed, at, packWord(ByteWords.get(text, start + positions[digit])));
                at += Integer.BYTES;
                digit += Long.BYTES;
                continue;
            }
            int low = digitValue(text[start + positions[digit]]);
            int high =
                    digit + 1 < positions.length
                            ? digitValue(text[start + positions[digit + 1]])
                            : 0;
            packed[at++] = (byte) (low | (high << 4));
            digit += 2;
        }
    }

    /** Packs eight adjacent digits. The first step is {@link #digitValue} for each byte. */
    private static int packWord(long digits) {
        long values = (digits & 0x0F0F0F0F0F0F0F0FL) + 9 * ((digits >>> 6) & 0x0101010101010101L);
        long bytes = (values | (values >>> 4)) & 0x00FF00FF00FF00FFL;
        long pairs = (bytes | (bytes >>> 8)) & 0x0000FFFF0000FFFFL;
        return (int) (pairs | (pairs >>> 16));
    }

    /** Avoids a branch, which random digits would mispredict. Bit 6 is set only in letters. */
    private static int digitValue(byte character) {
        return (character & 0xF) + 9 * (character >> 6);
    }

    @Override
    public int size() {
        return shapes.valueCount();
    }

    @Override
    public void appendTo(int index, ByteSink out) {
        int shape = shapes.shapeOf(index);
        int start = out.size();
        shapes.appendShape(shape, out);
        byte[] bytes = out.array();
        int[] positions = shapes.digitPositions(shape);
        int offset =
                shapes.shapeCount() == 1 ? firstOffset + index * packedBytes(0) : offsets()[index];
        for (int digit = 0; digit < positions.length; digit++) {
            int value = (digits[offset + (digit >> 1)] >> ((digit & 1) << 2)) & 0xF;
            bytes[start + positions[digit]] = (byte) ValueShapes.DIGITS.charAt(value);
        }
    }

    /** Restores only the values that have the digits or the shape of the text. */
    @Override
    public BitSet search(byte[] text) {
        int[] wanted = digitsOf(text);
        BitSet matches =
                wanted.length < SEARCHED_DIGITS_MIN || hasUpperCaseDigit()
                        ? candidatesByShape(text)
                        : candidatesByDigits(wanted);
        var value = new ByteSink();
        for (int index = matches.nextSetBit(0); index >= 0; index = matches.nextSetBit(index + 1)) {
            value.truncate(0);
            appendTo(index, value);
            if (AsciiSearch.indexOf(value.array(), 0, value.size(), text) < 0) matches.clear(index);
        }
        return matches;
    }

    private static int[] digitsOf(byte[] text) {
        var values = new int[text.length];
        int count = 0;
        for (byte character : text)
            if (HexFormat.isHexDigit(character)) values[count++] = digitValue(character);
        return Arrays.copyOf(values, count);
    }

    /** Returns the values whose shape, in lower case, contains the shape of the text. */
    private BitSet candidatesByShape(byte[] text) {
        byte[] shapeOfText = text.clone();
        ValueShapes.replaceDigits(shapeOfText, text.length, ValueShapes.HEX);
        var possible = new boolean[shapes.shapeCount()];
        var shape = new ByteSink();
        for (int id = 0; id < possible.length; id++) {
            shape.truncate(0);
            shapes.appendShape(id, shape);
            byte[] folded = Arrays.copyOf(shape.array(), shape.size());
            AsciiSearch.toLowerCase(folded);
            ValueShapes.replaceDigits(folded, folded.length, ValueShapes.HEX);
            possible[id] = AsciiSearch.indexOf(folded, 0, folded.length, shapeOfText) >= 0;
        }
        var matches = new BitSet();
        for (int i = 0; i < size(); i++) if (possible[shapes.shapeOf(i)]) matches.set(i);
        return matches;
    }

    /** Searches the packed digits for the digits of the text, at both alignments. */
    private BitSet candidatesByDigits(int[] wanted) {
        for (int shape = 0; shape < shapes.shapeCount(); shape++) {
            if (shapes.digitPositions(shape).length <= wanted.length) continue;
            BitSet matches = TextValues.search(digits, offsets(), wholeBytes(wanted, 0));
            matches.or(TextValues.search(digits, offsets(), wholeBytes(wanted, 1)));
            return matches;
        }
        // No value has more digits than the text, so a match has each digit at the same offset.
        // Identifiers that count up or start with a time differ most in their last digits.
        int last = wanted.length / 2 - 1;
        byte first = (byte) (wanted[0] | (wanted[1] << 4));
        byte end = (byte) (wanted[2 * last] | (wanted[2 * last + 1] << 4));
        var matches = new BitSet();
        if (shapes.shapeCount() == 1) {
            int stride = packedBytes(0);
            int count = last < stride ? size() : 0;
            for (int i = 0, at = firstOffset; i < count; i++, at += stride)
                if (digits[at] == first && digits[at + last] == end) matches.set(i);
            return matches;
        }
        int[] starts = offsets();
        for (int i = 0; i < starts.length - 1; i++)
            if (digits[starts[i]] == first
                    && starts[i] + last < starts[i + 1]
                    && digits[starts[i] + last] == end) matches.set(i);
        return matches;
    }

    /** The letters A to F stay in the shape, but they match the digits a to f of a text. */
    private boolean hasUpperCaseDigit() {
        for (byte letter = 'a'; letter <= 'f'; letter++)
            if (!shapes.searchShapes(new byte[] {letter}).isEmpty()) return true;
        return false;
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
