package io.lynse.http.scope;

import io.lynse.backend.Backend;
import io.lynse.backend.BlobOperations;
import io.lynse.backend.FilterOperations;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.ReadOperations;
import io.lynse.backend.SearchOperations;
import io.lynse.backend.TextOperations;
import io.lynse.backend.ValueOperations;
import io.lynse.backend.VectorFieldOperations;
import io.lynse.backend.WriteOperations;
import io.lynse.http.quota.StorageQuotas;
import io.lynse.http.quota.WriteSizes;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.SparseWeighting;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.change.RowChange;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WholeRow;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.search.Hits;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.Query;
import io.lynse.model.search.ValueCount;
import io.lynse.model.search.ValueOrder;
import io.lynse.model.text.TextQuery;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits a {@link Backend} to the databases and collections of the current caller, and to its
 * storage quotas.
 *
 * <p>A new operation does not compile until it has an access rule here or in {@link ScopedCatalog}.
 * The default methods of the interfaces only call checked operations, so they need no rule. An
 * operation that a backend implements must therefore be abstract.
 */
public final class ScopedBackend
        implements WriteOperations,
                SearchOperations,
                ReadOperations,
                MaintenanceOperations,
                VectorFieldOperations,
                TextOperations,
                BlobOperations,
                FilterOperations,
                ValueOperations {
    private final Backend all;
    private final ScopedCatalog catalog;
    private final StorageQuotas quotas;

    private ScopedBackend(Backend all, StorageQuotas quotas) {
        this.quotas = quotas;
        this.all = all;
        this.catalog = new ScopedCatalog(all.catalog(), quotas);
    }

    public static Backend of(Backend all, StorageQuotas quotas) {
        var data = new ScopedBackend(all, quotas);
        return new Backend(data.catalog, data, data, data, data, data, data, data, data, data);
    }

    private CollectionName allowed(CollectionName name) {
        return catalog.allowed(name);
    }

    /** Checks the name and the quotas, and then runs a write that adds data. */
    private <T> T store(CollectionName name, LongSupplier bytes, Supplier<T> write) {
        CollectionName checked = allowed(name);
        return quotas.write(() -> all.catalog().resolve(checked), bytes, write);
    }

    @Override
    public Ids write(
            CollectionName name,
            RowBatch batch,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline) {
        return store(
                name,
                () -> WriteSizes.of(batch),
                () -> all.writes().write(name, batch, key, memory, deadline));
    }

    @Override
    public void setDeleted(
            CollectionName name,
            Ids ids,
            boolean deleted,
            @Nullable IdempotencyKey key,
            Deadline deadline) {
        all.writes().setDeleted(allowed(name), ids, deleted, key, deadline);
    }

    @Override
    public long change(
            CollectionName name,
            RowChange change,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline) {
        return store(
                name,
                () -> WriteSizes.of(change),
                () -> all.writes().change(name, change, key, memory, deadline));
    }

    @Override
    public boolean acceptsSequences(CollectionName name) {
        return all.writes().acceptsSequences(allowed(name));
    }

    @Override
    public SearchResult search(
            CollectionName name,
            Query query,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.search().search(allowed(name), query, memory, reading, deadline);
    }

    @Override
    public BatchSearchResult batchSearch(
            CollectionName name,
            Vectors queries,
            Query.Options options,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.search().batchSearch(allowed(name), queries, options, memory, reading, deadline);
    }

    @Override
    public Hits score(
            CollectionName name,
            ScoreRequest request,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.search().score(allowed(name), request, memory, reading, deadline);
    }

    @Override
    public Rows read(
            CollectionName name,
            RowSelection selection,
            boolean withVectors,
            boolean withFields,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.reads()
                .read(allowed(name), selection, withVectors, withFields, memory, reading, deadline);
    }

    @Override
    public List<String> fieldNames(
            CollectionName name, RequestMemory memory, ReadContext reading, Deadline deadline) {
        return all.reads().fieldNames(allowed(name), memory, reading, deadline);
    }

    @Override
    public boolean hasRow(CollectionName name, Ids id, ReadContext reading, Deadline deadline) {
        return all.reads().hasRow(allowed(name), id, reading, deadline);
    }

    @Override
    public CollectionStats stats(
            CollectionName name, boolean withFieldNames, ReadContext reading, Deadline deadline) {
        return all.reads().stats(allowed(name), withFieldNames, reading, deadline);
    }

    @Override
    public CollectionPart indexProgress(CollectionName name, Deadline deadline) {
        return all.reads().indexProgress(allowed(name), deadline);
    }

    @Override
    public void setIndex(
            CollectionName name,
            @Nullable IndexMode mode,
            IndexParameters parameters,
            Deadline deadline) {
        all.maintenance().setIndex(allowed(name), mode, parameters, deadline);
    }

    @Override
    public void requestIndex(
            CollectionName name, IndexMode mode, IndexParameters parameters, Deadline deadline) {
        all.maintenance().requestIndex(allowed(name), mode, parameters, deadline);
    }

    @Override
    public long compact(CollectionName name, Deadline deadline) {
        return all.maintenance().compact(allowed(name), deadline);
    }

    @Override
    public void persist(CollectionName name, Durability durability, Deadline deadline) {
        all.maintenance().persist(allowed(name), durability, deadline);
    }

    @Override
    public StoragePath storagePath(CollectionName name, Deadline deadline) {
        return all.maintenance().storagePath(allowed(name), deadline);
    }

    @Override
    public List<VectorField> listVectorFields(CollectionName name) {
        return all.vectorFields().listVectorFields(allowed(name));
    }

    @Override
    public void createVectorField(CollectionName name, VectorField field, Deadline deadline) {
        all.vectorFields().createVectorField(allowed(name), field, deadline);
    }

    @Override
    public void setVectorFieldIndex(
            CollectionName name,
            String field,
            IndexMode mode,
            IndexParameters parameters,
            Deadline deadline) {
        all.vectorFields().setVectorFieldIndex(allowed(name), field, mode, parameters, deadline);
    }

    @Override
    public void attach(
            CollectionName name,
            AttachmentBatch batch,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline) {
        boolean _ =
                store(
                        name,
                        () -> WriteSizes.of(batch),
                        () -> {
                            all.vectorFields().attach(name, batch, key, memory, deadline);
                            return true;
                        });
    }

    @Override
    public SearchResult searchVectorField(
            CollectionName name,
            String field,
            Query query,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.vectorFields()
                .searchVectorField(allowed(name), field, query, memory, reading, deadline);
    }

    @Override
    public Hits searchSparse(
            CollectionName name,
            @Nullable String field,
            SparseVector query,
            SparseWeighting weighting,
            Query.Options options,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.vectorFields()
                .searchSparse(
                        allowed(name), field, query, weighting, options, memory, reading, deadline);
    }

    @Override
    public SparseVector weighSparse(
            CollectionName name,
            @Nullable String field,
            SparseVector query,
            @Nullable Condition corpus,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.vectorFields()
                .weighSparse(allowed(name), field, query, corpus, memory, reading, deadline);
    }

    @Override
    public Hits searchText(
            CollectionName name,
            TextQuery query,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.text().searchText(allowed(name), query, memory, reading, deadline);
    }

    @Override
    public void writeBlob(
            CollectionName name,
            String key,
            ByteBuffer content,
            RequestMemory memory,
            Deadline deadline) {
        boolean _ =
                store(
                        name,
                        () -> (long) key.length() + content.remaining(),
                        () -> {
                            all.blobs().writeBlob(name, key, content, memory, deadline);
                            return true;
                        });
    }

    @Override
    public Optional<ByteBuffer> readBlob(
            CollectionName name,
            String key,
            BlobRange range,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.blobs().readBlob(allowed(name), key, range, memory, reading, deadline);
    }

    @Override
    public boolean deleteBlob(CollectionName name, String key, Deadline deadline) {
        return all.blobs().deleteBlob(allowed(name), key, deadline);
    }

    @Override
    public List<String> listBlobKeys(
            CollectionName name,
            @Nullable String after,
            int limit,
            ReadContext reading,
            Deadline deadline) {
        return all.blobs().listBlobKeys(allowed(name), after, limit, reading, deadline);
    }

    @Override
    public RowPage readPage(
            CollectionName name,
            PageRequest request,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.filters().readPage(allowed(name), request, memory, reading, deadline);
    }

    @Override
    public long count(
            CollectionName name,
            RowScope scope,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.filters().count(allowed(name), scope, memory, reading, deadline);
    }

    @Override
    public long deleteMatching(CollectionName name, Ids ids, Condition where, Deadline deadline) {
        return all.filters().deleteMatching(allowed(name), ids, where, deadline);
    }

    @Override
    public List<WholeRow> readWholeRows(
            CollectionName name,
            WholeRowRequest request,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.filters().readWholeRows(allowed(name), request, memory, reading, deadline);
    }

    @Override
    public List<ValueCount> facet(
            CollectionName name,
            String path,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.values().facet(allowed(name), path, where, limit, memory, reading, deadline);
    }

    @Override
    public List<OrderedId> orderBy(
            CollectionName name,
            ValueOrder order,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return all.values().orderBy(allowed(name), order, where, limit, memory, reading, deadline);
    }
}
