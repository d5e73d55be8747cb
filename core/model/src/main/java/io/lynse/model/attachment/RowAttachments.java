package io.lynse.model.attachment;

import io.lynse.model.row.Vectors;

import java.util.Map;

/**
 * The vectors that are attached to one row.
 *
 * @param named the vectors of named fields by field name, widened to float32
 * @param lacksMain whether the row has no main vector. Reads return zeros in its place.
 * @param namedSparse the named sparse vectors, which may be empty vectors
 * @param multivectors the multivectors by field name
 */
public record RowAttachments(
        SparseVector sparse,
        Map<String, float[]> named,
        boolean lacksMain,
        Map<String, SparseVector> namedSparse,
        Map<String, Vectors> multivectors) {
    public static final RowAttachments NONE = new RowAttachments(SparseVector.EMPTY, Map.of());

    /** Creates the attachments of a row that has a main vector and no named sparse vector. */
    public RowAttachments(SparseVector sparse, Map<String, float[]> named) {
        this(sparse, named, false, Map.of(), Map.of());
    }

    /** Returns whether only a row change can store these attachments, and an attach cannot. */
    public boolean needsRowChange() {
        return lacksMain || !namedSparse.isEmpty() || !multivectors.isEmpty();
    }

    /** Returns the approximate size of the vectors. */
    public long bytes() {
        long bytes = 8L * sparse.size();
        for (float[] vector : named.values()) bytes += 4L * vector.length;
        for (Vectors each : multivectors.values()) bytes += each.data().remaining();
        for (Map.Entry<String, SparseVector> each : namedSparse.entrySet()) {
            bytes += EncodedAttachments.namedSparseBytes(each.getKey(), each.getValue());
        }
        return bytes;
    }
}
