package io.lynse.qdrant.point;

import io.lynse.model.change.FieldChange;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.Ids;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;

/** One validated write, ready to run. */
sealed interface PointWrite {
    /** Returns the filter that restricts the write, or null if there is none. */
    @Nullable Condition where();

    /** Returns the changes to the payloads of existing points. */
    default List<FieldChange> fields() {
        return List.of();
    }

    /** Returns the number of operations of the request that this write performs. */
    default int operations() {
        return 1;
    }

    /** Returns whether the write removes points, payload keys or vectors that a filter selects. */
    default boolean deletesByFilter() {
        return false;
    }

    record Upsert(RowChange.Replace rows) implements PointWrite {
        @Override
        public @Nullable Condition where() {
            return rows.where();
        }
    }

    /** Changes points that must exist. */
    record Update(RowChange.Patch patch) implements PointWrite {
        @Override
        public @Nullable Condition where() {
            return patch.where();
        }

        @Override
        public List<FieldChange> fields() {
            return patch.fields();
        }
    }

    /** Makes the same changes to every point that matches; to all points if the filter is null. */
    record UpdateMatching(
            @Nullable Condition where, List<FieldChange> fields, VectorChanges vectors)
            implements PointWrite {
        @Override
        public boolean deletesByFilter() {
            return !fields.stream().allMatch(FieldChange.Set.class::isInstance)
                    || !vectors.equals(VectorChanges.NONE);
        }

        RowChange.Patch of(Ids ids) {
            List<VectorChanges> perRow =
                    vectors.equals(VectorChanges.NONE)
                            ? List.of()
                            : Collections.nCopies(ids.size(), vectors);
            return new RowChange.Patch(ids, fields, perRow, where);
        }
    }

    record Delete(Ids ids) implements PointWrite {
        @Override
        public @Nullable Condition where() {
            return null;
        }
    }

    record DeleteMatching(@Nullable Condition where) implements PointWrite {
        @Override
        public boolean deletesByFilter() {
            return true;
        }
    }

    /** Several writes by id, as {@link WriteMerger} has combined them. */
    record Merged(RowChange.Sequence steps, int operations) implements PointWrite {
        @Override
        public @Nullable Condition where() {
            return null;
        }
    }
}
