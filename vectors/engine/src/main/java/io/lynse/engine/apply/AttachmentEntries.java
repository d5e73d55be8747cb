package io.lynse.engine.apply;

import static io.lynse.engine.apply.EntryDecoder.visibleId;
import static io.lynse.engine.apply.EntryDecoder.withWriteId;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.AttachmentRules;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.BlobLimits;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.EntryWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.AttachVectors;
import io.lynse.wire.v1.ChangeProperties;
import io.lynse.wire.v1.DefineVectorField;
import io.lynse.wire.v1.DeleteBlob;
import io.lynse.wire.v1.DeleteMatching;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.PurgeVectors;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * Decodes and validates the payloads of {@link VectorOperation.AttachmentLevel} entries. {@link
 * EntryDecoder} turns any exception into a malformed entry.
 */
final class AttachmentEntries {

    private AttachmentEntries() {}

    static DecodedEntry attachVectors(ByteBuffer payload) throws IOException {
        EntryWire.AttachEntry entry = EntryWire.parseAttach(payload);
        AttachVectors head = entry.head();
        ElementType stored = Wire.elementType(head.getElementType());
        if (entry.batch() instanceof AttachmentBatch.Named named)
            checkField(named.field(), named.vectors().dimension());
        AttachmentRules.check(entry.batch(), stored);
        return new DecodedEntry(
                new VectorOperation.AttachVectors(
                        visibleId(head.getCollectionId()), entry.batch(), stored),
                WriteId.of(head.getWriteId()),
                head.getRequestDigest());
    }

    static DecodedEntry deleteMatching(EntryType type, ByteBuffer payload) throws IOException {
        var delete = DeleteMatching.parseFrom(payload.duplicate());
        var where = new Condition(delete.getWhere());
        // An older coordinator does not check that every member can apply such a filter.
        FormatLevel levelMax =
                switch (type) {
                    case DELETE_MATCHING -> FormatLevel.ATTACHMENTS;
                    case DELETE_MATCHING_TYPED -> FormatLevel.ROW_CHANGES;
                    default -> FormatLevel.SCORERS;
                };
        if (levelMax.isBelow(where.formatLevel())) {
            throw new LynseException(
                    LynseError.invalid(
                            "where",
                            "Invalid argument: a delete with typed filter operators needs a newer"
                                    + " coordinator; upgrade the coordinator"));
        }
        return withWriteId(
                new VectorOperation.DeleteMatching(
                        visibleId(delete.getCollectionId()), Wire.ids(delete.getIds()), where),
                delete.getWriteId());
    }

    static DecodedEntry defineVectorField(ByteBuffer payload) throws IOException {
        var define = DefineVectorField.parseFrom(payload.duplicate());
        VectorField field = EntryWire.vectorField(define.getField());
        checkField(field.name(), field.dimension());
        return withWriteId(
                new VectorOperation.DefineVectorField(
                        visibleId(define.getCollectionId()), field, define.getReplaceIndex()),
                define.getWriteId());
    }

    static DecodedEntry removeVectors(ByteBuffer payload) throws IOException {
        var change = ChangeProperties.parseFrom(payload.duplicate());
        return DecodedEntry.anonymous(
                new VectorOperation.RemoveVectors(
                        visibleId(change.getCollectionId()), DefinitionWire.change(change)));
    }

    static DecodedEntry purgeVectors(ByteBuffer payload) throws IOException {
        var purge = PurgeVectors.parseFrom(payload.duplicate());
        return DecodedEntry.anonymous(
                new VectorOperation.PurgeVectors(
                        visibleId(purge.getCollectionId()),
                        Wire.ids(purge.getIds()),
                        new RemovedVectors(Set.copyOf(purge.getRemovedVectorsList()))));
    }

    static DecodedEntry writeBlob(ByteBuffer payload) throws IOException {
        EntryWire.BlobEntry blob = EntryWire.parseWriteBlob(payload);
        int length = blob.content().remaining();
        if (length > BlobLimits.BLOB_BYTES_MAX)
            throw new LynseException(
                    new LynseError.PayloadTooLarge(length, BlobLimits.BLOB_BYTES_MAX));
        return withWriteId(
                new VectorOperation.WriteBlob(
                        visibleId(blob.head().getCollectionId()),
                        BlobLimits.checkedKey(blob.head().getKey()),
                        blob.content()),
                blob.head().getWriteId());
    }

    static DecodedEntry deleteBlob(ByteBuffer payload) throws IOException {
        var delete = DeleteBlob.parseFrom(payload.duplicate());
        return withWriteId(
                new VectorOperation.DeleteBlob(
                        visibleId(delete.getCollectionId()),
                        BlobLimits.checkedKey(delete.getKey())),
                delete.getWriteId());
    }

    private static void checkField(String name, int dimension) {
        if (name.isEmpty() || name.equals(VectorField.DEFAULT_NAME)) {
            throw new LynseException(
                    LynseError.invalid(
                            "field_name", "a vector field cannot have the name '" + name + "'"));
        }
        if (dimension < 1 || dimension > CollectionSpec.DIMENSION_MAX) {
            throw new LynseException(
                    LynseError.invalid(
                            "dim",
                            "dim must be between 1 and "
                                    + CollectionSpec.DIMENSION_MAX
                                    + ", got "
                                    + dimension));
        }
    }
}
