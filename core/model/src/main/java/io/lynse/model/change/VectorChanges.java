package io.lynse.model.change;

import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.attachment.MultivectorCodec;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The changes to the vectors of one row. A named field may occur only once in {@code set} and
 * {@code remove} together.
 *
 * @param main the new main vector as a matrix of one row, or null to keep it. A {@link
 *     RowChange.Replace} cannot have one.
 * @param set the named vectors to add or replace
 * @param remove the fields whose vectors are removed. The row need not have them.
 * @param sparse the new unnamed sparse vector, or null to keep it. An empty vector removes it.
 * @param removeMain whether the row has no main vector afterwards. Zeros are stored in its place,
 *     also if the batch of a {@link RowChange.Replace} has other values.
 * @param setSparse the named sparse vectors to add or replace. They need no definition, and their
 *     names are separate from those of dense fields. An empty vector is stored as such.
 * @param removeSparse the named sparse vectors to remove, which must not occur in {@code setSparse}
 */
public record VectorChanges(
        @Nullable Vectors main,
        List<Named> set,
        List<String> remove,
        @Nullable SparseVector sparse,
        boolean removeMain,
        Map<String, SparseVector> setSparse,
        List<String> removeSparse) {

    public static final VectorChanges NONE = new VectorChanges(null, List.of(), List.of(), null);

    /**
     * A vector or a multivector of a named field. The sender must check it against the field's
     * definition.
     *
     * @param vector a matrix of one row, or of any number of rows for a multivector
     * @param stored the element type of the field
     */
    public record Named(String field, Vectors vector, ElementType stored, boolean multivector) {
        public Named {
            if (!multivector) requireOneRow(vector);
        }

        /** Creates a single vector. */
        public Named(String field, Vectors vector, ElementType stored) {
            this(field, vector, stored, false);
        }
    }

    public VectorChanges {
        if (main != null) requireOneRow(main);
        set = List.copyOf(set);
        remove = List.copyOf(remove);
        if (main != null && removeMain) {
            throw new IllegalArgumentException("a change sets and removes the main vector");
        }
        // Sorted, so that equal changes have equal log entries.
        setSparse =
                setSparse.isEmpty()
                        ? Map.of()
                        : Collections.unmodifiableMap(new TreeMap<>(setSparse));
        removeSparse = List.copyOf(removeSparse);
    }

    /** Creates changes that do not remove the main vector and keep the named sparse vectors. */
    public VectorChanges(
            @Nullable Vectors main,
            List<Named> set,
            List<String> remove,
            @Nullable SparseVector sparse) {
        this(main, set, remove, sparse, false, Map.of(), List.of());
    }

    /** Returns these changes with a row of a matrix as the main vector, unless they remove it. */
    public VectorChanges withMain(Vectors matrix, int row) {
        if (removeMain) return this;
        var vector = new Vectors(1, matrix.dimension(), matrix.encoding(), matrix.rowData(row));
        return new VectorChanges(vector, set, remove, sparse, false, setSparse, removeSparse);
    }

    /**
     * Returns a row's attachments after these changes. The result may be the argument itself.
     *
     * @param before attachments with the contents of the multivectors that the row {@linkplain
     *     #keeps keeps}
     */
    public EncodedAttachments applyTo(EncodedAttachments before) {
        // The contents are large, so they are copied only once, at the end.
        Map<String, ByteBuffer> contents = before.contents();
        EncodedAttachments after = before.withoutContents();
        for (String field : remove) after = after.withoutNamed(field);
        for (Named named : set) {
            if (named.multivector) {
                ByteBuffer content = MultivectorCodec.encode(named.vector, named.stored);
                contents.put(named.field, content);
                after = after.withMultivectorHeader(named.field, content);
            } else {
                after = after.withNamed(named.field, named.vector, 0, named.stored);
            }
        }
        for (String name : removeSparse) after = after.withoutNamedSparse(name);
        for (Map.Entry<String, SparseVector> each : setSparse.entrySet()) {
            after = after.withNamedSparse(each.getKey(), each.getValue());
        }
        if (removeMain || main != null) after = after.withLacksMain(removeMain);
        if (sparse != null) after = after.withSparse(sparse);
        return contents.isEmpty() ? after : after.withContents(contents);
    }

    /** Returns whether the changes neither replace nor remove the multivector of a field. */
    public boolean keeps(String field) {
        return !remove.contains(field)
                && set.stream().noneMatch(named -> named.multivector && named.field.equals(field));
    }

    /** Returns whether the changes set a multivector. */
    public boolean setsMultivector() {
        return set.stream().anyMatch(Named::multivector);
    }

    /** Returns an upper bound for the number of bytes that are added to a row's attachments. */
    public long addedBytes() {
        long bytes = sparse == null ? 0 : EncodedAttachments.sparseBytes(sparse);
        for (Named named : set) {
            bytes +=
                    named.multivector
                            ? EncodedAttachments.multivectorBytes(
                                    named.field, named.vector, named.stored)
                            : EncodedAttachments.namedBytes(
                                    named.field, named.vector.dimension(), named.stored);
        }
        for (Map.Entry<String, SparseVector> each : setSparse.entrySet()) {
            bytes += EncodedAttachments.namedSparseBytes(each.getKey(), each.getValue());
        }
        return removeMain ? bytes + EncodedAttachments.markerBytes() : bytes;
    }

    private static void requireOneRow(Vectors vector) {
        if (vector.count() != 1) {
            throw new IllegalArgumentException("expected one vector, got " + vector.count());
        }
    }
}
