package io.lynse.model.field;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the same few fields from many rows and skips all other fields. This class is not
 * thread-safe.
 */
public final class FieldPicker {

    private final byte[][] names;
    private final @Nullable Object[] values;

    /**
     * Creates a picker.
     *
     * @param names the distinct field names to read
     */
    public FieldPicker(List<String> names) {
        this.names =
                names.stream()
                        .map(name -> name.getBytes(StandardCharsets.UTF_8))
                        .toArray(byte[][]::new);
        this.values = new Object[this.names.length];
    }

    /**
     * Reads the fields of one row.
     *
     * @param encoded contains the row's {@link Fields#encoded} bytes at offset {@code from}
     * @return one value per name, with the types of {@link Fields#toMap}; null for a missing or
     *     null field. The next call overwrites the array.
     */
    public @Nullable Object[] pick(byte[] encoded, int from) {
        return pick(encoded, from, null);
    }

    /**
     * Like {@link #pick(byte[], int)}, but returns {@code missing} for a field that the row lacks.
     */
    public @Nullable Object[] pick(byte[] encoded, int from, @Nullable Object missing) {
        Arrays.fill(values, missing);
        FieldReader.pick(
                ByteBuffer.wrap(encoded, from, encoded.length - from)
                        .order(ByteOrder.LITTLE_ENDIAN),
                names,
                values);
        return values;
    }
}
