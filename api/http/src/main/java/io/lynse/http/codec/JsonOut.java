package io.lynse.http.codec;

import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;

import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * Writes JSON. A float is printed with the fewest digits that parse back to the same float32, and a
 * non-finite number as null. Object keys keep their iteration order.
 */
public final class JsonOut extends ResponseBuffer {

    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    /** A value that writes itself, so that it need not be materialized first. */
    public interface Part {
        void writeTo(JsonOut out);
    }

    /**
     * Creates a writer that keeps all bytes.
     *
     * @param expected the estimated size in bytes
     */
    public JsonOut(int expected) {
        super(expected, null);
    }

    /**
     * Creates a streaming writer.
     *
     * @param out the stream to which a large response is flushed while it is written
     */
    public JsonOut(int expected, OutputStream out) {
        super(expected, out);
    }

    /** Returns the JSON text of one value. */
    public static byte[] encode(Object value) {
        return new JsonOut(256).value(value).toBytes();
    }

    /** Appends ASCII text that is already valid JSON. */
    public JsonOut raw(String json) {
        int length = json.length();
        ensureCapacity(length);
        for (int i = 0; i < length; i++) bytes[size + i] = (byte) json.charAt(i);
        size += length;
        return this;
    }

    public JsonOut number(long value) {
        return raw(Long.toString(value));
    }

    public JsonOut number(float value) {
        return raw(Float.isFinite(value) ? Float.toString(value) : "null");
    }

    public JsonOut number(double value) {
        return raw(Double.isFinite(value) ? Double.toString(value) : "null");
    }

    public JsonOut string(String text) {
        ensureCapacity(text.length() + 2);
        put('"');
        for (int i = copyPlain(text, 0); i < text.length(); i = copyPlain(text, i + 1))
            i += writeSpecialChar(text, i, text.charAt(i));
        ensureCapacity(1);
        put('"');
        return this;
    }

    /**
     * Copies the characters that need no escape and no encoding, and returns the index after them.
     */
    private int copyPlain(String text, int from) {
        ensureCapacity(text.length() - from);
        byte[] target = bytes;
        int shift = size - from;
        int at = from;
        for (; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c < 0x20 || c >= 0x7F || c == '"' || c == '\\') break;
            target[shift + at] = (byte) c;
        }
        size = shift + at;
        return at;
    }

    /**
     * Writes a character that needs escaping or UTF-8 encoding, and returns the number of
     * additional chars consumed.
     */
    private int writeSpecialChar(String text, int at, char c) {
        ensureCapacity(6);
        if (c < 0x80) {
            put('\\');
            switch (c) {
                case '"', '\\' -> put(c);
                case '\n' -> put('n');
                case '\r' -> put('r');
                case '\t' -> put('t');
                default -> {
                    put('u');
                    put('0');
                    put('0');
                    put(HEX[c >> 4]);
                    put(HEX[c & 15]);
                }
            }
            return 0;
        }
        int point = text.codePointAt(at);
        if (point < 0x800) {
            put(0xC0 | point >> 6);
        } else {
            if (point < 0x1_0000) {
                put(0xE0 | point >> 12);
            } else {
                put(0xF0 | point >> 18);
                put(0x80 | point >> 12 & 0x3F);
            }
            put(0x80 | point >> 6 & 0x3F);
        }
        put(0x80 | point & 0x3F);
        return Character.charCount(point) - 1;
    }

    public JsonOut ids(Ids ids) {
        raw("[");
        boolean ints = ids.allInts();
        for (int row = 0; row < ids.size(); row++) {
            if (row > 0) raw(",");
            if (ints) {
                number(ids.intAt(row));
            } else {
                id(ids.get(row));
            }
        }
        return raw("]");
    }

    private void id(RowId id) {
        switch (id) {
            case RowId.IntId(long value) -> number(value);
            case RowId.TextId(String value) -> string(value);
        }
    }

    public JsonOut floats(float[] values) {
        raw("[");
        for (int i = 0; i < values.length; i++) {
            if (i > 0) raw(",");
            number(values[i]);
        }
        return raw("]");
    }

    private void vectors(Vectors vectors) {
        raw("[");
        float[] row = new float[vectors.dimension()];
        for (int i = 0; i < vectors.count(); i++) {
            if (i > 0) raw(",");
            vectors.copyRow(i, row);
            floats(row);
        }
        raw("]");
    }

    /**
     * Writes the fields of {@code rows} rows as a list of objects. Absent fields are written as an
     * empty object.
     */
    public JsonOut fields(FieldBlock fields, int rows) {
        raw("[");
        for (int row = 0; row < rows; row++) {
            if (row > 0) raw(",");
            Fields rowFields = fields.get(row);
            if (rowFields == null) {
                raw("{}");
            } else {
                object(rowFields.toMap());
            }
        }
        return raw("]");
    }

    /**
     * Writes a value of any type used by {@link Fields#toMap} or by responses.
     *
     * @throws IllegalArgumentException for any other type
     */
    public JsonOut value(@Nullable Object value) {
        return switch (value) {
            case null -> raw("null");
            case String text -> string(text);
            case Boolean flag -> raw(flag ? "true" : "false");
            case Integer number -> number((long) number);
            case Long number -> number((long) number);
            case BigInteger number -> raw(number.toString());
            case Float number -> number((float) number);
            case Double number -> number((double) number);
            case Instant time -> string(time.toString());
            case Ids ids -> ids(ids);
            case RowId id -> {
                id(id);
                yield this;
            }
            case float[] floats -> floats(floats);
            case Vectors vectors -> {
                vectors(vectors);
                yield this;
            }
            case Fields fields -> object(fields.toMap());
            case Part part -> {
                part.writeTo(this);
                yield this;
            }
            case Map<?, ?> object -> object(object);
            case Collection<?> values -> list(values);
            default ->
                    throw new IllegalArgumentException(
                            "unsupported JSON value type: " + value.getClass());
        };
    }

    private JsonOut list(Collection<?> values) {
        raw("[");
        boolean first = true;
        for (Object value : values) {
            if (!first) raw(",");
            first = false;
            value(value);
        }
        return raw("]");
    }

    public JsonOut object(Map<?, ?> object) {
        raw("{");
        boolean first = true;
        for (Map.Entry<?, ?> entry : (Set<? extends Map.Entry<?, ?>>) object.entrySet()) {
            if (!first) raw(",");
            first = false;
            string(String.valueOf(entry.getKey())).raw(":").value(entry.getValue());
        }
        return raw("}");
    }

    private void put(int value) {
        bytes[size++] = (byte) value;
    }
}
