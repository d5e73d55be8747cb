package io.lynse.model.field;

import io.lynse.memory.RequestMemory;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;

/**
 * Writes LDBF1 values to a growing buffer. A parser can stream into it: {@link #begin} reserves
 * space for the count, and {@link #end} fills it in.
 *
 * <p>This class is not thread-safe.
 */
public final class FieldWriter {

    private static final int INITIAL_BYTES = 256;

    private final @Nullable RequestMemory memory;
    private ByteBuffer out;
    private int depth;

    /** Creates a writer with a heap buffer. */
    public FieldWriter() {
        memory = null;
        out = ByteBuffer.allocate(INITIAL_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Creates a writer whose buffer is allocated from, and limited by, the given memory. */
    public FieldWriter(RequestMemory memory) {
        this.memory = memory;
        out = memory.allocate(INITIAL_BYTES);
    }

    /**
     * Writes the record of a row whose fields are absent. An upsert then keeps the stored fields.
     */
    public FieldWriter absent() {
        return put((byte) 0);
    }

    /** Writes the record of a row with the given fields. */
    public FieldWriter present(Fields fields) {
        put((byte) 1);
        byte[] encoded = fields.encoded();
        ensureCapacity(encoded.length).put(encoded);
        return this;
    }

    /** Writes the presence byte of a record. The caller then writes one object body. */
    public FieldWriter beginPresent() {
        return put((byte) 1);
    }

    /**
     * Starts the body of the row's object.
     *
     * @return the offset to pass to {@link #end}
     * @throws FieldFormatException if the nesting is deeper than LDBF1 allows
     */
    public int begin() {
        if (++depth > Tag.DEPTH_MAX) {
            throw new FieldFormatException("nested deeper than " + Tag.DEPTH_MAX);
        }
        int offset = out.position();
        ensureCapacity(Integer.BYTES).putInt(0);
        return offset;
    }

    public int beginObject() {
        put(Tag.OBJECT);
        return begin();
    }

    public int beginArray() {
        put(Tag.ARRAY);
        return begin();
    }

    /**
     * Ends the object or array that began at {@code offset} and has {@code count} pairs or values.
     */
    public void end(int offset, int count) {
        out.putInt(offset, count);
        depth--;
    }

    public void name(String name) {
        text(name);
    }

    public void nullValue() {
        put(Tag.NULL);
    }

    public void bool(boolean value) {
        put(value ? Tag.TRUE : Tag.FALSE);
    }

    public void integer(long value) {
        put(value < 0 ? Tag.NEGATIVE : Tag.NATURAL);
        ensureCapacity(Long.BYTES).putLong(value);
    }

    /**
     * Writes an integer.
     *
     * @throws FieldFormatException if the value does not fit into 64 bits
     */
    public void integer(BigInteger value) {
        if (value.signum() < 0 && value.bitLength() < 64) {
            integer(value.longValue());
        } else if (value.signum() >= 0 && value.bitLength() <= 64) {
            put(Tag.NATURAL);
            ensureCapacity(Long.BYTES).putLong(value.longValue());
        } else {
            throw new FieldFormatException("an integer must fit into 64 bits: " + value);
        }
    }

    /**
     * Writes a floating-point number.
     *
     * @throws FieldFormatException if the value is NaN or infinite
     */
    public void number(double value) {
        if (!Double.isFinite(value)) throw new FieldFormatException("a float must be finite");
        put(Tag.DOUBLE);
        ensureCapacity(Double.BYTES).putDouble(value);
    }

    public void string(String value) {
        put(Tag.STRING);
        text(value);
    }

    void object(Map<String, ? extends @Nullable Object> values) {
        int offset = begin();
        values.forEach((name, value) -> {
            name(name);
            value(value);
        });
        end(offset, values.size());
    }

    @SuppressWarnings("unchecked") // the keys of a field object are strings, as in JSON
    private void value(@Nullable Object value) {
        switch (value) {
            case null -> nullValue();
            case Boolean flag -> bool(flag);
            case Integer number -> integer(number);
            case Long number -> integer(number);
            case BigInteger number -> integer(number);
            case Double number -> number(number);
            case Float number -> number(number);
            case String string -> string(string);
            case Collection<?> values -> {
                int offset = beginArray();
                values.forEach(this::value);
                end(offset, values.size());
            }
            case Map<?, ?> values -> {
                put(Tag.OBJECT);
                object((Map<String, ? extends @Nullable Object>) values);
            }
            default ->
                    throw new FieldFormatException(
                            "unsupported field value type: " + value.getClass().getSimpleName());
        }
    }

    public int size() {
        return out.position();
    }

    public byte[] toBytes() {
        byte[] bytes = new byte[out.position()];
        out.get(0, bytes);
        return bytes;
    }

    /** Returns a view of the written bytes. The writer must not be used afterwards. */
    public ByteBuffer toBuffer() {
        return out.duplicate().order(ByteOrder.LITTLE_ENDIAN).flip();
    }

    private void text(String value) {
        // An unpaired surrogate has no UTF-8 encoding, and would silently be stored as a question
        // mark.
        if (!RowId.isUnicode(value)) {
            throw new FieldFormatException("a string must be valid Unicode");
        }
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        ensureCapacity(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
    }

    private FieldWriter put(byte value) {
        ensureCapacity(1).put(value);
        return this;
    }

    private ByteBuffer ensureCapacity(int bytes) {
        if (out.remaining() < bytes) {
            int capacity =
                    Math.max(
                            Math.addExact(out.position(), bytes),
                            (int) Math.min(out.capacity() * 2L, Integer.MAX_VALUE - 8));
            out =
                    memory != null
                            ? memory.grow(out, capacity)
                            : ByteBuffer.allocate(capacity)
                                    .order(ByteOrder.LITTLE_ENDIAN)
                                    .put(out.flip());
        }
        return out;
    }
}
