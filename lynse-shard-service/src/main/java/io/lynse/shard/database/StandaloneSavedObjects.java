package io.lynse.shard.database;

import io.lynse.backend.saved.SavedObjectStorage;
import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.request.Deadline;
import io.lynse.shard.entry.StandaloneWriter;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.SavedObjectWire;
import io.lynse.wire.v1.EntryType;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Stores the saved objects of a standalone node. A cluster member rejects every call. */
public final class StandaloneSavedObjects implements SavedObjectStorage {

    private static final String OPERATION = "send log requests";

    private final Engine engine;
    private final NodeMembership membership;
    private final StandaloneEntries entries;

    public StandaloneSavedObjects(Engine engine, NodeMembership membership) {
        this.engine = engine;
        this.membership = membership;
        this.entries = new StandaloneEntries(new StandaloneWriter(engine, membership));
    }

    @Override
    public Optional<ByteBuffer> read(
            String key, BlobRange range, RequestMemory memory, Deadline deadline) {
        membership.requireStandalone(OPERATION);
        return engine.readBlob(SavedObjectChange.COLLECTION, key, range, memory);
    }

    @Override
    public List<String> keys(String after, int limit, Deadline deadline) {
        membership.requireStandalone(OPERATION);
        return engine.listBlobKeys(SavedObjectChange.COLLECTION, after, limit);
    }

    @Override
    public boolean change(SavedObjectChange change, Deadline deadline) {
        membership.requireStandalone(OPERATION);
        try (RequestMemory memory = RequestMemory.unbounded()) {
            ApplyResult.Result result =
                    entries.apply(
                            EntryType.CHANGE_SAVED_OBJECT,
                            SavedObjectWire.message(change),
                            memory,
                            deadline);
            return StandaloneEntries.expect(ApplyResult.RowsChanged.class, result).count() > 0;
        }
    }
}
