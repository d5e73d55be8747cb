package io.lynse.streams.codec;

/**
 * Decimal integers of at most 18 digits, without a plus sign, leading zeros or {@code -0}: {@code
 * packed(numbers)}.
 */
public final class IntegerValues implements ValueList {
    static final int ENCODING = 1;
    private static final int DIGITS_MAX = 18;
    private static final long NOT_AN_INTEGER = Long.MIN_VALUE;

    private final long[] numbers;

    IntegerValues(ByteCursor in, int size) {
        numbers = PackedLongs.readLongs(in, size);
    }

    static boolean tryWrite(BytesDictionary values, int[] ids, ByteSink out) {
        var numbers = new long[ids.length];
        for (int i = 0; i < ids.length; i++) {
            numbers[i] = parse(values.array(), values.start(ids[i]), values.end(ids[i]));
            if (numbers[i] == NOT_AN_INTEGER) return false;
        }
        out.writeByte(ENCODING);
        PackedLongs.write(numbers, 0, numbers.length, out);
        return true;
    }

    private static long parse(byte[] bytes, int from, int to) {
        boolean negative = from < to && bytes[from] == '-';
        int first = negative ? from + 1 : from;
        if (first == to || to - first > DIGITS_MAX || (bytes[first] == '0' && to - from > 1))
            return NOT_AN_INTEGER;
        long number = 0;
        for (int i = first; i < to; i++) {
            if (bytes[i] < '0' || bytes[i] > '9') return NOT_AN_INTEGER;
            number = number * 10 + (bytes[i] - '0');
        }
        return negative ? -number : number;
    }

    /** Returns all numbers. The caller must not modify the array. */
    public long[] numbers() {
        return numbers;
    }

    public long get(int index) {
        return numbers[index];
    }

    @Override
    public int size() {
        return numbers.length;
    }

    @Override
    public void appendTo(int index, ByteSink out) {
        if (numbers[index] < 0) out.writeByte('-');
        long rest = Math.abs(numbers[index]);
        int digits = 1;
        for (long limit = 10; limit <= rest; limit *= 10) digits++;
        int start = out.extend(digits);
        byte[] bytes = out.array();
        for (int i = start + digits - 1; i >= start; i--, rest /= 10)
            bytes[i] = (byte) ('0' + rest % 10);
    }
}
