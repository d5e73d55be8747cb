package io.lynse.model.row;

import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.field.Fields;

import org.jspecify.annotations.Nullable;

/**
 * One live row with the parts that a read requested. All parts are copies on the heap.
 *
 * @param fields the fields, which are empty if they were not requested
 * @param vector the main vector, or null if vectors were not requested or the row has none
 * @param attachments the other vectors, which are empty if vectors were not requested. Only the
 *     requested multivectors are loaded.
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record WholeRow(
        RowId id, Fields fields, float @Nullable [] vector, EncodedAttachments attachments) {

    /** The approximate heap size of a row's objects and list entries, without their contents. */
    private static final long OBJECT_BYTES = 256;

    /** Returns the approximate heap size of this row. */
    public long heapBytes() {
        long idBytes = id instanceof RowId.TextId(String text) ? 2L * text.length() : 0;
        return OBJECT_BYTES + idBytes + contentBytes();
    }

    /** Returns the size of the fields and of all vectors. */
    public long contentBytes() {
        long vectorBytes = vector == null ? 0 : (long) vector.length * Float.BYTES;
        return vectorBytes + fields.encoded().length + attachments.length();
    }
}
