package io.lynse.backend;

import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.change.RowChange;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;

import org.jspecify.annotations.Nullable;

/** Adds, replaces, deletes and restores rows. See {@link Backend} for the common contract. */
public interface WriteOperations {

    /**
     * Writes a batch.
     *
     * @param key the idempotency key, or null. A retry with the same key is not executed again and
     *     gets the original result, including generated ids.
     * @param memory the memory that holds the batch; an implementation must retain it if it needs
     *     the batch after this call
     * @return the ids of the rows, in row order
     * @throws LynseException InvalidArgument if the whole batch is rejected; PartialWrite if only
     *     some groups accepted their part; KeyReused if the key was used for another request
     */
    Ids write(
            CollectionName name,
            RowBatch batch,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline);

    /**
     * Sets or removes tombstones. Unknown ids are ignored.
     *
     * @param key the idempotency key, as for {@link #write}
     */
    void setDeleted(
            CollectionName name,
            Ids ids,
            boolean deleted,
            @Nullable IdempotencyKey key,
            Deadline deadline);

    /**
     * Replaces whole rows, or updates parts of rows. Each shard group checks the conditions and
     * changes its rows atomically. The element types of named vectors are taken from the fields'
     * definitions, so the caller may pass any type.
     *
     * @param key the idempotency key, as for {@link #write}
     * @param memory the memory that holds the change, as for {@link #write}
     * @return the number of rows that met the conditions and were written
     * @throws LynseException as for {@link #write}; Unavailable if a cluster member is outdated
     */
    long change(
            CollectionName name,
            RowChange change,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline);

    /**
     * Returns whether an adapter may merge writes into a {@link RowChange.Sequence}. During an
     * upgrade, that entry could stop a member or prevent a rollback.
     */
    boolean acceptsSequences(CollectionName name);
}
