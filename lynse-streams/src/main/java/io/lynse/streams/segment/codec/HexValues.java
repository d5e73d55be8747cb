package io.lynse.streams.segment.codec;

/**
 * Values that differ mostly in their lower-case hexadecimal digits, such as trace ids and UUIDs.
 *
 * <p>The layout is the {@link ValueShapes}, and then the digits of each value at four bits each.
 * The first digit is in the low bits of a byte, and each value starts at a whole byte.
 */
final class HexValues implements ValueList {
    static final int ENCODING = 3;

    private final ValueShapes shapes;
    private final byte[] digits;
    private final int[] offsets;

    HexValues(ByteCursor in, int size) {
        shapes = new ValueShapes(in, size);
        digits = in.array();
        offsets = new int[size];
        for (int i = 0; i < size; i++)
            offsets[i] = in.skip((shapes.digitPositions(shapes.shapeOf(i)).length + 1) / 2);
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
        return offsets.length;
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
}
