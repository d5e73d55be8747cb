package io.lynse.model.change;

import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.ByteRuns;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * A conditional change to some rows, which one shard group applies atomically. A deleted row counts
 * as absent. Rows that fail a condition are skipped. {@link RowChangeRules} validates a change.
 */
public sealed interface RowChange {

    /** Returns the ids of the rows. They must be distinct, except in a {@link Sequence}. */
    Ids ids();

    /** Returns the filter that an existing row must match before the change, or null for none. */
    @Nullable Condition where();

    /**
     * Returns the part for one shard group. The rows keep their positions in the request.
     *
     * @param rows the row indexes, in ascending order
     */
    RowChange select(int[] rows);

    /** Returns the dimension of the rows that the change may insert, or 0 if it inserts none. */
    int insertedDimension();

    /** Returns the distinct ids of the rows that the change may insert. */
    default Ids insertedIds() {
        return insertedDimension() == 0 ? Ids.NONE : ids();
    }

    /** Returns the {@link FormatLevel} that a member needs to apply the change. */
    default FormatLevel formatLevel() {
        if (RowChangePreparation.vectorChanges(this).stream()
                .anyMatch(VectorChanges::setsMultivector)) {
            return FormatLevel.SCORERS;
        }
        return Condition.formatLevel(FormatLevel.ROW_CHANGES, where());
    }

    /**
     * Writes complete rows. A row inherits no fields or attachments from its previous version.
     *
     * @param rows the rows, with ids. The batch's kind is ignored, and absent fields are empty.
     * @param attachments one element per row, or none
     * @param where applies only to rows that are present
     */
    record Replace(
            RowBatch rows,
            List<VectorChanges> attachments,
            Presence presence,
            @Nullable Condition where)
            implements RowChange {

        public Replace {
            if (rows.ids() == null) throw new IllegalArgumentException("the rows have no ids");
            attachments = perRow(attachments, rows.count());
            if (attachments.stream().anyMatch(each -> each.main() != null)) {
                throw new IllegalArgumentException("a row has two main vectors");
            }
        }

        @Override
        public Ids ids() {
            return Objects.requireNonNull(rows.ids());
        }

        @Override
        public int insertedDimension() {
            return presence == Presence.PRESENT ? 0 : rows.vectors().dimension();
        }

        @Override
        public Replace select(int[] selected) {
            if (selected.length == rows.count()) return this;
            Vectors all = rows.vectors();
            var batch =
                    new RowBatch(
                            rows.kind(),
                            new Vectors(
                                    selected.length,
                                    all.dimension(),
                                    all.encoding(),
                                    copy(all.bytes(selected))),
                            ids().pick(selected),
                            FieldBlock.checked(
                                    copy(rows.fields().bytes(selected)), selected.length),
                            Arrays.stream(selected).map(rows::position).toArray());
            return new Replace(batch, pick(attachments, selected), presence, where);
        }
    }

    /**
     * Changes parts of the rows that are present, and keeps their other parts.
     *
     * @param fields applied in order to every row
     * @param vectors one element per row, or none
     */
    record Patch(
            Ids ids,
            List<FieldChange> fields,
            List<VectorChanges> vectors,
            @Nullable Condition where)
            implements RowChange {

        public Patch {
            fields = List.copyOf(fields);
            vectors = perRow(vectors, ids.size());
        }

        @Override
        public int insertedDimension() {
            return 0;
        }

        @Override
        public Patch select(int[] selected) {
            if (selected.length == ids.size()) return this;
            return new Patch(ids.pick(selected), fields, pick(vectors, selected), where);
        }
    }

    /**
     * Applies steps in order, each to one row. An id may occur in several steps.
     *
     * @param ids one element per step
     * @param vectors one element per step. A step that writes a complete row sets or removes the
     *     main vector.
     * @param dimension the dimension of the rows that the steps may insert
     * @param where if a present row does not match before the first step, all its steps are skipped
     */
    record Sequence(
            Ids ids,
            List<ChangeStep> steps,
            List<VectorChanges> vectors,
            int dimension,
            @Nullable Condition where)
            implements RowChange {

        public Sequence {
            steps = List.copyOf(steps);
            vectors = List.copyOf(vectors);
            if (steps.size() != ids.size() || vectors.size() != ids.size()) {
                throw new IllegalArgumentException("each id needs a step and its vectors");
            }
            for (int i = 0; i < steps.size(); i++) {
                ChangeStep.Kind kind = steps.get(i).kind();
                Vectors main = vectors.get(i).main();
                if (kind.writesCompleteRow() && main == null && !vectors.get(i).removeMain()) {
                    throw new IllegalArgumentException("a complete row has no main vector");
                }
                if (kind.mayInsert()
                        && (dimension < 1 || dimension > CollectionSpec.DIMENSION_MAX)) {
                    throw new IllegalArgumentException("invalid dimension " + dimension);
                }
            }
        }

        @Override
        public FormatLevel formatLevel() {
            return FormatLevel.SCORERS;
        }

        @Override
        public int insertedDimension() {
            return steps.stream().anyMatch(step -> step.kind().mayInsert()) ? dimension : 0;
        }

        @Override
        public Ids insertedIds() {
            return Ids.of(
                    IntStream.range(0, steps.size())
                            .filter(i -> steps.get(i).kind().mayInsert())
                            .mapToObj(ids::get)
                            .distinct()
                            .toList());
        }

        @Override
        public Sequence select(int[] selected) {
            if (selected.length == ids.size()) return this;
            return new Sequence(
                    ids.pick(selected),
                    Arrays.stream(selected).mapToObj(steps::get).toList(),
                    pick(vectors, selected),
                    dimension,
                    where);
        }
    }

    private static List<VectorChanges> perRow(List<VectorChanges> changes, int rows) {
        if (!changes.isEmpty() && changes.size() != rows) {
            throw new IllegalArgumentException("vectors length must match ids length");
        }
        return List.copyOf(changes);
    }

    private static List<VectorChanges> pick(List<VectorChanges> changes, int[] rows) {
        return changes.isEmpty() ? changes : Arrays.stream(rows).mapToObj(changes::get).toList();
    }

    private static ByteBuffer copy(ByteRuns runs) {
        ByteBuffer copy = ByteBuffer.allocate(runs.size());
        runs.writeTo(copy);
        return copy.flip();
    }
}
