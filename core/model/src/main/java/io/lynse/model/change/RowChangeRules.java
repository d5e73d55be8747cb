package io.lynse.model.change;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.row.BatchRules;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Validates a row change on its own, before it is checked against the stored rows. As with {@link
 * BatchRules}, a caller that splits a change must validate it first.
 */
public final class RowChangeRules {

    /** The limit for the named sparse vectors of a row, and for those that a change removes. */
    public static final int NAMED_SPARSE_MAX = 64;

    private RowChangeRules() {}

    /**
     * Validates a change. Its ids must be distinct, except in a sequence.
     *
     * @param stored the collection's element type
     * @throws LynseException InvalidArgument for the first violation
     */
    public static void check(RowChange change, ElementType stored) {
        if (change.ids().size() == 0) return;
        if (change instanceof RowChange.Sequence) {
            BatchRules.checkLength(change.ids());
        } else {
            BatchRules.checkIds(change.ids());
        }
        switch (change) {
            case RowChange.Replace replace -> {
                Vectors vectors = replace.rows().vectors();
                BatchRules.check(null, vectors, stored);
                int row = vectors.firstNonFiniteRow();
                if (row >= 0) throw notFinite(row);
                check(replace.attachments(), stored);
            }
            case RowChange.Patch patch -> check(patch.vectors(), stored);
            case RowChange.Sequence sequence -> {
                checkDimension(sequence, sequence.insertedDimension());
                check(sequence.vectors(), stored);
            }
        }
    }

    /**
     * Checks the main vectors of a change against the collection's dimension.
     *
     * @param dimension the dimension, or 0 if no row has set it yet
     * @throws LynseException InvalidArgument if a vector has another dimension
     */
    public static void checkDimension(RowChange change, int dimension) {
        if (dimension == 0 || change.ids().size() == 0) return;
        switch (change) {
            case RowChange.Replace replace ->
                    checkDimension(replace.rows().vectors().dimension(), dimension);
            case RowChange.Patch _, RowChange.Sequence _ -> {
                int inserted = change.insertedDimension();
                if (inserted != 0) checkDimension(inserted, dimension);
                for (VectorChanges each : RowChangePreparation.vectorChanges(change)) {
                    if (each.main() != null) checkDimension(each.main().dimension(), dimension);
                }
            }
        }
    }

    private static void checkDimension(int actual, int expected) {
        if (actual == expected) return;
        throw invalid("vectors", "Dimension mismatch: expected " + expected + ", got " + actual);
    }

    private static void check(List<VectorChanges> changes, ElementType stored) {
        for (int row = 0; row < changes.size(); row++) {
            VectorChanges each = changes.get(row);
            if (each.main() != null) checkVector(each.main(), stored, row);
            var seen = new HashSet<String>();
            for (String field : each.remove()) checkName(field, seen);
            for (VectorChanges.Named named : each.set()) {
                checkName(named.field(), seen);
                if (named.multivector()) checkMultivectorSize(named, row);
                checkVector(named.vector(), named.stored(), row);
            }
            checkSparseCount(Math.max(each.setSparse().size(), each.removeSparse().size()));
            var seenSparse = new HashSet<String>();
            for (String name : each.removeSparse()) checkSparseName(name, seenSparse);
            for (String name : each.setSparse().keySet()) checkSparseName(name, seenSparse);
        }
    }

    /**
     * Checks the number of named sparse vectors that a stored row has after its changes.
     *
     * @throws LynseException InvalidArgument if it exceeds {@link #NAMED_SPARSE_MAX}
     */
    public static void checkSparseCount(VectorChanges changes, EncodedAttachments before) {
        if (changes.setSparse().isEmpty()) return;
        var names = new HashSet<>(before.namedSparse().keySet());
        changes.removeSparse().forEach(names::remove);
        names.addAll(changes.setSparse().keySet());
        checkSparseCount(names.size());
    }

    private static void checkSparseCount(int count) {
        if (count > NAMED_SPARSE_MAX) {
            throw invalid(
                    "attachments",
                    "a row can have at most "
                            + NAMED_SPARSE_MAX
                            + " named sparse vectors, got "
                            + count);
        }
    }

    private static void checkMultivectorSize(VectorChanges.Named named, int row) {
        long elements = (long) named.vector().count() * named.vector().dimension();
        if (elements == 0 || elements >= VectorField.MULTIVECTOR_ELEMENTS_MAX) {
            throw invalid(
                    "attachments",
                    "the multivector of row %d in field '%s' must have 1 to %d elements, got %d"
                            .formatted(
                                    row,
                                    named.field(),
                                    VectorField.MULTIVECTOR_ELEMENTS_MAX - 1,
                                    elements));
        }
    }

    private static void checkVector(Vectors vector, ElementType stored, int row) {
        if (vector.firstNonFiniteRow() >= 0) throw notFinite(row);
        BatchRules.check(null, vector, stored);
    }

    private static void checkName(String field, Set<String> seen) {
        if (!EncodedAttachments.isStorableName(field)) {
            throw invalid("field_name", "the vector field name is empty or too long");
        }
        if (field.equals(VectorField.DEFAULT_NAME)) {
            throw invalid("field_name", "a vector field cannot have the name '" + field + "'");
        }
        if (!seen.add(field)) {
            throw invalid("field_name", "a row changes the vector field '" + field + "' twice");
        }
    }

    private static void checkSparseName(String name, Set<String> seen) {
        if (!EncodedAttachments.isStorableName(name)) {
            throw invalid("field_name", "the sparse vector name is empty or too long");
        }
        if (!seen.add(name)) {
            throw invalid("field_name", "a row changes the sparse vector '" + name + "' twice");
        }
    }

    private static LynseException notFinite(int row) {
        return invalid("vectors", "a vector of row " + row + " has a component that is not finite");
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, reason));
    }
}
