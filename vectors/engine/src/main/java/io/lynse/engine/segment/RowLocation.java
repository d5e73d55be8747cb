package io.lynse.engine.segment;

import io.lynse.model.attachment.EncodedAttachments;

import java.io.IOException;
import java.util.function.Predicate;

/** A row in a segment or memtable, with a reader for its contents. Not thread-safe. */
public record RowLocation(PartRows rows, int row) {

    /** See {@link PartRows#fields}. */
    public byte[] fields() throws IOException {
        return rows.fields(row);
    }

    /** See {@link PartRows#attachments}. */
    public EncodedAttachments attachments() throws IOException {
        return rows.attachments(row);
    }

    /** See {@link PartRows#copyAttachments}. */
    public EncodedAttachments copyAttachments(Predicate<String> multivectors) throws IOException {
        return rows.copyAttachments(row, multivectors);
    }

    /** See {@link PartRows#verifiedVector}. */
    public float[] verifiedVector() throws IOException {
        return rows.verifiedVector(row);
    }
}
