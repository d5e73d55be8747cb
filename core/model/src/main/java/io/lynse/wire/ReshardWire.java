package io.lynse.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.model.collection.CollectionId;
import io.lynse.model.copy.KeyContents;
import io.lynse.model.copy.UsedIds;
import io.lynse.model.request.RequestId;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.wire.v1.ChangeListCursor;
import io.lynse.wire.v1.CopyKeys;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.ExportKeysReply;
import io.lynse.wire.v1.GenerationAccess;
import io.lynse.wire.v1.ListKeyHashesReply;
import io.lynse.wire.v1.ReadChangedKeysReply;
import io.lynse.wire.v1.ReadContentChecksumReply;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Converts the log entries and the replies of a resharding to and from protobuf messages. A decoder
 * throws IllegalArgumentException if its message is invalid.
 */
public final class ReshardWire {
    private ReshardWire() {}

    public static GenerationAccess message(CollectionAccess access) {
        return GenerationAccess.newBuilder()
                .setMode(
                        switch (access.mode()) {
                            case OPEN -> GenerationAccess.Mode.OPEN;
                            case RECEIVING -> GenerationAccess.Mode.RECEIVING;
                            case SEALED -> GenerationAccess.Mode.SEALED;
                            case RETIRED -> GenerationAccess.Mode.RETIRED;
                        })
                .setVersion(access.version())
                .build();
    }

    /** Decodes an access. An empty message is {@link CollectionAccess#INITIAL}. */
    public static CollectionAccess access(GenerationAccess message) {
        return new CollectionAccess(
                switch (message.getMode()) {
                    case OPEN -> CollectionAccess.Mode.OPEN;
                    case RECEIVING -> CollectionAccess.Mode.RECEIVING;
                    case SEALED -> CollectionAccess.Mode.SEALED;
                    case RETIRED -> CollectionAccess.Mode.RETIRED;
                    case UNRECOGNIZED ->
                            throw new IllegalArgumentException(
                                    "unknown access mode " + message.getModeValue());
                },
                message.getVersion());
    }

    public static EntryType copyType(KeyKind kind) {
        return kind == KeyKind.ROWS ? EntryType.COPY_ROWS : EntryType.COPY_BLOBS;
    }

    /** Returns a {@code COPY_ROWS} or {@code COPY_BLOBS} entry, without copying the records. */
    public static BulkMessage copyEntry(
            CollectionId target,
            long version,
            KeyContents contents,
            UsedIds used,
            RequestId request) {
        var head =
                CopyKeys.newBuilder()
                        .setCollectionId(target.value())
                        .setVersion(version)
                        .setWriteId(ByteString.copyFrom(request.writeId()))
                        .setKeys(Wire.ids(contents.keys()))
                        .setDimension(contents.dimension())
                        .setElementType(Wire.elementType(contents.elementType()))
                        .setMaxId(used.maxId())
                        .setHoldsTextIds(used.holdsTextIds());
        return new BulkMessage(
                head.build(),
                List.of(new BulkMessage.Part(CopyKeys.CONTENTS_FIELD_NUMBER, contents.records())));
    }

    /**
     * A parsed {@code COPY_ROWS} or {@code COPY_BLOBS} entry.
     *
     * @param head the entry without its records
     * @param contents its records are a view of the payload
     */
    public record CopyEntry(CopyKeys head, KeyContents contents, UsedIds used) {}

    public static CopyEntry parseCopy(ByteBuffer payload) throws InvalidProtocolBufferException {
        BulkMessage.Split split = BulkMessage.split(payload, CopyKeys.CONTENTS_FIELD_NUMBER);
        CopyKeys head = CopyKeys.parseFrom(split.head());
        return new CopyEntry(
                head,
                new KeyContents(
                        Wire.ids(head.getKeys()),
                        split.parts().getFirst(),
                        head.getDimension(),
                        Wire.elementType(head.getElementType())),
                new UsedIds(head.getMaxId(), head.getHoldsTextIds()));
    }

    public static BulkMessage reply(KeyContents exported) {
        var head =
                ExportKeysReply.newBuilder()
                        .setCount(exported.keys().size())
                        .setDimension(exported.dimension())
                        .setElementType(Wire.elementType(exported.elementType()));
        return new BulkMessage(
                head.build(),
                List.of(
                        new BulkMessage.Part(
                                ExportKeysReply.CONTENTS_FIELD_NUMBER, exported.records())));
    }

    /**
     * Decodes the reply to an export.
     *
     * @param head the reply without its records
     * @param requested the keys of the request; not empty
     */
    public static KeyContents contents(
            ExportKeysReply head, ByteBuffer records, List<RowId> requested) {
        if (head.getCount() < 1 || head.getCount() > requested.size()) {
            throw new IllegalArgumentException(
                    "the reply has " + head.getCount() + " of " + requested.size() + " keys");
        }
        return new KeyContents(
                Ids.of(requested.subList(0, head.getCount())),
                records,
                head.getDimension(),
                Wire.elementType(head.getElementType()));
    }

    public static ChangeListCursor message(ChangeCursor cursor) {
        return ChangeListCursor.newBuilder()
                .setList(cursor.list())
                .setPosition(cursor.position())
                .build();
    }

    public static ChangeCursor cursor(ChangeListCursor message) {
        return new ChangeCursor(message.getList(), message.getPosition());
    }

    public static ReadChangedKeysReply reply(ChangedKeys changes) {
        return ReadChangedKeysReply.newBuilder()
                .setNext(message(changes.next()))
                .setRestarted(changes.restarted())
                .setRows(Wire.ids(Ids.of(changes.rows())))
                .setBlobs(Wire.ids(Ids.of(changes.blobs())))
                .setMore(changes.more())
                .build();
    }

    public static ChangedKeys changes(ReadChangedKeysReply reply) {
        return new ChangedKeys(
                cursor(reply.getNext()),
                reply.getRestarted(),
                Wire.ids(reply.getRows()).toList(),
                Wire.ids(reply.getBlobs()).toList(),
                reply.getMore());
    }

    public static ListKeyHashesReply reply(KeyHashes page) {
        List<RowId> keys = page.entries().stream().map(KeyHashes.Entry::key).toList();
        var out =
                ListKeyHashesReply.newBuilder()
                        .setKeys(Wire.ids(Ids.of(keys)))
                        .setMore(page.more());
        page.entries().forEach(entry -> out.addHashes(entry.hash()));
        return out.build();
    }

    public static KeyHashes hashes(ListKeyHashesReply reply) {
        Ids keys = Wire.ids(reply.getKeys());
        if (keys.size() != reply.getHashesCount()) {
            throw new IllegalArgumentException("a page must have one hash per key");
        }
        return new KeyHashes(
                IntStream.range(0, keys.size())
                        .mapToObj(i -> new KeyHashes.Entry(keys.get(i), reply.getHashes(i)))
                        .toList(),
                reply.getMore());
    }

    public static ReadContentChecksumReply reply(ContentChecksum checksum) {
        return ReadContentChecksumReply.newBuilder()
                .setRows(checksum.rows())
                .setBlobs(checksum.blobs())
                .setSum(checksum.sum())
                .build();
    }

    public static ContentChecksum checksum(ReadContentChecksumReply reply) {
        return new ContentChecksum(reply.getRows(), reply.getBlobs(), reply.getSum());
    }

    /** Returns an upper bound for the size of a key in a message. */
    public static int keyBytes(RowId key) {
        return 16 + (key instanceof RowId.TextId(String text) ? 3 * text.length() : 0);
    }

    /**
     * Returns how many of the first keys fit into a message. The first key always counts.
     *
     * @param extraBytes the size that each key needs in addition to its own
     */
    public static int countFitting(List<RowId> keys, int extraBytes, long bytesMax) {
        long bytes = 0;
        for (int count = 0; count < keys.size(); count++) {
            bytes += keyBytes(keys.get(count)) + extraBytes;
            if (count > 0 && bytes > bytesMax) return count;
        }
        return keys.size();
    }
}
