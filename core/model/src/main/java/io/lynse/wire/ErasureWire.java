package io.lynse.wire;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.row.RowErasure;
import io.lynse.wire.v1.AppliedErasure;
import io.lynse.wire.v1.EraseRows;

/** Converts a {@link RowErasure} to and from its messages. */
public final class ErasureWire {
    private ErasureWire() {}

    public static EraseRows message(RowErasure erasure) {
        CollectionId collection = erasure.collection();
        return EraseRows.newBuilder()
                .setErasureId(erasure.id())
                .setDatabase(erasure.name().database())
                .setCollection(erasure.name().collection())
                .setCollectionId(collection == null ? 0 : collection.value())
                .setGroups(erasure.groups())
                .build();
    }

    public static RowErasure erasure(EraseRows message) {
        return new RowErasure(
                message.getErasureId(),
                new CollectionName(message.getDatabase(), message.getCollection()),
                message.getCollectionId() == 0 ? null : new CollectionId(message.getCollectionId()),
                message.getGroups());
    }

    public static AppliedErasure message(RowErasure.Applied applied) {
        return AppliedErasure.newBuilder()
                .setEntry(message(applied.erasure()))
                .setLsn(applied.lsn().value())
                .build();
    }

    public static RowErasure.Applied applied(AppliedErasure message) {
        return new RowErasure.Applied(erasure(message.getEntry()), new Lsn(message.getLsn()));
    }
}
