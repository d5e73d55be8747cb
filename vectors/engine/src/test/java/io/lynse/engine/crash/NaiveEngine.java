package io.lynse.engine.crash;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.NaiveCollection;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.entry.ApplyResult;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * A reference model of a node's state after a sequence of operations. Each operation takes one LSN.
 */
final class NaiveEngine {

    /** The model of one collection. */
    static final class ModelCollection {
        final CollectionId id;
        final String name;
        final ElementType elements;
        final NaiveCollection rows = new NaiveCollection();
        int dimension;
        boolean hasGraph; // Whether the collection has an L2 graph index.
        @Nullable String description;

        private ModelCollection(Op.Create create) {
            id = create.id();
            name = create.name();
            elements = create.elements();
            dimension = create.dimension();
        }
    }

    final Map<Long, ModelCollection> collections = new TreeMap<>();
    boolean hasDatabase;
    private long lsn;
    private long largestStamp;

    long lsn() {
        return lsn;
    }

    long largestStamp() {
        return largestStamp;
    }

    /**
     * Applies an operation and returns the expected result, or null if the engine should reject it.
     */
    ApplyResult.@Nullable Result apply(Op op) {
        lsn++;
        return switch (op) {
            case Op.CreateDb() -> {
                hasDatabase = true;
                yield new ApplyResult.DatabaseChanged();
            }
            case Op.Create create -> {
                collections.put(create.id().value(), new ModelCollection(create));
                yield new ApplyResult.DatabaseChanged();
            }
            case Op.Drop(CollectionId id) -> {
                collections.remove(id.value());
                yield new ApplyResult.DatabaseChanged();
            }
            case Op.Describe(CollectionId id, String description) -> {
                collection(id).description = description;
                yield new ApplyResult.DatabaseChanged();
            }
            case Op.Index(CollectionId id) -> {
                collection(id).hasGraph = true;
                yield new ApplyResult.DatabaseChanged();
            }
            case Op.Write write -> write(write);
            case Op.Attachment(CollectionId id, AttachmentChange change) -> {
                if (change instanceof AttachmentChange.ChangeRows rows) {
                    largestStamp = Math.max(largestStamp, rows.clock());
                }
                Long changed = change.applyTo(collection(id).rows);
                if (changed == null) yield null;
                yield change instanceof AttachmentChange.Define
                        ? new ApplyResult.DatabaseChanged()
                        : new ApplyResult.RowsChanged(changed);
            }
            case Op.SetTombstones(CollectionId id, List<RowId> ids, boolean deleted) -> {
                ids.forEach(row -> collection(id).rows.mark(row, deleted));
                yield new ApplyResult.RowsMarked();
            }
            case Op.Purge(CollectionId id) ->
                    new ApplyResult.RowsCompacted(collection(id).rows.compact());
        };
    }

    ModelCollection collection(CollectionId id) {
        ModelCollection collection = collections.get(id.value());
        if (collection == null) throw new IllegalArgumentException("there is no collection " + id);
        return collection;
    }

    private ApplyResult.@Nullable Result write(Op.Write write) {
        ModelCollection collection = collection(write.id());
        NaiveCollection rows = collection.rows;
        largestStamp = Math.max(largestStamp, write.clock());
        int dimension = write.vectors()[0].length;
        if (collection.dimension > 0 && collection.dimension != dimension) return null;
        List<RowId> ids =
                write.ids() != null
                        ? write.ids()
                        : LongStream.rangeClosed(1, write.vectors().length)
                                .mapToObj(i -> RowId.of(rows.maxId() + i))
                                .toList();
        if (write.kind() == WriteKind.ADD && ids.stream().anyMatch(rows::has)) return null;
        collection.dimension = dimension;
        for (int row = 0; row < ids.size(); row++) {
            Fields fields = write.fields().isEmpty() ? null : write.fields().get(row);
            rows.upsert(
                    ids.get(row), write.vectors()[row], fields, new OrderStamp(write.clock(), row));
        }
        return new ApplyResult.RowsWritten(io.lynse.model.row.Ids.of(new ArrayList<>(ids)));
    }
}
