package io.lynse.model.change;

import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The combined effect of all steps of a {@link RowChange.Sequence} on one row. The row is written
 * once, however many steps name it.
 *
 * @param index the index in the sequence of one of the row's steps, which supplies the id
 * @param replaces whether the changes apply to an empty row instead of the stored one
 * @param position the position of the first step that wrote a complete row, if there is one
 * @param fields applied in order
 * @param vectors applied in order; one element for each step that still affects the contents
 * @param deletes whether the row has a tombstone afterwards that the steps have set
 */
public record NetChange(
        int index,
        boolean replaces,
        int position,
        List<FieldChange> fields,
        List<VectorChanges> vectors,
        boolean deletes) {

    /**
     * Combines the steps of one row.
     *
     * @param indexes the indexes of the row's steps, in ascending order
     * @param live whether the row exists without a tombstone before the first step
     */
    public static NetChange of(RowChange.Sequence sequence, List<Integer> indexes, boolean live) {
        var fields = new ArrayList<FieldChange>();
        var vectors = new ArrayList<VectorChanges>();
        boolean present = live;
        boolean replaces = false;
        int position = 0;
        for (int index : indexes) {
            ChangeStep step = sequence.steps().get(index);
            if (!step.kind().appliesTo(present)) continue;
            present = step.kind() != ChangeStep.Kind.DELETE;
            if (!present) continue;
            if (step.kind().writesCompleteRow()) {
                if (!replaces) position = step.position();
                replaces = true;
                fields.clear();
                vectors.clear();
            }
            fields.addAll(step.fields());
            vectors.add(sequence.vectors().get(index));
        }
        boolean deletes = !present && (live || replaces);
        return new NetChange(indexes.getFirst(), replaces, position, fields, vectors, deletes);
    }

    /** Returns whether the contents of the row change. A deleted row keeps its last contents. */
    public boolean writes() {
        return !vectors.isEmpty();
    }

    /** Returns the new main vector, which is zeros if it is removed, or null to keep it. */
    public float @Nullable [] main(int dimension) {
        for (VectorChanges each : vectors.reversed()) {
            if (each.removeMain()) return new float[dimension];
            Vectors main = each.main();
            if (main != null) return main.row(0);
        }
        return null;
    }

    /**
     * Returns the attachments after the changes.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if the row gets too many sparse vectors
     */
    public EncodedAttachments applyTo(EncodedAttachments before) {
        EncodedAttachments after = before;
        for (VectorChanges each : vectors) {
            RowChangeRules.checkSparseCount(each, after);
            after = each.applyTo(after);
        }
        return after;
    }
}
