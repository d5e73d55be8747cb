package io.lynse.coordinator.database;

import io.lynse.coordinator.collection.Catalog;
import io.lynse.coordinator.search.ReadService;
import io.lynse.coordinator.write.WriteService;
import io.lynse.http.backend.WriteOperations;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.CollectionName;
import io.lynse.model.Deadline;
import io.lynse.model.IdempotencyKey;
import io.lynse.model.Ids;
import io.lynse.model.Reading;
import io.lynse.model.RowBatch;
import org.jspecify.annotations.Nullable;

/** Resolves the collection name and writes through {@link WriteService}. Retries if the collection was replaced. */
final class ClusterWrites implements WriteOperations {

    /** What a row of a batch takes on the heap beside its vector and fields: ids, places and bounds, in the request and in what is sent. */
    private static final long ROW_BYTES = 128;

    /** The same for a row of a batch in which there are text ids. */
    private static final long TEXT_ROW_BYTES = 384;

    private final Catalog catalog;
    private final WriteService writes;
    private final ReadService reads;

    ClusterWrites(Catalog catalog, WriteService writes, ReadService reads) {
        this.catalog = catalog;
        this.writes = writes;
        this.reads = reads;
    }

    @Override
    public Ids write(CollectionName name, RowBatch batch, @Nullable IdempotencyKey key, RequestMemory memory, Deadline deadline) {
        memory.countHeap(batch.count() * (batch.ids() instanceof Ids.Mixed ? TEXT_ROW_BYTES : ROW_BYTES));
        return catalog.on(name, batch.vectors().dimension(), collection -> writes.write(
                collection, batch, key, memory, () -> lowestFreeId(collection, deadline), deadline));
    }

    /** Of the integer ids; the last one for good, if it is taken: none is given then. */
    private long lowestFreeId(CollectionImage collection, Deadline deadline) {
        long highest = reads.stats(collection, false, Reading.usual(), deadline).maxId();
        return highest == Long.MAX_VALUE ? highest : highest + 1;
    }

    @Override
    public void setDeleted(CollectionName name, Ids ids, boolean deleted, @Nullable IdempotencyKey key, Deadline deadline) {
        catalog.on(name, collection -> {
            writes.mark(collection, ids, deleted, key, deadline);
            return true;
        });
    }
}
