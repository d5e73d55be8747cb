package io.lynse.engine.memtable;

import io.lynse.model.attachment.EncodedAttachments;

import java.io.IOException;

/**
 * Reads individual rows of one {@link ViewPart}. Ascending order is fastest. Not thread-safe, and
 * the view must stay retained during use.
 */
public interface PartRows extends VectorRows {

    /** Returns the row's fields as an LDBF1 object. The caller must not modify the array. */
    byte[] fields(int row) throws IOException;

    /**
     * Returns the row's sparse and named vectors, which are empty if it has none. The result is
     * valid until the next call.
     */
    EncodedAttachments attachments(int row) throws IOException;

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
     * @throws org.apache.lucene.index.CorruptIndexException if the row is corrupt
     */
    float[] verifiedVector(int row) throws IOException;
}
