package io.lynse.streams.codec;

import java.nio.charset.StandardCharsets;

/**
 * Parses doubles, with Clinger's fast path: a number of at most 15 digits and its power of ten are
 * both exact doubles, so their quotient is correctly rounded.
 */
public final class ShortDecimals {
    private static final int LENGTH_MAX = 15;

    private ShortDecimals() {}

    /** Returns the value of the JSON number in the first {@code length} bytes. */
    public static double parse(byte[] bytes, int length) {
        if (length > LENGTH_MAX) return parseAny(bytes, length);
        boolean negative = bytes[0] == '-';
        long digits = 0;
        long divisor = 1;
        boolean fraction = false;
        for (int i = negative ? 1 : 0; i < length; i++) {
            if (bytes[i] == '.') {
                fraction = true;
            } else if (bytes[i] >= '0' && bytes[i] <= '9') {
                digits = digits * 10 + (bytes[i] - '0');
                if (fraction) divisor *= 10;
            } else {
                return parseAny(bytes, length);
            }
        }
        double value = (double) digits / (double) divisor;
        return negative ? -value : value;
    }

    /**
     * Returns the signed power of ten by which the digits of a JSON number are divided. Returns NaN
     * if the number is too long for the fast path, or has an exponent.
     */
    static double divisor(byte[] bytes, int length) {
        if (length > LENGTH_MAX) return Double.NaN;
        boolean negative = bytes[0] == '-';
        double divisor = negative ? -1 : 1;
        boolean fraction = false;
        for (int i = negative ? 1 : 0; i < length; i++) {
            if (bytes[i] == '.') fraction = true;
            else if (bytes[i] < '0' || bytes[i] > '9') return Double.NaN;
            else if (fraction) divisor *= 10;
        }
        return divisor;
    }

    private static double parseAny(byte[] bytes, int length) {
        return Double.parseDouble(new String(bytes, 0, length, StandardCharsets.US_ASCII));
    }
}
