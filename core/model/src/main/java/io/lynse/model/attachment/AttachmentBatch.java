package io.lynse.model.attachment;

import io.lynse.model.row.Ids;
import io.lynse.model.row.Vectors;

import java.util.List;

/** Vectors to attach to existing rows: one per id. */
public sealed interface AttachmentBatch {
    Ids ids();

    /** Replaces each row's sparse vector. An empty vector removes it. */
    record Sparse(Ids ids, List<SparseVector> vectors) implements AttachmentBatch {}

    /** Adds a vector in a named field. No row may have one in that field yet. */
    record Named(Ids ids, String field, Vectors vectors) implements AttachmentBatch {}
}
