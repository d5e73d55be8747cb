package io.lynse.engine.inverted.field;

import io.lynse.engine.inverted.postings.InvertedIndex;

import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.NumericUtils;

import java.nio.charset.StandardCharsets;

/**
 * The distinct values of a {@link ValueIndexKey} in one segment, and the rows of each value. Unlike
 * a {@link FieldIndex}, it has the exact values, so a read can return them.
 *
 * <p>A term is a value followed by one byte for its type. A string is UTF-8. A number is its
 * nearest double and then its nearest long, both as sortable bytes, so the terms of numbers are
 * ascending.
 */
public record ValueIndex(InvertedIndex postings) implements Accountable {

    private static final byte LONG = 0;
    private static final byte DOUBLE = 1;
    private static final byte NEGATIVE_ZERO = 2;
    private static final byte STRING = 3;
    private static final byte FALSE = 4;
    private static final byte TRUE = 5;

    /**
     * Returns the term of a Long, Double, String or Boolean. It is valid until the buffer changes.
     */
    static BytesRef encode(Object value, BytesRefBuilder term) {
        term.clear();
        switch (value) {
            case Number number -> {
                term.grow(2 * Long.BYTES);
                term.setLength(2 * Long.BYTES);
                // Adding 0.0 turns -0.0 into 0.0.
                long sortable = NumericUtils.doubleToSortableLong(number.doubleValue() + 0.0);
                NumericUtils.longToSortableBytes(sortable, term.bytes(), 0);
                NumericUtils.longToSortableBytes(number.longValue(), term.bytes(), Long.BYTES);
                term.append(
                        number instanceof Long
                                ? LONG
                                : number.equals(-0.0) ? NEGATIVE_ZERO : DOUBLE);
            }
            case String text -> {
                term.copyChars(text);
                term.append(STRING);
            }
            default -> term.append((Boolean) value ? TRUE : FALSE);
        }
        return term.get();
    }

    public Object value(int term) {
        BytesRef bytes = postings.term(term, new BytesRefBuilder());
        byte type = bytes.bytes[bytes.offset + bytes.length - 1];
        return switch (type) {
            case LONG -> NumericUtils.sortableBytesToLong(bytes.bytes, bytes.offset + Long.BYTES);
            case DOUBLE ->
                    NumericUtils.sortableLongToDouble(
                            NumericUtils.sortableBytesToLong(bytes.bytes, bytes.offset));
            case NEGATIVE_ZERO -> -0.0;
            case STRING ->
                    new String(bytes.bytes, bytes.offset, bytes.length - 1, StandardCharsets.UTF_8);
            default -> type == TRUE;
        };
    }

    @Override
    public long ramBytesUsed() {
        return postings.ramBytesUsed();
    }
}
