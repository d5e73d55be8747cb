package io.lynse.snapshots;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/** Creates one hidden collection from a verified source, in batches of bounded size. */
final class CollectionLoader {
    private static final Logger log = LoggerFactory.getLogger(CollectionLoader.class);

    private static final int BATCH_BYTES = 4 << 20;
    private static final int BATCH_ROWS_MAX = 8192;

    private final Backend backend;
    private final BackendCalls calls;
    private final CollectionName name;
    private final CollectionSource source;
    private final CollectionDefinition definition;
    private final Map<String, String> properties;

    private final List<PortableRow> batch = new ArrayList<>();
    private long batchBytes;

    CollectionLoader(
            Backend backend, BackendCalls calls, CollectionName name, CollectionSource source) {
        this.backend = backend;
        this.calls = calls;
        this.name = name;
        this.source = source;

        this.definition = source.definition().supportedAt(backend.catalog().enabledFormatLevel());
        this.properties = new TreeMap<>(definition.properties().values());
        properties.remove(CollectionProperties.RESTORING);
    }

    /**
     * Creates and fills the collection, and returns its id.
     *
     * @param shards the number of shard groups, or 0 for the default
     */
    CollectionId load(int shards) {
        CollectionSpec spec = definition.spec().withShards(shards);
        IndexMode mode = definition.indexMode();
        // Only the creation can give an approximate index to a collection without rows.
        IndexMode initialMode = source.rowCount() == 0 && !properties.isEmpty() ? mode : null;
        CollectionId id = calls.get((_, deadline) -> create(spec, initialMode, deadline)).id();
        for (VectorField field : definition.vectorFields()) {
            calls.run((_, deadline) ->
                    backend.vectorFields().createVectorField(name, field, deadline));
        }
        removeVectors();
        source.readRows(this::add);
        flush();
        source.readBlobs(this::writeBlob);
        if (mode != null && initialMode == null)
            calls.run((_, deadline) -> setIndex(mode, deadline));
        if (!properties.isEmpty()) {
            calls.run((_, deadline) ->
                    backend.catalog().updateProperties(name, properties, List.of(), deadline));
        }
        return id;
    }

    private CollectionInfo create(
            CollectionSpec spec, @Nullable IndexMode mode, Deadline deadline) {
        CatalogOperations catalog = backend.catalog();
        if (mode == null || catalog.collectionExists(name))
            return catalog.openCollection(name, spec, false, deadline);
        return catalog.createCollection(
                name,
                new io.lynse.model.collection.CollectionDefinition(
                        spec, mode, definition.indexParameters(), List.of(), Map.of()),
                deadline);
    }

    /** This precedes the rows, so that their segments use no space for a removed main vector. */
    private void removeVectors() {
        var removal = RemovedVectors.of(definition.properties()).removal().set().values();
        if (removal.isEmpty()) return;
        calls.run((_, deadline) ->
                backend.catalog().updateProperties(name, removal, List.of(), deadline));
        properties.keySet().removeAll(removal.keySet());
    }

    private void add(PortableRow row) {
        batch.add(row);
        batchBytes += row.bytes();
        if (batchBytes >= BATCH_BYTES || batch.size() >= BATCH_ROWS_MAX) flush();
    }

    private void flush() {
        if (batch.isEmpty()) return;
        writeRows();
        List<PortableRow> sparse = select(row -> row.attachments().sparse().size() > 0);
        attach(
                new AttachmentBatch.Sparse(
                        ids(sparse),
                        sparse.stream().map(row -> row.attachments().sparse()).toList()));
        for (VectorField field : definition.vectorFields()) {
            List<PortableRow> rows =
                    select(row -> row.attachments().named().containsKey(field.name()));
            float[][] vectors =
                    rows.stream()
                            .map(row -> row.attachments().named().get(field.name()))
                            .toArray(float[][]::new);
            attach(new AttachmentBatch.Named(ids(rows), field.name(), Vectors.of(vectors)));
        }
        Ids deleted = ids(select(PortableRow::deleted));
        if (deleted.size() > 0) {
            calls.run((_, deadline) ->
                    backend.writes().setDeleted(name, deleted, true, null, deadline));
        }
        batch.clear();
        batchBytes = 0;
    }

    private void writeRows() {
        IdempotencyKey key = newKey();
        CollectionSpec spec = definition.spec();
        calls.run((memory, deadline) -> {
            ByteBuffer data = memory.allocate((long) batch.size() * definition.vectorBytes());
            var fields = new FieldBlock.Builder(batch.size(), memory);
            for (PortableRow row : batch) {
                data.put(row.vector());
                Fields rowFields = row.fields();
                if (rowFields == null) {
                    fields.addAbsent();
                } else {
                    fields.add(rowFields);
                }
            }
            var vectors =
                    new Vectors(batch.size(), spec.dimension(), spec.elementType(), data.flip());
            var rows = new RowBatch(WriteKind.ADD, vectors, ids(batch), fields.build());
            if (batch.stream().anyMatch(row -> row.attachments().needsRowChange())) {
                long _ = backend.writes().change(name, insertion(rows), key, memory, deadline);
            } else {
                Ids _ = backend.writes().write(name, rows, key, memory, deadline);
            }
        });
    }

    /** Inserts the batch together with the attachments that cannot be attached later. */
    private RowChange insertion(RowBatch rows) {
        List<VectorChanges> attachments =
                batch.stream()
                        .map(PortableRow::attachments)
                        .map(row ->
                                new VectorChanges(
                                        null,
                                        multivectors(row),
                                        List.of(),
                                        null,
                                        row.lacksMain(),
                                        row.namedSparse(),
                                        List.of()))
                        .toList();
        return new RowChange.Replace(rows, attachments, Presence.ABSENT, null);
    }

    private static List<VectorChanges.Named> multivectors(RowAttachments row) {
        return row.multivectors().entrySet().stream()
                .map(each ->
                        new VectorChanges.Named(
                                each.getKey(), each.getValue(), each.getValue().encoding(), true))
                .toList();
    }

    private void attach(AttachmentBatch attachments) {
        if (attachments.ids().size() == 0) return;
        IdempotencyKey key = newKey();
        calls.run((memory, deadline) ->
                backend.vectorFields().attach(name, attachments, key, memory, deadline));
    }

    private void writeBlob(String key, byte[] content) {
        calls.run((memory, deadline) ->
                backend.blobs().writeBlob(name, key, ByteBuffer.wrap(content), memory, deadline));
    }

    private void setIndex(IndexMode mode, Deadline deadline) {
        if (mode.approximate() && source.rowCount() == 0) {
            // An approximate index requires rows. A flat index keeps the metric.
            backend.maintenance()
                    .setIndex(name, IndexMode.flat(mode.metric()), IndexParameters.NONE, deadline);
            return;
        }
        try {
            backend.maintenance().setIndex(name, mode, definition.indexParameters(), deadline);
        } catch (LynseException failed) {
            // Once the mode is stored, a slow or failed build is no reason to discard the rows.
            // Searches are exact until the index is built.
            if (!mode.equals(backend.catalog().describeCollection(name).indexMode())) throw failed;
            log.atWarn()
                    .addKeyValue("database", name.database())
                    .addKeyValue("collection", name.collection())
                    .addKeyValue("cause", failed.getMessage())
                    .log("collection restored, but its index is not built yet");
        }
    }

    private List<PortableRow> select(Predicate<PortableRow> condition) {
        return batch.stream().filter(condition).toList();
    }

    private static Ids ids(List<PortableRow> rows) {
        return Ids.of(rows.stream().map(PortableRow::id).toList());
    }

    /** Returns a key that makes the retries of one write safe. */
    private static IdempotencyKey newKey() {
        return new IdempotencyKey("restore-" + UUID.randomUUID());
    }
}
