package io.lynse.qdrant.point;

import io.lynse.memory.RequestMemory;
import io.lynse.model.change.ChangeStep;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.field.Fields;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges consecutive writes by id into one {@link RowChange.Sequence}, which has the result of
 * running them in order. A write with a filter is never merged, because the filter must see the
 * result of the earlier writes.
 */
final class WriteMerger {
    /**
     * The limit for the estimated size of a merged write. It also keeps the merged field changes of
     * a row within {@link FieldChange#RESULT_BYTES_MAX}.
     */
    static final long BYTES_MAX = 16 << 20;

    /** Each change to a row's vectors copies its other vectors, on the apply thread. */
    static final int VECTOR_CHANGES_PER_ROW_MAX = 100;

    private static final int STEP_BYTES = 128;

    private final int dimension;
    private final RequestMemory memory;
    private final List<PointWrite> merged = new ArrayList<>();
    private final List<PointWrite> pending = new ArrayList<>();
    private final Map<RowId, Integer> vectorChanges = new HashMap<>();
    private long pendingBytes;

    private WriteMerger(int dimension, RequestMemory memory) {
        this.dimension = dimension;
        this.memory = memory;
    }

    /**
     * Returns writes with the same effect. A write without a neighbor to merge with is unchanged.
     *
     * @param dimension the dimension of the collection's main vector, which must be set
     */
    static List<PointWrite> merge(List<PointWrite> writes, int dimension, RequestMemory memory) {
        var merger = new WriteMerger(dimension, memory);
        writes.forEach(merger::add);
        merger.flush();
        return merger.merged;
    }

    private void add(PointWrite write) {
        long bytes = write.where() == null ? bytes(write) : Long.MAX_VALUE;
        if (bytes > BYTES_MAX - pendingBytes) flush();
        if (bytes > BYTES_MAX) {
            merged.add(write);
            return;
        }
        pending.add(write);
        pendingBytes += bytes;
        if (write instanceof PointWrite.Update(RowChange.Patch patch)
                && !patch.vectors().isEmpty()) {
            int most = 0;
            for (RowId id : patch.ids().toList()) {
                most = Math.max(most, vectorChanges.merge(id, 1, Integer::sum));
            }
            if (most >= VECTOR_CHANGES_PER_ROW_MAX) flush();
        }
    }

    /** Returns the estimated size of a write's steps, or the maximum if it has no such form. */
    private static long bytes(PointWrite write) {
        return switch (write) {
            case PointWrite.Upsert(RowChange.Replace replace) ->
                    (long) STEP_BYTES * replace.ids().size()
                            + replace.rows().vectors().data().remaining()
                            + replace.rows().fields().bytes().remaining()
                            + bytes(replace.attachments());
            case PointWrite.Update(RowChange.Patch patch) ->
                    (STEP_BYTES + FieldChange.encodedBytes(patch.fields())) * patch.ids().size()
                            + bytes(patch.vectors());
            case PointWrite.Delete(Ids ids) -> (long) STEP_BYTES * ids.size();
            case PointWrite.UpdateMatching _, PointWrite.DeleteMatching _, PointWrite.Merged _ ->
                    Long.MAX_VALUE;
        };
    }

    private static long bytes(List<VectorChanges> changes) {
        long bytes = 0;
        for (VectorChanges each : changes) {
            Vectors main = each.main();
            bytes += each.addedBytes() + (main == null ? 0 : main.rowBytes());
            bytes += (long) STEP_BYTES * (each.remove().size() + each.removeSparse().size());
        }
        return bytes;
    }

    private void flush() {
        if (pending.size() > 1) {
            memory.countHeap(pendingBytes);
            var steps = new Steps();
            pending.forEach(steps::add);
            merged.add(
                    new PointWrite.Merged(
                            new RowChange.Sequence(
                                    Ids.of(steps.ids), steps.steps, steps.vectors, dimension, null),
                            pending.size()));
        } else {
            merged.addAll(pending);
        }
        pending.clear();
        vectorChanges.clear();
        pendingBytes = 0;
    }

    /** Collects one step for each point of each write. */
    private static final class Steps {
        private final List<RowId> ids = new ArrayList<>();
        private final List<ChangeStep> steps = new ArrayList<>();
        private final List<VectorChanges> vectors = new ArrayList<>();

        void add(PointWrite write) {
            switch (write) {
                case PointWrite.Upsert(RowChange.Replace replace) -> addRows(replace);
                case PointWrite.Update(RowChange.Patch patch) -> {
                    for (int row = 0; row < patch.ids().size(); row++) {
                        add(
                                patch.ids().get(row),
                                ChangeStep.Kind.PATCH,
                                patch.fields(),
                                of(patch.vectors(), row));
                    }
                }
                case PointWrite.Delete(Ids deleted) -> {
                    for (RowId id : deleted.toList()) {
                        add(id, ChangeStep.Kind.DELETE, List.of(), VectorChanges.NONE);
                    }
                }
                case PointWrite.UpdateMatching _,
                        PointWrite.DeleteMatching _,
                        PointWrite.Merged _ ->
                        throw new IllegalArgumentException("the write cannot be merged");
            }
        }

        private void addRows(RowChange.Replace replace) {
            RowBatch rows = replace.rows();
            for (int row = 0; row < rows.count(); row++) {
                Fields fields = rows.fields().get(row);
                add(
                        replace.ids().get(row),
                        ChangeStep.Kind.of(replace.presence()),
                        fields == null ? List.of() : List.of(new FieldChange.Overwrite(fields)),
                        of(replace.attachments(), row).withMain(rows.vectors(), row));
            }
        }

        private void add(
                RowId id, ChangeStep.Kind kind, List<FieldChange> fields, VectorChanges changes) {
            ids.add(id);
            steps.add(new ChangeStep(kind, fields, steps.size()));
            vectors.add(changes);
        }

        private static VectorChanges of(List<VectorChanges> perRow, int row) {
            return perRow.isEmpty() ? VectorChanges.NONE : perRow.get(row);
        }
    }
}
