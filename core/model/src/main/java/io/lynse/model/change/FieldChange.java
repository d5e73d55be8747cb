package io.lynse.model.change;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.field.Fields;

import java.util.List;

/**
 * One change to the fields of a row. The log stores a change in this encoding, with little-endian
 * numbers:
 *
 * <pre>
 * change  = u8 1, path, object      Set
 *         | u8 2, object            Overwrite
 *         | u8 3, path              Remove
 * path    = u8 count, segments
 * segment = u8 1, u32 length, UTF-8 a key
 *         | u8 2, u32 index         one element of an array
 *         | u8 3                    every element of an array
 * object  = an LDBF1 object, up to the end of the change
 * </pre>
 */
public sealed interface FieldChange {

    /** The size beyond which changes cannot grow the encoded fields of a row. */
    int RESULT_BYTES_MAX = 16 << 20;

    /**
     * Puts each top-level key of {@code values} into the object at a path. A null value is stored
     * like any other value.
     *
     * <p>A missing key on the path is created. A value of the wrong type is replaced: by an empty
     * object if a key or the end of the path follows, and otherwise by an empty array. An index
     * beyond the end of its array selects nothing.
     */
    record Set(KeyPath at, Fields values) implements FieldChange {}

    /** Replaces all fields. */
    record Overwrite(Fields values) implements FieldChange {}

    /**
     * Removes the key at the end of a path. A path that ends with {@link KeyPath.Every} empties the
     * array. A path that ends with an index, or that selects nothing, changes nothing.
     */
    record Remove(KeyPath path) implements FieldChange {
        public Remove {
            if (path.isRoot()) {
                throw new LynseException(
                        LynseError.invalid("path", "the path of a removal cannot be empty"));
            }
        }
    }

    default byte[] encode() {
        return FieldChangeCodec.encode(this);
    }

    /** Returns the total size of the encoded changes. */
    static long encodedBytes(List<FieldChange> changes) {
        long bytes = 0;
        for (FieldChange change : changes) bytes += change.encode().length;
        return bytes;
    }

    /**
     * Decodes a change and validates every byte.
     *
     * @throws LynseException InvalidArgument if the bytes are not exactly one change
     */
    static FieldChange decode(byte[] encoded) {
        return FieldChangeCodec.decode(encoded);
    }

    /**
     * Applies changes in order. The result depends only on the arguments.
     *
     * @param record the LDBF1 object of a row, as in {@link Fields#encoded()}, without a presence
     *     byte; it is not modified
     * @return the changed object
     * @throws LynseException InvalidArgument if the result is nested too deeply, or if the changes
     *     insert more than {@link #RESULT_BYTES_MAX} or grow the object beyond that size
     */
    static byte[] apply(List<FieldChange> changes, byte[] record) {
        return new FieldEditor().apply(changes, record);
    }
}
