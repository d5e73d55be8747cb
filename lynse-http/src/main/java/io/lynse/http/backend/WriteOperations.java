package io.lynse.http.backend;

import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionName;
import io.lynse.model.Deadline;
import io.lynse.model.IdempotencyKey;
import io.lynse.model.Ids;
import io.lynse.model.RowBatch;
import org.jspecify.annotations.Nullable;

/** Adds, replaces, deletes and restores rows. See {@link Backend} for the common contract. */
public interface WriteOperations {

    /**
     * Writes a batch.
     * @param key    the client's name for the request: one that comes again is answered by what the first came to, generated ids included,
     *               and not done again; null: it has none
     * @param memory in which the batch lies: retained by whoever needs it longer than this call takes
     * @return the ids of the rows, in row order
     * @throws LynseException InvalidArgument when refused as a whole; PartialWrite when some groups took their part and others did not;
     *         KeyReused when the key names another request
     */
    Ids write(CollectionName name, RowBatch batch, @Nullable IdempotencyKey key, RequestMemory memory, Deadline deadline);

    /** Sets or lifts tombstones; unknown ids are ignored. @param key as above */
    void setDeleted(CollectionName name, Ids ids, boolean deleted, @Nullable IdempotencyKey key, Deadline deadline);
}
