package io.lynse.engine.collection;

import io.lynse.engine.filter.Filter;
import io.lynse.engine.memtable.Memtable;
import io.lynse.engine.segment.RowLocation;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.change.FieldEditor;
import io.lynse.model.change.NetChange;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.RowChangePreparation;
import io.lynse.model.change.RowChangeRules;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The rows of a {@link RowChange} that meet its conditions. Planning raises every error that can
 * reject the change, so a planned change is applied completely. A plan names each row once, so
 * changing one row does not affect the plan for another.
 *
 * <p>A row whose bytes would stay the same is not written. It still counts in the result and
 * advances the clock, so a replica of a release that rewrites it reaches the same state.
 */
final class RowChangePlan {

    private final RowChange change;
    private final int[] rows;
    private final int matchedRows;
    private final long copiedBytes;

    /** The rows that a sequence writes or deletes. Empty for other changes. */
    private final Map<Integer, NetChange> netChanges;

    private RowChangePlan(
            RowChange change,
            int[] rows,
            int matchedRows,
            long copiedBytes,
            Map<Integer, NetChange> netChanges) {
        this.netChanges = netChanges;
        this.change = change;
        this.rows = rows;
        this.matchedRows = matchedRows;
        this.copiedBytes = copiedBytes;
    }

    RowChange change() {
        return change;
    }

    /** Returns the number of rows whose contents are written. */
    int count() {
        return rows.length;
    }

    /** Returns the index in the change of the n-th row to change. */
    int row(int n) {
        return rows[n];
    }

    /** Returns the effect of a sequence on the n-th row to change. */
    NetChange netChange(int n) {
        return Objects.requireNonNull(netChanges.get(rows[n]));
    }

    /** Returns the rows that get a tombstone after the contents are written. */
    Ids deleted() {
        return change.ids()
                .pick(
                        netChanges.values().stream()
                                .filter(NetChange::deletes)
                                .mapToInt(NetChange::index)
                                .toArray());
    }

    /** Returns the number of rows that meet the conditions, even if they stay the same. */
    int matchedRows() {
        return matchedRows;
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
            case RowChange.Patch _, RowChange.Sequence _ ->
                    Memtable.estimateBytes(
                            change.ids().size(),
                            Math.max(dimension, change.insertedDimension()),
                            elements,
                            addedBytes(RowChangePreparation.vectorChanges(change)));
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
            return switch (change) {
                case RowChange.Replace replace -> plan(table, replace);
                case RowChange.Patch patch -> plan(table, patch);
                case RowChange.Sequence sequence -> plan(table, sequence);
            };
        }

        private RowChangePlan plan(RowTable table, RowChange.Replace replace) throws IOException {
            var selected = new BitSet(replace.ids().size());
            for (int row = 0; row < replace.ids().size(); row++) {
                selected.set(row, replaces(table, replace, row));
            }
            return new RowChangePlan(
                    change, selected.stream().toArray(), selected.cardinality(), 0, Map.of());
        }

        private RowChangePlan plan(RowTable table, RowChange.Patch patch) throws IOException {
            var selected = new BitSet(patch.ids().size());
            int matchedRows = 0;
            long copiedBytes = 0;
            var editor = new FieldEditor();
            for (int row = 0; row < patch.ids().size(); row++) {
                RowLocation live = table.locateLive(patch.ids(), row);
                if (live == null || !matches(live)) continue;
                matchedRows++;
                // The result is computed again when the row is written. The results of all rows may
                // not fit into memory.
                byte[] fields = live.fields();
                byte[] edited = editor.apply(patch.fields(), fields);
                boolean keepsVectors =
                        patch.vectors().isEmpty()
                                || patch.vectors().get(row).equals(VectorChanges.NONE);
                if (keepsVectors && Arrays.equals(fields, edited)) continue;
                selected.set(row);
                copiedBytes += edited.length;
                if (!patch.vectors().isEmpty())
                    RowChangeRules.checkSparseCount(patch.vectors().get(row), live.attachments());
                copiedBytes += live.attachments().completeLength();
            }
            return new RowChangePlan(
                    change, selected.stream().toArray(), matchedRows, copiedBytes, Map.of());
        }

        private RowChangePlan plan(RowTable table, RowChange.Sequence sequence) throws IOException {
            Ids ids = sequence.ids();
            var stepsOfRows = new LinkedHashMap<RowId, List<Integer>>();
            for (int step = 0; step < ids.size(); step++) {
                stepsOfRows.computeIfAbsent(ids.get(step), _ -> new ArrayList<>(1)).add(step);
            }
            var netChanges = new LinkedHashMap<Integer, NetChange>();
            var written = new BitSet(ids.size());
            long copiedBytes = 0;
            var editor = new FieldEditor();
            for (List<Integer> steps : stepsOfRows.values()) {
                RowLocation live = table.locateLive(ids, steps.getFirst());
                if (live != null && !matches(live)) continue;
                NetChange net = NetChange.of(sequence, steps, live != null);
                if (net.writes() || net.deletes()) netChanges.put(net.index(), net);
                if (!net.writes()) continue;

                RowLocation kept = net.replaces() ? null : live;
                byte[] fields = kept == null ? Fields.EMPTY.encoded() : kept.fields();
                EncodedAttachments attached =
                        kept == null ? EncodedAttachments.NONE : kept.attachments();
                byte[] edited = editor.apply(net.fields(), fields);
                boolean keepsVectors =
                        kept != null && net.vectors().stream().allMatch(VectorChanges.NONE::equals);
                if (keepsVectors && Arrays.equals(fields, edited)) continue;
                written.set(net.index());
                copiedBytes += edited.length + attached.completeLength();
                if (net.vectors().stream().anyMatch(each -> !each.setSparse().isEmpty())) {
                    EncodedAttachments _ = net.applyTo(attached);
                }
            }
            return new RowChangePlan(
                    change, written.stream().toArray(), netChanges.size(), copiedBytes, netChanges);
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
