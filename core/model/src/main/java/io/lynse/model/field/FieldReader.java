package io.lynse.model.field;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads and validates LDBF1 objects. Each method advances the buffer past the bytes that it read.
 * Lengths are validated, except by {@link #pick}.
 */
final class FieldReader {

    private FieldReader() {}

    static Map<String, @Nullable Object> object(ByteBuffer in) {
        try {
            return object(in, 1);
        } catch (BufferUnderflowException shortPayload) {
            throw new FieldFormatException("the payload ends early");
        }
    }

    /** Skips an object and validates all its bytes. */
    static void skipObject(ByteBuffer in) {
        try {
            skipObject(in, 1);
        } catch (BufferUnderflowException shortPayload) {
            throw new FieldFormatException("the payload ends early");
        }
    }

    /**
     * Reads the named values from an object that was validated when it was written. If a name
     * occurs twice, the last value wins.
     *
     * @param into receives one value per name
     */
    static void pick(ByteBuffer in, byte[][] names, @Nullable Object[] into) {
        for (int left = in.getInt(); left > 0; left--) {
            int wanted = indexOf(in, names);
            if (wanted < 0) {
                skipValueUnchecked(in);
            } else {
                into[wanted] = value(in, 1);
            }
        }
    }

    /** Reads a name and returns its index in {@code names}, or -1 if it is not there. */
    private static int indexOf(ByteBuffer in, byte[][] names) {
        int length = in.getInt();
        int start = in.position();
        in.position(start + length);
        for (int i = 0; i < names.length; i++) {
            if (names[i].length == length
                    && Arrays.equals(names[i], 0, length, in.array(), start, start + length)) {
                return i;
            }
        }
        return -1;
    }

    /** Skips a value without validating it. */
    private static void skipValueUnchecked(ByteBuffer in) {
        switch (in.get()) {
            case Tag.NEGATIVE, Tag.NATURAL, Tag.DOUBLE -> in.position(in.position() + Long.BYTES);
            case Tag.STRING -> skipStringUnchecked(in);
            case Tag.ARRAY -> {
                for (int left = in.getInt(); left > 0; left--) skipValueUnchecked(in);
            }
            case Tag.OBJECT -> {
                for (int left = in.getInt(); left > 0; left--) {
                    skipStringUnchecked(in);
                    skipValueUnchecked(in);
                }
            }
            default -> {} // the value consists of its tag alone
        }
    }

    private static void skipStringUnchecked(ByteBuffer in) {
        int length = in.getInt();
        in.position(in.position() + length);
    }

    private static Map<String, @Nullable Object> object(ByteBuffer in, int depth) {
        checkDepth(depth);
        int pairs = count(in, 5);
        var values = new LinkedHashMap<String, @Nullable Object>();
        for (int i = 0; i < pairs; i++) values.put(string(in), value(in, depth));
        return values;
    }

    private static @Nullable Object value(ByteBuffer in, int depth) {
        byte tag = in.get();
        return switch (tag) {
            case Tag.NULL -> null;
            case Tag.FALSE -> false;
            case Tag.TRUE -> true;
            case Tag.NEGATIVE -> negative(in.getLong());
            case Tag.NATURAL -> natural(in.getLong());
            case Tag.DOUBLE -> finite(in.getDouble());
            case Tag.STRING -> string(in);
            case Tag.ARRAY -> array(in, depth + 1);
            case Tag.OBJECT -> object(in, depth + 1);
            default -> throw new FieldFormatException("unknown value tag " + tag);
        };
    }

    private static List<@Nullable Object> array(ByteBuffer in, int depth) {
        checkDepth(depth);
        int size = count(in, 1);
        var values = new ArrayList<@Nullable Object>();
        for (int i = 0; i < size; i++) values.add(value(in, depth));
        return values;
    }

    private static void skipObject(ByteBuffer in, int depth) {
        checkDepth(depth);
        for (int left = count(in, 5); left > 0; left--) {
            skipString(in);
            skipValue(in, depth);
        }
    }

    private static void skipValue(ByteBuffer in, int depth) {
        byte tag = in.get();
        switch (tag) {
            case Tag.NULL, Tag.FALSE, Tag.TRUE -> {}
            case Tag.NEGATIVE -> negative(in.getLong());
            case Tag.NATURAL -> in.getLong();
            case Tag.DOUBLE -> finite(in.getDouble());
            case Tag.STRING -> skipString(in);
            case Tag.ARRAY -> {
                checkDepth(depth + 1);
                for (int left = count(in, 1); left > 0; left--) skipValue(in, depth + 1);
            }
            case Tag.OBJECT -> skipObject(in, depth + 1);
            default -> throw new FieldFormatException("unknown value tag " + tag);
        }
    }

    /**
     * Reads a count of items of at least {@code bytesEach} bytes. An impossible count is rejected
     * before any allocation.
     */
    private static int count(ByteBuffer in, int bytesEach) {
        long count = Integer.toUnsignedLong(in.getInt());
        if (count * bytesEach > in.remaining()) {
            throw new FieldFormatException("the payload ends early");
        }
        return (int) count;
    }

    private static String string(ByteBuffer in) {
        ByteBuffer bytes = stringBytes(in);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException malformed) {
            throw new FieldFormatException("invalid UTF-8 in a string");
        }
    }

    private static void skipString(ByteBuffer in) {
        int start = in.position();
        int length = count(in, 1);
        int from = start + Integer.BYTES;
        if (isAscii(in, from, from + length)) {
            in.position(from + length);
        } else {
            string(in.position(start)); // only non-ASCII text needs the decoder
        }
    }

    private static boolean isAscii(ByteBuffer in, int from, int to) {
        long bits = 0;
        if (to - from < Long.BYTES) {
            for (int at = from; at < to; at++) bits |= in.get(at);
        } else {
            int last = to - Long.BYTES; // The last word may overlap the previous one.
            for (int at = from; at < last; at += Long.BYTES) bits |= in.getLong(at);
            bits |= in.getLong(last);
        }
        return (bits & 0x8080_8080_8080_8080L) == 0;
    }

    private static ByteBuffer stringBytes(ByteBuffer in) {
        int length = count(in, 1);
        ByteBuffer bytes = in.slice(in.position(), length);
        in.position(in.position() + length);
        return bytes;
    }

    private static Long negative(long value) {
        if (value >= 0) throw new FieldFormatException("expected a negative integer, got " + value);
        return value;
    }

    private static Object natural(long value) {
        return value >= 0 ? (Object) value : new BigInteger(Long.toUnsignedString(value));
    }

    private static Double finite(double value) {
        if (!Double.isFinite(value)) throw new FieldFormatException("a float must be finite");
        return value;
    }

    private static void checkDepth(int depth) {
        if (depth > Tag.DEPTH_MAX) {
            throw new FieldFormatException("nested deeper than " + Tag.DEPTH_MAX);
        }
    }
}
