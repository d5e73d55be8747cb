package io.lynse.model.attachment;

import java.util.Map;

/**
 * The vectors that are attached to one row.
 *
 * @param named the vectors of named fields by field name, widened to float32
 */
public record RowAttachments(SparseVector sparse, Map<String, float[]> named) {
    public static final RowAttachments NONE = new RowAttachments(SparseVector.EMPTY, Map.of());
}
