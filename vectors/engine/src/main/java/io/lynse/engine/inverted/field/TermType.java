package io.lynse.engine.inverted.field;

import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.NumericUtils;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The type of an index term. A term is one byte for its type, followed by bytes that sort like the
 * value: a number as a double, and a string as a prefix of its UTF-8 bytes.
 *
 * <p>A truncated string is followed by a hash of the whole string, so that a test for equality can
 * separate strings with a common prefix. Different values can still share a term. Only the rows of
 * a term that {@linkplain #isAmbiguous is ambiguous} need a recheck.
 */
public enum TermType {
    // Every row has exactly one term of these six types.
    NULL,
    BOOLEAN,
    NUMBER,
    STRING,
    ARRAY,
    OBJECT,
    // A row with an array also has a term for each scalar element.
    BOOLEAN_ELEMENT,
    NUMBER_ELEMENT,
    STRING_ELEMENT;

    static final int STRING_BYTES_MAX = 256;

    /** The length of a term without its hash. Only these bytes sort like the value. */
    static final int ORDERED_BYTES_MAX = 1 + STRING_BYTES_MAX;

    /** From this magnitude on, several integers round to the same double. */
    private static final double AMBIGUOUS_MIN = 0x1p53;

    /** Returns the type of a field's value. */
    public static TermType of(@Nullable Object value) {
        return switch (value) {
            case null -> NULL;
            case Boolean _ -> BOOLEAN;
            case Number _ -> NUMBER;
            case String _ -> STRING;
            case List<?> _ -> ARRAY;
            default -> OBJECT;
        };
    }

    /** Returns the type of an array's element, or null if such an element is not indexed. */
    public static @Nullable TermType ofElement(@Nullable Object element) {
        return switch (of(element)) {
            case BOOLEAN -> BOOLEAN_ELEMENT;
            case NUMBER -> NUMBER_ELEMENT;
            case STRING -> STRING_ELEMENT;
            default -> null;
        };
    }

    /** Returns whether a different value can have the same term. */
    public static boolean isAmbiguous(Object value) {
        return switch (value) {
            case Number number -> Math.abs(number.doubleValue()) >= AMBIGUOUS_MIN;
            case String text -> utf8Prefix(text).length >= STRING_BYTES_MAX;
            default -> false;
        };
    }

    /** Replaces the builder's content with a value's term. Null gives the type's first position. */
    @SuppressWarnings("EnumOrdinal") // A new order needs a new IndexFile.VERSION.
    void encode(@Nullable Object value, BytesRefBuilder term) {
        term.clear();
        term.append((byte) ordinal());
        switch (value) {
            case Boolean flag -> term.append((byte) (flag ? 1 : 0));
            case Number number -> {
                // Adding 0.0 turns -0.0 into 0.0.
                long sortable = NumericUtils.doubleToSortableLong(number.doubleValue() + 0.0);
                term.grow(1 + Long.BYTES);
                NumericUtils.longToSortableBytes(sortable, term.bytes(), 1);
                term.setLength(1 + Long.BYTES);
            }
            case String text -> {
                byte[] bytes = utf8Prefix(text);
                term.append(bytes, 0, Math.min(bytes.length, STRING_BYTES_MAX));
                if (bytes.length >= STRING_BYTES_MAX) appendHash(text, term);
            }
            case null, default -> {}
        }
    }

    private static void appendHash(String text, BytesRefBuilder term) {
        int hash = StringHelper.murmurhash3_x86_32(new BytesRef(text), /* seed= */ 0);
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE)
            term.append((byte) (hash >>> shift));
    }

    /** Encodes enough characters for a term. A split surrogate pair lies beyond the term's end. */
    private static byte[] utf8Prefix(String text) {
        return text.substring(0, Math.min(text.length(), STRING_BYTES_MAX + 1))
                .getBytes(StandardCharsets.UTF_8);
    }
}
