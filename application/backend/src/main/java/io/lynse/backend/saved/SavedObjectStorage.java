package io.lynse.backend.saved;

import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.request.Deadline;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The place where a service stores its saved objects: the standalone node, or the first shard group
 * of a cluster. A read sees every change that was acknowledged before it began. Failures are thrown
 * as {@code LynseException}. Callers use {@link SavedObjects}.
 */
public interface SavedObjectStorage {

    /** Returns a part of an object's value as a view of the memory, or empty if there is none. */
    Optional<ByteBuffer> read(String key, BlobRange range, RequestMemory memory, Deadline deadline);

    /**
     * Returns at most {@code limit} keys after the given one, in the order of their UTF-8 bytes.
     */
    List<String> keys(String after, int limit, Deadline deadline);

    /** Applies a change atomically and durably. Returns false if its condition is not met. */
    boolean change(SavedObjectChange change, Deadline deadline);
}
