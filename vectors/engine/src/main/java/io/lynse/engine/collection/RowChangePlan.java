package io.lynse.engine.collection;

import io.lynse.engine.filter.Filter;
import io.lynse.engine.memtable.Memtable;
import io.lynse.engine.memtable.RowLocation;
import io.lynse.model.Condition;
import io.lynse.model.ElementType;
import io.lynse.model.change.FieldEditor;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.RowChangeRules;
import io.lynse.model.change.VectorChanges;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;

/**
 * The rows of a {@link RowChange} that meet its conditions. Planning raises every error that can
 * reject the change, so a planned change is applied completely. The ids are distinct, so changing
 * one row does not affect the plan for another.
 */
final class RowChangePlan {

    private final RowChange change;
    private final int[] rows;
    private final long copiedBytes;

    private RowChangePlan(RowChange change, int[] rows, long copiedBytes) {
        this.change = change;
        this.rows = rows;
        this.copiedBytes = copiedBytes;
    }

    RowChange change() {
        return change;
    }

    /** Returns the number of rows to change. */
    int count() {
        return rows.length;
    }

    /** Returns the index in the change of the n-th row to change. */
    int row(int n) {
        return rows[n];
    }

    /**
     * Returns the size of the fields and stored attachments that a patch copies to the memtable.
     */
    long copiedBytes() {
        return copiedBytes;
    }

    /** Estimates the memtable memory that a change needs, without {@link #copiedBytes}. */
    static long estimateBytes(RowChange change, int dimension, ElementType elements) {
        return switch (change) {
            case RowChange.Replace replace ->
                    RowTable.estimateBytes(replace.rows(), elements)
                            + Memtable.estimateBytes(
                                    0, 0, elements, addedBytes(replace.attachments()));
            case RowChange.Patch patch ->
                    Memtable.estimateBytes(
                            patch.ids().size(), dimension, elements, addedBytes(patch.vectors()));
        };
    }

    private static long addedBytes(List<VectorChanges> changes) {
        return changes.stream().mapToLong(VectorChanges::addedBytes).sum();
    }

    /** Evaluates the conditions of one change. */
    static final class Planner {

        private final RowChange change;
        private final Filter.@Nullable StoredRowTest filter;

        /**
         * @throws io.lynse.error.LynseException InvalidArgument if the filter is invalid
         */
        Planner(RowChange change) {
            this.change = change;
            Condition where = change.where();
            filter = where == null ? null : Filter.of(where).storedRowTest();
        }

        /**
         * Plans the change without modifying the table.
         *
         * @throws io.lynse.error.LynseException InvalidArgument if a row would get invalid fields
         */
        RowChangePlan plan(RowTable table) throws IOException {
            int count = change.ids().size();
            var selected = new BitSet(count);
            long copiedBytes = 0;
            var editor = new FieldEditor();
            for (int row = 0; row < count; row++) {
                switch (change) {
                    case RowChange.Replace replace ->
                            selected.set(row, replaces(table, replace, row));
                    case RowChange.Patch patch -> {
                        RowLocation live = table.locateLive(patch.ids(), row);
                        if (live == null || !matches(live)) continue;
                        selected.set(row);
                        // The result is computed again when the row is written. The results of all
                        // rows may not fit into memory.
                        copiedBytes += editor.apply(patch.fields(), live.fields()).length;
                        if (!patch.vectors().isEmpty())
                            RowChangeRules.checkSparseCount(
                                    patch.vectors().get(row), live.attachments());
                        copiedBytes += live.attachments().length();
                    }
                }
            }
            return new RowChangePlan(change, selected.stream().toArray(), copiedBytes);
        }

        private boolean replaces(RowTable table, RowChange.Replace replace, int row)
                throws IOException {
            Presence presence = replace.presence();
            if (presence == Presence.ANY && filter == null) return true;
            RowLocation live = table.locateLive(replace.ids(), row);
            if (live == null) return presence != Presence.PRESENT;
            return presence != Presence.ABSENT && matches(live);
        }

        private boolean matches(RowLocation live) throws IOException {
            return filter == null || filter.matches(live);
        }
    }
}
