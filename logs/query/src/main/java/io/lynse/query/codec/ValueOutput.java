package io.lynse.query.codec;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.wire.Varints;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Writes a message for {@link ValueInput}. Not thread-safe.
 *
 * <p>An integer is a zigzag varint. A double is 8 bytes, big-endian. A byte array is its length and
 * its bytes, and a string is a byte array of UTF-8. A value is one of the tag bytes below and then
 * its content: a time has seconds and nanoseconds, and a list has its size and its values. A shared
 * string has its index among the shared strings of the message, and the string follows its first
 * use. A row is its size, and then a string and a value for each field.
 */
public final class ValueOutput {
    /** The size limit of a message. It is below the limit of the transport. */
    public static final int BYTES_MAX = 48 << 20;

    static final byte NULL = 0;
    static final byte STRING = 1;
    static final byte LONG = 2;
    static final byte DOUBLE = 3;
    static final byte BOOLEAN = 4;
    static final byte TIME = 5;
    static final byte LIST = 6;
    static final byte SHARED_STRING = 7;

    static final VarHandle DOUBLES =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.BIG_ENDIAN);

    /**
     * A larger message is collected in blocks. G1 places each array of half a region or more in
     * regions of its own, so doubling one array would enlarge the heap by several times its size.
     */
    private static final int BLOCK_BYTES = 256 << 10;

    private final List<ByteBuffer> fullBlocks = new ArrayList<>(0);
    private int fullBlocksSize;
    private byte[] bytes = new byte[256];
    private int size;

    private final boolean chargesBlocks;

    /** Creates an output whose memory the caller has reserved. */
    public ValueOutput() {
        this(false);
    }

    private ValueOutput(boolean chargesBlocks) {
        this.chargesBlocks = chargesBlocks;
    }

    /**
     * Creates an output that charges its memory to the current row. A row can refer to one value
     * many times, so its encoding can be much larger than the row.
     */
    public static ValueOutput forRows() {
        return new ValueOutput(true);
    }

    public ValueOutput writeByte(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public ValueOutput writeBoolean(boolean value) {
        return writeByte(value ? 1 : 0);
    }

    public ValueOutput writeLong(long value) {
        reserve(Varints.BYTES_MAX);
        size = Varints.write(bytes, size, Varints.zigzag(value));
        return this;
    }

    public ValueOutput writeDouble(double value) {
        reserve(Double.BYTES);
        DOUBLES.set(bytes, size, value);
        size += Double.BYTES;
        return this;
    }

    /** Writes the first {@code count} values as {@link #writeDouble} does. */
    public ValueOutput writeDoubles(double[] values, int count) {
        int length = Double.BYTES * count;
        reserve(length);
        ByteBuffer.wrap(bytes, size, length).asDoubleBuffer().put(values, 0, count);
        size += length;
        return this;
    }

    public ValueOutput writeBytes(byte[] value) {
        return writeLong(value.length).append(value);
    }

    /** Appends bytes that are already encoded. */
    public ValueOutput append(byte[] encoded) {
        reserve(encoded.length);
        System.arraycopy(encoded, 0, bytes, size, encoded.length);
        size += encoded.length;
        return this;
    }

    public ValueOutput writeString(String value) {
        return writeBytes(value.getBytes(StandardCharsets.UTF_8));
    }

    public ValueOutput writeValue(@Nullable Object value) {
        return switch (value) {
            case null -> writeByte(NULL);
            case String text -> writeByte(STRING).writeString(text);
            case Long number -> writeByte(LONG).writeLong(number);
            case Double number -> writeByte(DOUBLE).writeDouble(number);
            case Boolean truth -> writeByte(BOOLEAN).writeBoolean(truth);
            case Instant time ->
                    writeByte(TIME).writeLong(time.getEpochSecond()).writeLong(time.getNano());
            case List<?> list -> writeByte(LIST).writeValues(list);
            default -> throw new IllegalArgumentException("not a query value: " + value.getClass());
        };
    }

    public ValueOutput writeValues(Collection<? extends @Nullable Object> values) {
        writeLong(values.size());
        for (Object value : values) writeValue(value);
        return this;
    }

    /**
     * Writes a value that {@link ValueInput} returns as a string.
     *
     * @param indexes the shared strings of this message so far, to which a new one is added
     */
    public ValueOutput writeSharedString(String value, Map<String, Integer> indexes) {
        Integer known = indexes.putIfAbsent(value, indexes.size());
        writeByte(SHARED_STRING);
        return known != null ? writeLong(known) : writeLong(indexes.size() - 1L).writeString(value);
    }

    public ValueOutput writeRow(Map<String, Object> row) {
        writeLong(row.size());
        row.forEach((name, value) -> writeString(name).writeValue(value));
        return this;
    }

    /** Returns the bytes that were written, and empties this output. */
    public byte[] take() {
        var message = new byte[fullBlocksSize + size];
        ByteBuffer target = ByteBuffer.wrap(message);
        for (ByteBuffer block : fullBlocks) target.put(block);
        target.put(bytes, 0, size);
        if (!fullBlocks.isEmpty()) bytes = new byte[256];
        fullBlocks.clear();
        fullBlocksSize = 0;
        size = 0;
        return message;
    }

    private void reserve(int more) {
        QueryWork.count(more);
        if (more <= bytes.length - size) return;
        if (more > BYTES_MAX - fullBlocksSize - size)
            throw QueryBudget.exceeded((BYTES_MAX >> 20) + " MiB for the result of one shard");
        if (size + more <= BLOCK_BYTES && fullBlocks.isEmpty()) {
            bytes = Arrays.copyOf(bytes, Math.clamp(2L * bytes.length, size + more, BLOCK_BYTES));
            return;
        }
        // The message is a second copy of the blocks.
        if (chargesBlocks) QueryWork.requireRoom(2L * (fullBlocksSize + size + more));
        fullBlocks.add(ByteBuffer.wrap(bytes, 0, size));
        fullBlocksSize += size;
        size = 0;
        bytes = new byte[Math.clamp(BLOCK_BYTES, more, BYTES_MAX - fullBlocksSize)];
    }
}
