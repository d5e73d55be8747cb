package io.lynse.coordinator.merge;

import io.lynse.memory.RequestMemory;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Merges rows from several shard groups into one order, and copies their vectors and fields into
 * the request's memory.
 */
public final class RowsMerge {

    private RowsMerge() {}

    /** One row in one group's result. */
    private record RowRef(Rows rows, int row) {
        RowId id() {
            return rows.ids().get(row);
        }

        OrderStamp stamp() {
            return rows.stamps()[row];
        }
    }

    private static final Comparator<RowRef> BY_STAMP =
            Comparator.comparing(RowRef::stamp).thenComparing(RowRef::id, RowId.ORDER);

    /** Returns all rows in order of first insertion. */
    public static Rows byStamp(List<Rows> groups, RequestMemory memory) {
        return rows(ordered(groups), memory);
    }

    /** Returns the first {@code n} rows in insertion order. */
    public static Rows head(List<Rows> groups, int n, RequestMemory memory) {
        List<RowRef> refs = ordered(groups);
        return rows(refs.subList(0, Math.min(n, refs.size())), memory);
    }

    /** Returns the last {@code n} rows in insertion order. */
    public static Rows tail(List<Rows> groups, int n, RequestMemory memory) {
        List<RowRef> refs = ordered(groups);
        return rows(refs.subList(Math.max(0, refs.size() - n), refs.size()), memory);
    }

    /** The rows in the requested order, or the first id that no group has. */
    public sealed interface Lookup {
        record All(Rows rows) implements Lookup {}

        record Missing(RowId id) implements Lookup {}
    }

    public static Lookup byIds(List<Rows> groups, Ids ids, RequestMemory memory) {
        Map<RowId, RowRef> found = new HashMap<>();
        for (Rows rows : groups) {
            for (int row = 0; row < rows.size(); row++) {
                found.put(rows.ids().get(row), new RowRef(rows, row));
            }
        }
        var refs = new ArrayList<RowRef>(ids.size());
        for (int i = 0; i < ids.size(); i++) {
            RowRef ref = found.get(ids.get(i));
            if (ref == null) return new Lookup.Missing(ids.get(i));
            refs.add(ref);
        }
        return new Lookup.All(rows(refs, memory));
    }

    private static List<RowRef> ordered(List<Rows> groups) {
        var refs = new ArrayList<RowRef>();
        for (Rows rows : groups) {
            for (int row = 0; row < rows.size(); row++) refs.add(new RowRef(rows, row));
        }
        refs.sort(BY_STAMP);
        return refs;
    }

    private static Rows rows(List<RowRef> refs, RequestMemory memory) {
        return new Rows(
                Ids.of(refs.stream().map(RowRef::id).toList()),
                vectors(refs, memory),
                fields(refs, memory),
                refs.stream().map(RowRef::stamp).toArray(OrderStamp[]::new));
    }

    private static Vectors vectors(List<RowRef> refs, RequestMemory memory) {
        Optional<Vectors> first =
                refs.stream()
                        .map(ref -> ref.rows().vectors())
                        .filter(vectors -> vectors.count() > 0)
                        .findFirst();
        if (first.isEmpty()) return new Vectors(0, 0, ElementType.FLOAT32, ByteBuffer.allocate(0));
        ByteBuffer data = memory.allocate((long) refs.size() * first.get().rowBytes());
        for (RowRef ref : refs) data.put(ref.rows().vectors().rowData(ref.row()));
        return new Vectors(refs.size(), first.get().dimension(), ElementType.FLOAT32, data.flip());
    }

    private static FieldBlock fields(List<RowRef> refs, RequestMemory memory) {
        if (refs.stream().allMatch(ref -> ref.rows().fields().isNone())) return FieldBlock.NONE;
        var fields = new FieldBlock.Builder(refs.size(), memory);
        for (RowRef ref : refs) {
            Fields rowFields = ref.rows().fields().get(ref.row());
            if (rowFields == null) {
                fields.addAbsent();
            } else {
                fields.add(rowFields);
            }
        }
        return fields.build();
    }
}
