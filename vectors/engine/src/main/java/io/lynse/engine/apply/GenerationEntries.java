package io.lynse.engine.apply;

import io.lynse.engine.blob.CopiedBlobs;
import io.lynse.engine.row.CopiedRows;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.copy.UsedIds;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.v1.EndLoad;
import io.lynse.wire.v1.SetAccess;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;

/**
 * Decodes and validates the payloads of the entries of a resharding or a load. {@link EntryDecoder}
 * turns any exception into a malformed entry.
 */
final class GenerationEntries {
    private GenerationEntries() {}

    static DecodedEntry setAccess(ByteBuffer payload) throws IOException {
        var set = SetAccess.parseFrom(payload.duplicate());
        CollectionId id = EntryDecoder.visibleId(set.getCollectionId());
        CollectionAccess access = ReshardWire.access(set.getAccess());
        if (!set.hasAccess() || access.version() < 0 || access.equals(CollectionAccess.MISSING)) {
            throw new IllegalArgumentException("the access is missing or has an invalid version");
        }
        VectorOperation.CreateCollection create =
                set.hasCreate()
                        ? EntryDecoder.createCollection(
                                set.getCreate().toBuilder().setCollectionId(id.value()).build())
                        : null;
        return DecodedEntry.anonymous(new VectorOperation.SetAccess(id, access, create));
    }

    static DecodedEntry switchCollection(ByteBuffer payload) throws IOException {
        var end = EndLoad.parseFrom(payload.duplicate());
        return DecodedEntry.anonymous(
                new VectorOperation.SwitchCollection(DefinitionWire.collectionSwitch(end)));
    }

    static DecodedEntry abandonLoad(ByteBuffer payload) throws IOException {
        var end = EndLoad.parseFrom(payload.duplicate());
        return DecodedEntry.anonymous(
                new VectorOperation.AbandonLoad(EntryDecoder.visibleId(end.getCollectionId())));
    }

    static DecodedEntry copyRows(ByteBuffer payload) throws IOException {
        ReshardWire.CopyEntry entry = parseCopy(payload);
        int dimension = entry.contents().dimension();
        if (dimension < 0 || dimension > CollectionSpec.DIMENSION_MAX) {
            throw new IllegalArgumentException("invalid dimension " + dimension);
        }
        return EntryDecoder.withWriteId(
                new VectorOperation.CopyRows(
                        EntryDecoder.visibleId(entry.head().getCollectionId()),
                        entry.head().getVersion(),
                        CopiedRows.parse(entry.contents()),
                        // A collection without a dimension has no counters, except during a replay.
                        dimension == 0 ? UsedIds.NONE : entry.used()),
                entry.head().getWriteId());
    }

    static DecodedEntry copyBlobs(ByteBuffer payload) throws IOException {
        ReshardWire.CopyEntry entry = parseCopy(payload);
        return EntryDecoder.withWriteId(
                new VectorOperation.CopyBlobs(
                        EntryDecoder.visibleId(entry.head().getCollectionId()),
                        entry.head().getVersion(),
                        CopiedBlobs.parse(entry.contents())),
                entry.head().getWriteId());
    }

    private static ReshardWire.CopyEntry parseCopy(ByteBuffer payload) throws IOException {
        ReshardWire.CopyEntry entry = ReshardWire.parseCopy(payload);
        Ids keys = entry.contents().keys();
        if (keys.size() > entry.contents().records().remaining()) {
            throw new IllegalArgumentException("there are more keys than records");
        }
        var distinct = new HashSet<RowId>();
        for (RowId key : keys.toList()) {
            if (!key.isStorable() || !distinct.add(key)) {
                throw new IllegalArgumentException("a key is too long or occurs twice");
            }
        }
        return entry;
    }
}
