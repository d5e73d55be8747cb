package io.lynse.events.model;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;

/**
 * The type of a stored field. Every value is stored as its type and its UTF-8 text, so that a value
 * can be a slice of the raw line. The codes are stored on disk, and must not change.
 */
public enum FieldType {
    STRING,
    /** The text is a 64-bit decimal integer without a plus sign or leading zeros. */
    LONG,
    /**
     * The text is a JSON number with a finite value. Release 0.2.0 also stored integers beyond 64
     * bits with this type. They are read as strings, so that they keep every digit.
     */
    DOUBLE,
    /** The text is {@code true} or {@code false}. */
    BOOLEAN;

    /** Every integer with fewer digits fits in 64 bits. */
    public static final int WIDE_INTEGER_DIGITS_MIN = 19;

    private static final FieldType[] ALL = values();

    /**
     * Returns the type with the given {@link #code}.
     *
     * @throws IllegalArgumentException if no type has this code
     */
    public static FieldType of(int code) {
        if (code < 0 || code >= ALL.length)
            throw new IllegalArgumentException("unknown field type " + code);
        return ALL[code];
    }

    /** Returns the number that stands for this type on disk, from 0 to 3. */
    @SuppressWarnings("EnumOrdinal")
    public int code() {
        return ordinal();
    }

    /** Returns the String, Long, Double or Boolean that the text stands for. */
    public Object decode(byte[] bytes, int offset, int length) {
        var text = new String(bytes, offset, length, StandardCharsets.UTF_8);
        return switch (this) {
            case STRING -> text;
            case LONG -> Long.valueOf(text);
            case DOUBLE -> isWideInteger(text) ? text : Double.valueOf(text);
            case BOOLEAN -> Boolean.valueOf(text);
        };
    }

    private static boolean isWideInteger(String number) {
        return number.length() >= WIDE_INTEGER_DIGITS_MIN
                && number.chars().skip(1).allMatch(Character::isDigit)
                && new BigInteger(number).bitLength() >= Long.SIZE;
    }
}
