package io.lynse.model.row;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;

/**
 * The public id of a row: a non-negative integer or a non-empty string. {@code 5} and {@code "5"}
 * are different ids.
 */
public sealed interface RowId {

    /**
     * Orders integers numerically, followed by strings by their UTF-8 bytes. Every search breaks
     * ties in this order.
     */
    Comparator<RowId> ORDER = RowId::compare;

    /**
     * The maximum length of a stored string id in UTF-8 bytes, so that it fits into one Lucene
     * term. A longer id can be looked up, but matches no row.
     */
    int TEXT_BYTES_MAX = 32_766 - 1;

    record IntId(long value) implements RowId {
        public IntId {
            if (value < 0) {
                throw new IllegalArgumentException("an integer id must not be negative: " + value);
            }
        }

        @Override
        public String toString() {
            return Long.toString(value);
        }
    }

    record TextId(String value) implements RowId {
        public TextId {
            if (value.isEmpty()) throw new IllegalArgumentException("string IDs cannot be empty");
            // Otherwise two ids could have the same UTF-8 bytes.
            if (!isUnicode(value)) {
                throw new IllegalArgumentException("string IDs must be valid Unicode");
            }
        }

        @Override
        public String toString() {
            return value;
        }
    }

    static RowId of(long value) {
        return new IntId(value);
    }

    static RowId of(String value) {
        return new TextId(value);
    }

    /** Returns whether this id is short enough to be stored. Integer ids always are. */
    default boolean isStorable() {
        // A char takes at most three bytes, so most strings need not be encoded for this check.
        return !(this instanceof TextId(String value))
                || value.length() * 3L <= TEXT_BYTES_MAX
                || value.getBytes(StandardCharsets.UTF_8).length <= TEXT_BYTES_MAX;
    }

    /**
     * Returns whether a string can be encoded as UTF-8, that is, whether it has no unpaired
     * surrogate.
     */
    static boolean isUnicode(String text) {
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            if (Character.isHighSurrogate(unit)
                    && (i + 1 == text.length() || !Character.isLowSurrogate(text.charAt(i + 1)))) {
                return false;
            }
            if (Character.isLowSurrogate(unit)
                    && (i == 0 || !Character.isHighSurrogate(text.charAt(i - 1)))) {
                return false;
            }
        }
        return true;
    }

    private static int compare(RowId a, RowId b) {
        return switch (a) {
            case IntId(long x) -> b instanceof IntId(long y) ? Long.compare(x, y) : -1;
            case TextId(String x) ->
                    b instanceof TextId(String y)
                            ? Arrays.compareUnsigned(
                                    x.getBytes(StandardCharsets.UTF_8),
                                    y.getBytes(StandardCharsets.UTF_8))
                            : 1;
        };
    }
}
