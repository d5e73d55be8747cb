package io.lynse.coordinator.reshard;

import io.lynse.metadata.CollectionImage;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The calls of a resharding to the primaries. Each blocks, is retried across a failover, and throws
 * LynseException with the group's name. A read sees every write that was acknowledged before it,
 * whatever the part's access.
 */
public interface GenerationCalls {
    /** Returns {@link CollectionAccess#MISSING} if the group lacks the part. */
    CollectionAccess readAccess(GenerationPart part, Deadline deadline);

    /** Creates the part without indexes, unless it exists, and sets its access. */
    void create(
            GenerationPart part,
            CollectionImage collection,
            CollectionAccess access,
            Deadline deadline);

    /** Fails with Conflict unless {@link CollectionAccess#allowsChangeTo} holds. */
    void setAccess(GenerationPart part, CollectionAccess access, Deadline deadline);

    ChangedKeys readChanges(GenerationPart part, ChangeCursor cursor, Deadline deadline);

    /** Lists at most {@code limit} keys, and fewer if they are long. */
    KeyHashes listHashes(
            GenerationPart part, KeyKind kind, @Nullable RowId after, int limit, Deadline deadline);

    /** Performs a {@link Step.Copy}, in entries of bounded size. */
    void copy(
            CollectionImage source,
            CollectionImage target,
            KeyKind kind,
            List<RowId> keys,
            long version,
            Deadline deadline);

    /**
     * Gives the part the collection's index and vector fields, unless it has them, and waits about
     * a second for the builds.
     *
     * @return whether no first build is still running
     */
    boolean buildIndexes(GenerationPart part, CollectionImage collection, Deadline deadline);

    ContentChecksum readChecksum(GenerationPart part, Deadline deadline);
}
