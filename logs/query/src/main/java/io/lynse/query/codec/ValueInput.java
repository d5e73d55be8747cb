package io.lynse.query.codec;

import io.lynse.query.budget.QueryWork;
import io.lynse.wire.Varints;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads what a {@link ValueOutput} wrote. Malformed input causes an IllegalArgumentException. Not
 * thread-safe.
 */
public final class ValueInput {
    private final byte[] bytes;
    private int position;

    /** The rows of a message share the strings of their field names. */
    private final Map<String, String> names = new HashMap<>();

    private final List<String> sharedStrings = new ArrayList<>();

    public ValueInput(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns the size of the whole message. */
    public int length() {
        return bytes.length;
    }

    /** Returns the number of bytes that were read. */
    public int position() {
        return position;
    }

    public byte readByte() {
        if (position == bytes.length) throw malformed();
        return bytes[position++];
    }

    public boolean readBoolean() {
        return readByte() != 0;
    }

    public long readLong() {
        long zigzag = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = readByte();
            zigzag |= (next & 0x7fL) << shift;
            if (next >= 0) return Varints.unzigzag(zigzag);
        }
        throw malformed();
    }

    public int readInt() {
        long value = readLong();
        if (value != (int) value) throw malformed();
        return (int) value;
    }

    /** Reads the number of elements that follow, each of which has at least one byte. */
    public int readCount() {
        int count = readInt();
        if (count < 0 || count > bytes.length - position) throw malformed();
        return count;
    }

    public double readDouble() {
        if (bytes.length - position < Double.BYTES) throw malformed();
        position += Double.BYTES;
        return (double) ValueOutput.DOUBLES.get(bytes, position - Double.BYTES);
    }

    public void readDoubles(double[] into, int offset, int count) {
        if (count > (bytes.length - position) / Double.BYTES) throw malformed();
        int length = Double.BYTES * count;
        ByteBuffer.wrap(bytes, position, length).asDoubleBuffer().get(into, offset, count);
        position += length;
    }

    public byte[] readBytes() {
        int length = readCount();
        position += length;
        return Arrays.copyOfRange(bytes, position - length, position);
    }

    public String readString() {
        int length = readCount();
        QueryWork.count(length);
        position += length;
        return new String(bytes, position - length, length, StandardCharsets.UTF_8);
    }

    public @Nullable Object readNullableValue() {
        QueryWork.count(16);
        return switch (readByte()) {
            case ValueOutput.NULL -> null;
            case ValueOutput.STRING -> readString();
            case ValueOutput.LONG -> Long.valueOf(readLong());
            case ValueOutput.DOUBLE -> Double.valueOf(readDouble());
            case ValueOutput.BOOLEAN -> Boolean.valueOf(readBoolean());
            case ValueOutput.TIME -> Instant.ofEpochSecond(readLong(), readInt());
            case ValueOutput.LIST -> readValues();
            case ValueOutput.SHARED_STRING -> readSharedString();
            default -> throw malformed();
        };
    }

    private String readSharedString() {
        int index = readInt();
        if (index < 0 || index > sharedStrings.size()) throw malformed();
        if (index == sharedStrings.size()) sharedStrings.add(readString());
        return sharedStrings.get(index);
    }

    public Object readValue() {
        Object value = readNullableValue();
        if (value == null) throw malformed();
        return value;
    }

    public List<@Nullable Object> readValues() {
        int count = readCount();
        List<@Nullable Object> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) values.add(readNullableValue());
        return values;
    }

    public Map<String, Object> readRow() {
        int count = readCount();
        Map<String, Object> row = LinkedHashMap.newLinkedHashMap(count);
        for (int i = 0; i < count; i++)
            row.put(names.computeIfAbsent(readString(), name -> name), readValue());
        return row;
    }

    private IllegalArgumentException malformed() {
        return new IllegalArgumentException("malformed query message at byte " + position);
    }
}
