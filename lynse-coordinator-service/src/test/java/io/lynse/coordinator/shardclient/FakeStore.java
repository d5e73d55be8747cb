package io.lynse.coordinator.shardclient;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.wire.EntryWire;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.AttachVectors;
import io.lynse.wire.v1.ClaimKey;
import io.lynse.wire.v1.Compact;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DefineCollection;
import io.lynse.wire.v1.DefineVectorField;
import io.lynse.wire.v1.DeleteBlob;
import io.lynse.wire.v1.DeleteMatching;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.DropDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.KeyClaimed;
import io.lynse.wire.v1.MarkRows;
import io.lynse.wire.v1.RowsChanged;
import io.lynse.wire.v1.RowsCompacted;
import io.lynse.wire.v1.UpdateCollection;
import io.lynse.wire.v1.WriteBlob;
import io.lynse.wire.v1.WriteReply;
import io.lynse.wire.v1.WriteRows;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The in-memory data of one shard group: databases, collections with their rows, and cached results
 * by write id. Entries are applied as on a real node.
 */
final class FakeStore {

    private record CachedResult(long digest, WriteReply reply) {}

    private record Request(ByteString writeId, long digest) {}

    private final TreeSet<String> databases = new TreeSet<>();
    private final Map<Long, FakeCollection> collections = new TreeMap<>();
    private final List<byte[]> writeIds = new ArrayList<>();
    private final Map<ByteString, CachedResult> cachedResults = new HashMap<>();
    private final Set<CollectionName> rejectedCollections = new HashSet<>();
    private long lsn;
    private long largestStamp;

    long lsn() {
        return lsn;
    }

    long largestStamp() {
        return largestStamp;
    }

    void setLargestStamp(long stamp) {
        largestStamp = stamp;
    }

    void rejectCreationOf(CollectionName collection) {
        rejectedCollections.add(collection);
    }

    Set<String> databases() {
        return databases;
    }

    Collection<FakeCollection> collections() {
        return collections.values();
    }

    /** Returns the write ids of the applied row writes. */
    List<byte[]> writeIds() {
        return List.copyOf(writeIds);
    }

    long rows(CollectionId id) {
        FakeCollection collection = collections.get(id.value());
        return collection == null ? -1 : collection.stats().rows();
    }

    void clearCollections() {
        collections.clear();
        databases.clear();
    }

    WriteReply append(EntryType type, ByteString body) {
        try {
            Request request = request(type, body);
            CachedResult cached = cachedResults.get(request.writeId());
            if (cached != null) {
                if (cached.digest() != request.digest()) {
                    throw new LynseException(new LynseError.KeyReused());
                }
                return cached.reply();
            }
            WriteReply.Builder out = WriteReply.newBuilder().setLsn(++lsn);
            boolean targetMissing = false;
            try {
                apply(type, body, out);
            } catch (LynseException rejection) {
                out.setRefused(ErrorWire.detail(rejection.error()));
                targetMissing = rejection.error() instanceof LynseError.NotFound;
            }
            if (!request.writeId().isEmpty() && !targetMissing) {
                cachedResults.put(
                        request.writeId(), new CachedResult(request.digest(), out.build()));
            }
            return out.build();
        } catch (InvalidProtocolBufferException malformed) {
            throw new LynseException(new LynseError.Internal("malformed entry"), malformed);
        }
    }

    private static Request request(EntryType type, ByteString body)
            throws InvalidProtocolBufferException {
        return switch (type) {
            case WRITE_ROWS ->
                    new Request(
                            WriteRows.parseFrom(body).getWriteId(),
                            WriteRows.parseFrom(body).getRequestDigest());
            case MARK_ROWS ->
                    new Request(
                            MarkRows.parseFrom(body).getWriteId(),
                            MarkRows.parseFrom(body).getRequestDigest());
            case CLAIM_KEY ->
                    new Request(
                            ClaimKey.parseFrom(body).getWriteId(),
                            ClaimKey.parseFrom(body).getRequestDigest());
            case ATTACH_VECTORS ->
                    new Request(
                            AttachVectors.parseFrom(body).getWriteId(),
                            AttachVectors.parseFrom(body).getRequestDigest());
            case DELETE_MATCHING, DELETE_MATCHING_TYPED, DELETE_MATCHING_V2 ->
                    new Request(DeleteMatching.parseFrom(body).getWriteId(), 0);
            case WRITE_BLOB -> new Request(WriteBlob.parseFrom(body).getWriteId(), 0);
            case DELETE_BLOB -> new Request(DeleteBlob.parseFrom(body).getWriteId(), 0);
            default -> new Request(ByteString.EMPTY, 0);
        };
    }

    private void apply(EntryType type, ByteString body, WriteReply.Builder out)
            throws InvalidProtocolBufferException {
        switch (type) {
            case CREATE_DATABASE -> databases.add(CreateDatabase.parseFrom(body).getDatabase());
            case DROP_DATABASE -> {
                DropDatabase drop = DropDatabase.parseFrom(body);
                String database = drop.getDatabase();
                if (!databases.remove(database)) {
                    throw new LynseException(new LynseError.NotFound("database", database));
                }
                collections
                        .values()
                        .removeIf(collection ->
                                collection.info.name().database().equals(database)
                                        && collection.info.id().value()
                                                < drop.getCollectionsBelow());
            }
            case CREATE_COLLECTION -> create(CreateCollection.parseFrom(body));
            case DEFINE_COLLECTION -> {
                var define = DefineCollection.parseFrom(body);
                create(define.getCollection());
                for (var field : define.getVectorFieldsList()) {
                    collection(define.getCollection().getCollectionId())
                            .defineVectorField(EntryWire.vectorField(field), false);
                }
            }
            case DROP_COLLECTION -> {
                if (collections.remove(DropCollection.parseFrom(body).getCollectionId()) == null) {
                    throw collectionNotFound(DropCollection.parseFrom(body).getCollectionId());
                }
            }
            case UPDATE_COLLECTION -> update(UpdateCollection.parseFrom(body));
            case WRITE_ROWS -> {
                var rows = WriteRows.parseFrom(body);
                writeIds.add(rows.getWriteId().toByteArray());
                largestStamp = Math.max(largestStamp, rows.getStamps().getClock());
                collection(rows.getCollectionId())
                        .write(Wire.rowBatch(rows), rows.getStamps().getClock());
            }
            case MARK_ROWS -> {
                var mark = MarkRows.parseFrom(body);
                collection(mark.getCollectionId())
                        .setTombstones(Wire.ids(mark.getIds()), mark.getDeleted());
            }
            case CLAIM_KEY -> {
                var claim = ClaimKey.parseFrom(body);
                out.setClaimed(
                        claim.hasIds()
                                ? KeyClaimed.newBuilder().setIds(claim.getIds()).build()
                                : KeyClaimed.getDefaultInstance());
            }
            case COMPACT ->
                    out.setCompacted(
                            RowsCompacted.newBuilder()
                                    .setRemoved(
                                            collection(Compact.parseFrom(body).getCollectionId())
                                                    .compact()));
            case ATTACH_VECTORS -> {
                EntryWire.AttachEntry attach = EntryWire.parseAttach(body.asReadOnlyByteBuffer());
                collection(attach.head().getCollectionId()).attach(attach.batch());
                out.setChanged(changed(attach.batch().ids().size()));
            }
            case DELETE_MATCHING, DELETE_MATCHING_TYPED, DELETE_MATCHING_V2 -> {
                var delete = DeleteMatching.parseFrom(body);
                out.setChanged(
                        changed(
                                collection(delete.getCollectionId())
                                        .deleteMatching(
                                                Wire.ids(delete.getIds()),
                                                new Condition(delete.getWhere()))));
            }
            case DEFINE_VECTOR_FIELD -> {
                var define = DefineVectorField.parseFrom(body);
                collection(define.getCollectionId())
                        .defineVectorField(
                                EntryWire.vectorField(define.getField()), define.getReplaceIndex());
            }
            case WRITE_BLOB -> {
                var write = WriteBlob.parseFrom(body);
                collection(write.getCollectionId()).blobs.put(write.getKey(), write.getContent());
                out.setChanged(changed(1));
            }
            case DELETE_BLOB -> {
                var delete = DeleteBlob.parseFrom(body);
                boolean existed =
                        collection(delete.getCollectionId()).blobs.remove(delete.getKey()) != null;
                out.setChanged(changed(existed ? 1 : 0));
            }
            default -> throw new LynseException(new LynseError.Internal("entry type " + type));
        }
    }

    private static RowsChanged changed(long count) {
        return RowsChanged.newBuilder().setCount(count).build();
    }

    private void create(CreateCollection create) {
        if (!databases.contains(create.getDatabase())) {
            throw new LynseException(new LynseError.NotFound("database", create.getDatabase()));
        }
        var name = new CollectionName(create.getDatabase(), create.getCollection());
        if (rejectedCollections.contains(name)) {
            throw new LynseException(LynseError.invalid("dim", "configured to reject " + name));
        }
        if (collections.containsKey(create.getCollectionId())) {
            throw new LynseException(
                    new LynseError.AlreadyExists("collection", create.getCollection()));
        }
        collections.put(
                create.getCollectionId(),
                new FakeCollection(
                        new CollectionInfo(
                                new CollectionId(create.getCollectionId()),
                                name,
                                create.getDimension(),
                                Wire.elementType(create.getElementType()),
                                create.hasDescription() ? create.getDescription() : null,
                                create.hasIndexMode()
                                        ? IndexMode.parse(create.getIndexMode()).orElseThrow()
                                        : null)));
        collection(create.getCollectionId()).parameters = create.getIndexParameters();
    }

    private void update(UpdateCollection update) {
        FakeCollection collection = collection(update.getCollectionId());
        if (update.hasDescription()) {
            collection.info =
                    FakeCollection.withDescription(collection.info, update.getDescription());
        }
        if (!update.hasIndex()) return;
        collection.parameters = update.getIndex().getParameters();
        CollectionInfo old = collection.info;
        collection.info =
                new CollectionInfo(
                        old.id(),
                        old.name(),
                        old.dimension(),
                        old.elementType(),
                        old.description(),
                        update.getIndex().hasMode()
                                ? IndexMode.parse(update.getIndex().getMode()).orElseThrow()
                                : null);
    }

    FakeCollection collection(long id) {
        FakeCollection found = collections.get(id);
        if (found == null) throw collectionNotFound(id);
        return found;
    }

    private static LynseException collectionNotFound(long id) {
        return new LynseException(new LynseError.NotFound("collection", Long.toString(id)));
    }
}
