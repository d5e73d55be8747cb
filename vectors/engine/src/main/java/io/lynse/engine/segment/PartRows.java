package io.lynse.engine.segment;

import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.attachment.MultivectorCodec;
import io.lynse.model.row.Vectors;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.LeafReader;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * Reads individual rows of one {@code ViewPart}. Ascending order is fastest. Not thread-safe, and
 * the view must stay retained during use.
 */
public interface PartRows extends VectorRows {

    /** Returns a reader for the rows of a segment, which need not be in a view. */
    static PartRows of(LeafReader segment) {
        return new SegmentRows(segment, new LongAdder());
    }

    /** Returns the row's fields as an LDBF1 object. The caller must not modify the array. */
    byte[] fields(int row) throws IOException;

    /**
     * Returns the row's sparse and named vectors, which are empty if it has none. The contents of
     * multivectors are not loaded. The result is valid until the next call.
     */
    EncodedAttachments attachments(int row) throws IOException;

    /**
     * Returns a copy of the row's attachments, with the contents of some multivectors.
     *
     * @param fields selects the multivectors
     * @throws CorruptIndexException if a content is missing or does not match its checksum
     */
    default EncodedAttachments copyAttachments(int row, Predicate<String> fields)
            throws IOException {
        EncodedAttachments attachments = attachments(row).copy();
        var contents = new HashMap<String, ByteBuffer>();
        for (String field : attachments.multivectorFields()) {
            if (!fields.test(field)) continue;
            ByteBuffer content = multivectorContent(row, field);
            if (content == null) {
                throw new CorruptIndexException(
                        "the multivector of field '" + field + "' is missing", "row " + row);
            }
            contents.put(field, content);
        }
        try {
            return contents.isEmpty() ? attachments : attachments.withContents(contents);
        } catch (IllegalArgumentException mismatch) {
            throw new CorruptIndexException(
                    String.valueOf(mismatch.getMessage()), "row " + row, mismatch);
        }
    }

    /**
     * Returns the row's multivector in a field, or null if it has none. Reads no other part of the
     * row, and verifies no checksum. The result is valid until the next call for that field.
     */
    default @Nullable Vectors multivector(int row, String field) throws IOException {
        ByteBuffer content = multivectorContent(row, field);
        try {
            return content == null ? null : MultivectorCodec.decode(content);
        } catch (IllegalArgumentException malformed) {
            throw new CorruptIndexException(
                    String.valueOf(malformed.getMessage()), "row " + row, malformed);
        }
    }

    /** Like {@link #multivector}, but returns the stored form. */
    @Nullable ByteBuffer multivectorContent(int row, String field) throws IOException;

    /** Returns the clock value of the row's order stamp. */
    long clock(int row) throws IOException;

    /** Returns the batch position of the row's order stamp. */
    int place(int row) throws IOException;

    /** Returns the {@link io.lynse.engine.row.RowHash} that the row had when it was written. */
    long hash(int row) throws IOException;

    /**
     * Returns the vector of a row that will be sent to a client. A row from a file is first
     * verified against its {@link io.lynse.engine.row.RowHash}.
     *
     * @throws CorruptIndexException if the row is corrupt
     */
    float[] verifiedVector(int row) throws IOException;
}
