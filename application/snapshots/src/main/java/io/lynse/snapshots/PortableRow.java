package io.lynse.snapshots;

import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * One row on its way between a backend and a file. It does not refer to request memory.
 *
 * @param vector the main vector, little-endian, in the collection's element type
 * @param fields the fields, or null if they are absent
 */
@SuppressWarnings("ArrayRecordComponent") // rows are never compared
record PortableRow(
        RowId id,
        byte[] vector,
        @Nullable Fields fields,
        boolean deleted,
        RowAttachments attachments) {
    /** Returns the approximate size of the row's data. */
    long bytes() {
        long bytes = vector.length + attachments.bytes();
        if (id instanceof RowId.TextId(String text)) bytes += text.length();
        if (fields != null) bytes += fields.encoded().length;
        return bytes;
    }

    /** Returns whether the main vector has only finite elements. */
    boolean isFinite(CollectionSpec spec) {
        return new Vectors(1, spec.dimension(), spec.elementType(), ByteBuffer.wrap(vector))
                        .firstNonFiniteRow()
                < 0;
    }
}
