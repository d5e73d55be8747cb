package io.lynse.model.attachment;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.row.BatchRules;
import io.lynse.model.row.ElementType;

/**
 * Validates an attachment batch on its own, before it is checked against the stored rows. As with
 * {@link BatchRules}, a caller that splits a batch must validate it first.
 */
public final class AttachmentRules {

    private AttachmentRules() {}

    /**
     * Validates a batch. An id may repeat in a sparse batch, and its last vector is kept.
     *
     * @param stored the element type of the named field; ignored for a sparse batch
     * @throws LynseException InvalidArgument for the first violation
     */
    public static void check(AttachmentBatch batch, ElementType stored) {
        switch (batch) {
            case AttachmentBatch.Sparse sparse -> checkCount(batch, sparse.vectors().size());
            case AttachmentBatch.Named named -> {
                checkCount(batch, named.vectors().count());
                if (!EncodedAttachments.isStorableName(named.field())) {
                    throw invalid("field_name", "the vector field name is empty or too long");
                }
                if (named.ids().size() == 0) return;
                BatchRules.check(named.ids(), named.vectors(), stored);
                int row = named.vectors().firstNonFiniteRow();
                if (row >= 0) throw invalid("vectors", "vector " + row + " is not finite");
            }
        }
    }

    private static void checkCount(AttachmentBatch batch, int vectors) {
        if (vectors != batch.ids().size()) {
            throw invalid("vectors", "vectors length must match ids length");
        }
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, reason));
    }
}
