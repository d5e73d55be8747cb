package io.lynse.engine;

import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.field.Fields;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The reference model of a collection: a plain map that is scanned in full. */
public final class NaiveCollection {

    public record Row(RowId id, float[] vector, Fields fields, OrderStamp stamp, boolean deleted) {}

    private static final Comparator<Row> BY_STAMP =
            Comparator.comparing(Row::stamp).thenComparing(Row::id, RowId.ORDER);

    public final Map<RowId, Row> rows = new LinkedHashMap<>();
    public final Map<RowId, SparseVector> sparse = new HashMap<>();
    public final Map<String, Map<RowId, float[]>> named = new TreeMap<>();
    public final Map<RowId, Map<String, SparseVector>> namedSparse = new HashMap<>();
    public final Set<RowId> withoutMain = new HashSet<>();
    public final Map<String, VectorField> vectorFields = new TreeMap<>();
    public final Map<String, byte[]> blobs =
            new TreeMap<>(Comparator.comparing(RowId::of, RowId.ORDER));
    public long rowsEver;
    public long largestIntId = -1;
    public boolean holdsTextIds;

    /** Returns an independent copy of the rows, without attachments and blobs. */
    public NaiveCollection copy() {
        var copy = new NaiveCollection();
        copy.rows.putAll(rows);
        copy.withoutMain.addAll(withoutMain);
        copy.rowsEver = rowsEver;
        copy.largestIntId = largestIntId;
        copy.holdsTextIds = holdsTextIds;
        return copy;
    }

    public boolean has(RowId id) {
        return rows.containsKey(id);
    }

    public void insert(RowId id, float[] vector, @Nullable Fields fields, OrderStamp stamp) {
        rows.put(id, new Row(id, vector, fields == null ? Fields.EMPTY : fields, stamp, false));
        rowsEver++;
        if (id instanceof RowId.IntId(long value)) {
            largestIntId = Math.max(largestIntId, value);
        } else {
            holdsTextIds = true;
        }
    }

    public void upsert(RowId id, float[] vector, @Nullable Fields fields, OrderStamp stamp) {
        Row old = rows.get(id);
        withoutMain.remove(id);
        if (old == null) {
            insert(id, vector, fields, stamp);
        } else {
            rows.put(
                    id,
                    new Row(id, vector, fields == null ? old.fields : fields, old.stamp, false));
        }
    }

    public void mark(RowId id, boolean deleted) {
        rows.computeIfPresent(
                id, (same, row) -> new Row(id, row.vector, row.fields, row.stamp, deleted));
    }

    public long compact() {
        long before = rows.size();
        rows.values().removeIf(Row::deleted);
        sparse.keySet().retainAll(rows.keySet());
        namedSparse.keySet().retainAll(rows.keySet());
        withoutMain.retainAll(rows.keySet());
        named.values().forEach(vectors -> vectors.keySet().retainAll(rows.keySet()));
        return before - rows.size();
    }

    public long maxId() {
        return Math.max(largestIntId, rowsEver - 1);
    }

    public List<Row> inOrder() {
        return rows.values().stream().sorted(BY_STAMP).toList();
    }

    public List<Row> deleted() {
        return inOrder().stream().filter(Row::deleted).toList();
    }

    /** Returns the rows that a search of the main vector can find. */
    public List<Row> searchable() {
        return live().stream().filter(row -> !withoutMain.contains(row.id)).toList();
    }

    public List<Row> live() {
        return rows.values().stream().filter(row -> !row.deleted).toList();
    }
}
