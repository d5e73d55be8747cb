package io.lynse.shard.database;

import io.lynse.engine.Engine;
import io.lynse.maintenance.erasure.ErasureTarget;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowErasure;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.shard.entry.StandaloneWriter;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.wire.ErasureWire;
import io.lynse.wire.v1.EntryType;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;

/** Erases the rows of a standalone node. A cluster member rejects the requests. */
public record StandaloneErasures(Engine engine, NodeMembership membership)
        implements ErasureTarget {
    @Override
    public String cluster() {
        return membership.self().value();
    }

    @Override
    public Optional<CollectionId> prepare(CollectionName name) {
        membership.requireStandalone();
        return engine.catalog().find(name).map(CollectionInfo::id);
    }

    @Override
    public void start(
            long id, CollectionName name, @Nullable CollectionId collection, Deadline deadline) {
        new StandaloneEntries(new StandaloneWriter(engine, membership))
                .apply(
                        EntryType.ERASE_ROWS,
                        ErasureWire.message(new RowErasure(id, name, collection, 1)),
                        deadline);
    }

    @Override
    public List<MemberProgress> members(Deadline deadline) {
        membership.requireStandalone("request the status of an erasure");
        var progress =
                new RowErasure.Progress(
                        engine.catalog().erasures(), engine.storage().requireStore().erasedLsn());
        return List.of(
                new MemberProgress(
                        BucketLayout.STANDALONE_GROUP,
                        membership.self().value(),
                        true,
                        progress,
                        ""));
    }
}
