package io.lynse.tests;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Builds binary request bodies as a client does, independently of the server's code. The formats
 * are in docs/reference/http-api.md.
 */
public final class BinaryBodyBuilder {

    private static final int SCALAR_BYTES = 9;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    public BinaryBodyBuilder vector(float... vector) {
        ByteBuffer bytes = littleEndian(Float.BYTES * vector.length);
        for (float component : vector) bytes.putFloat(component);
        return append(bytes);
    }

    public BinaryBodyBuilder id(long id) {
        return append(littleEndian(Long.BYTES).putLong(id));
    }

    /** Appends the LDBF1 payload. A null element is a row without fields. */
    public BinaryBodyBuilder fields(List<? extends @Nullable Map<String, ?>> rows) {
        out.writeBytes("LDBF1".getBytes(StandardCharsets.US_ASCII));
        writeCount(rows.size());
        for (Map<String, ?> row : rows) {
            out.write(row == null ? 0 : 1);
            if (row != null) writeObject(row);
        }
        return this;
    }

    public byte[] bytes() {
        return out.toByteArray();
    }

    private void writeObject(Map<String, ?> pairs) {
        writeCount(pairs.size());
        pairs.forEach((key, value) -> {
            writeString(key);
            writeValue(value);
        });
    }

    private void writeValue(@Nullable Object value) {
        switch (value) {
            case null -> out.write(0);
            case Boolean bool -> out.write(bool ? 2 : 1);
            case Integer number -> writeInteger(number);
            case Long number -> writeInteger(number);
            case Double number ->
                    append(littleEndian(SCALAR_BYTES).put((byte) 5).putDouble(number));
            case String text -> {
                out.write(6);
                writeString(text);
            }
            case List<?> elements -> {
                out.write(7);
                writeCount(elements.size());
                elements.forEach(this::writeValue);
            }
            case Map<?, ?> pairs -> {
                out.write(8);
                writeCount(pairs.size());
                pairs.forEach((key, inner) -> {
                    writeString(String.valueOf(key));
                    writeValue(inner);
                });
            }
            default -> throw new IllegalArgumentException("unsupported field value: " + value);
        }
    }

    private void writeInteger(long number) {
        append(littleEndian(SCALAR_BYTES).put((byte) (number < 0 ? 3 : 4)).putLong(number));
    }

    private void writeString(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        writeCount(utf8.length);
        out.writeBytes(utf8);
    }

    private void writeCount(int count) {
        append(littleEndian(Integer.BYTES).putInt(count));
    }

    private BinaryBodyBuilder append(ByteBuffer bytes) {
        out.writeBytes(bytes.array());
        return this;
    }

    private static ByteBuffer littleEndian(int length) {
        return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }
}
