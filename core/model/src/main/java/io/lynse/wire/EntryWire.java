package io.lynse.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.Vectors;
import io.lynse.model.version.FormatLevel;
import io.lynse.wire.v1.AttachVectors;
import io.lynse.wire.v1.DefineVectorField;
import io.lynse.wire.v1.DeleteBlob;
import io.lynse.wire.v1.DeleteMatching;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.VectorFieldDefinition;
import io.lynse.wire.v1.WriteBlob;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds and parses the log entries for attached vectors, vector fields, deletes by filter and
 * blobs.
 */
public final class EntryWire {

    private static final int COMPONENT_BYTES = Integer.BYTES + Float.BYTES;

    private EntryWire() {}

    /** Returns the {@code ATTACH_VECTORS} entry for sparse vectors. */
    public static BulkMessage attachSparse(
            CollectionId collection, AttachmentBatch.Sparse batch, RequestId request) {
        long bytes = 0;
        for (SparseVector vector : batch.vectors())
            bytes += Integer.BYTES + (long) COMPONENT_BYTES * vector.size();
        ByteBuffer data =
                ByteBuffer.allocate(Math.toIntExact(bytes)).order(ByteOrder.LITTLE_ENDIAN);
        for (SparseVector vector : batch.vectors()) {
            data.putInt(vector.size());
            for (int i = 0; i < vector.size(); i++)
                data.putInt((int) vector.index(i)).putFloat(vector.value(i));
        }
        return attach(attachHead(collection, batch, request), data.flip());
    }

    /**
     * Returns the {@code ATTACH_VECTORS} entry for named vectors, without copying them.
     *
     * @param stored the element type of the field's definition
     */
    public static BulkMessage attachNamed(
            CollectionId collection,
            AttachmentBatch.Named batch,
            ElementType stored,
            RequestId request) {
        return attach(
                attachHead(collection, batch, request)
                        .setField(batch.field())
                        .setDimension(batch.vectors().dimension())
                        .setElementType(Wire.elementType(stored))
                        .setEncoding(Wire.elementType(batch.vectors().encoding())),
                batch.vectors().data());
    }

    private static AttachVectors.Builder attachHead(
            CollectionId collection, AttachmentBatch batch, RequestId request) {
        return AttachVectors.newBuilder()
                .setCollectionId(collection.value())
                .setIds(Wire.ids(batch.ids()))
                .setWriteId(writeId(request))
                .setRequestDigest(request.digest());
    }

    private static BulkMessage attach(AttachVectors.Builder head, ByteBuffer vectors) {
        return new BulkMessage(
                head.build(),
                List.of(new BulkMessage.Part(AttachVectors.VECTORS_FIELD_NUMBER, vectors)));
    }

    /**
     * A parsed {@code ATTACH_VECTORS} entry. Named vectors are a view of the payload.
     *
     * @param head the entry without its vectors
     */
    public record AttachEntry(AttachVectors head, AttachmentBatch batch) {}

    /**
     * Parses an {@code ATTACH_VECTORS} entry.
     *
     * @throws IllegalArgumentException if the parts of the entry are inconsistent
     */
    public static AttachEntry parseAttach(ByteBuffer payload)
            throws InvalidProtocolBufferException {
        BulkMessage.Split split = BulkMessage.split(payload, AttachVectors.VECTORS_FIELD_NUMBER);
        AttachVectors head = AttachVectors.parseFrom(split.head());
        Ids ids = Wire.ids(head.getIds());
        ByteBuffer data = split.parts().getFirst();
        if (!head.hasField()) {
            return new AttachEntry(
                    head, new AttachmentBatch.Sparse(ids, sparseVectors(data, ids.size())));
        }
        if (head.getDimension() < 1)
            throw new IllegalArgumentException("named vectors without a dimension");
        var vectors =
                new Vectors(
                        ids.size(),
                        head.getDimension(),
                        Wire.elementType(head.getEncoding()),
                        data);
        return new AttachEntry(head, new AttachmentBatch.Named(ids, head.getField(), vectors));
    }

    private static List<SparseVector> sparseVectors(ByteBuffer data, int count) {
        ByteBuffer in = data.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        var vectors = new ArrayList<SparseVector>();
        while (vectors.size() < count) {
            int size = in.remaining() < Integer.BYTES ? -1 : in.getInt();
            if (size < 0 || size > in.remaining() / COMPONENT_BYTES) {
                throw new IllegalArgumentException(
                        "sparse vector " + vectors.size() + " is truncated");
            }
            var indices = new long[size];
            var values = new float[size];
            for (int i = 0; i < size; i++) {
                indices[i] = Integer.toUnsignedLong(in.getInt());
                values[i] = in.getFloat();
            }
            vectors.add(SparseVector.of(indices, values));
        }
        if (in.hasRemaining())
            throw new IllegalArgumentException("there are more sparse vectors than ids");
        return vectors;
    }

    /**
     * Returns the entry type for a delete by filter. Each format level of filters has its own type,
     * so that an older release refuses the log instead of skipping the entry.
     */
    public static EntryType deleteMatchingType(Condition where) {
        FormatLevel level = where.formatLevel();
        if (level.isAtLeast(FormatLevel.SCORERS)) return EntryType.DELETE_MATCHING_V2;
        return level.isBelow(FormatLevel.ROW_CHANGES)
                ? EntryType.DELETE_MATCHING
                : EntryType.DELETE_MATCHING_TYPED;
    }

    public static DeleteMatching deleteMatching(
            CollectionId collection, Ids ids, Condition where, RequestId request) {
        return DeleteMatching.newBuilder()
                .setCollectionId(collection.value())
                .setIds(Wire.ids(ids))
                .setWhere(where.text())
                .setWriteId(writeId(request))
                .build();
    }

    /** Returns the type of the entry that creates a field. */
    public static EntryType defineVectorFieldType(VectorField field) {
        return field.formatLevel().isBelow(FormatLevel.SCORERS)
                ? EntryType.DEFINE_VECTOR_FIELD
                : EntryType.DEFINE_VECTOR_FIELD_V2;
    }

    /** Returns the type of the entry that creates a collection without fields. */
    public static EntryType createCollectionType(CollectionName name) {
        if (name.isHidden()) return EntryType.CREATE_HIDDEN_COLLECTION;
        return name.formatLevel().isBelow(FormatLevel.SCORERS)
                ? EntryType.CREATE_COLLECTION
                : EntryType.CREATE_COLLECTION_V2;
    }

    /** Returns the type of the entry that changes aliases. */
    public static EntryType changeAliasesType(AliasChange change) {
        return change.formatLevel().isBelow(FormatLevel.SCORERS)
                ? EntryType.CHANGE_ALIASES
                : EntryType.CHANGE_ALIASES_V2;
    }

    /** Returns the type of the entry that creates a collection together with its fields. */
    public static EntryType defineCollectionType(CollectionName name, List<VectorField> fields) {
        if (name.isHidden()) return EntryType.DEFINE_HIDDEN_COLLECTION;
        return name.formatLevel().max(VectorField.formatLevel(fields)).isBelow(FormatLevel.SCORERS)
                ? EntryType.DEFINE_COLLECTION
                : EntryType.DEFINE_COLLECTION_V2;
    }

    /**
     * Returns the entry that creates a field.
     *
     * @param replaceIndex whether an existing field that differs only in its index gets this index
     */
    public static DefineVectorField defineVectorField(
            CollectionId collection, VectorField field, boolean replaceIndex, RequestId request) {
        return DefineVectorField.newBuilder()
                .setCollectionId(collection.value())
                .setField(vectorField(field))
                .setReplaceIndex(replaceIndex)
                .setWriteId(writeId(request))
                .build();
    }

    public static VectorFieldDefinition vectorField(VectorField field) {
        return VectorFieldDefinition.newBuilder()
                .setName(field.name())
                .setDimension(field.dimension())
                .setElementType(Wire.elementType(field.elementType()))
                .setIndexMode(field.indexMode().text())
                .setIndexParameters(IndexWire.message(field.parameters()))
                .setMultivector(field.multivector())
                .build();
    }

    /**
     * Decodes a field's definition.
     *
     * @throws IllegalArgumentException if the index mode or the element type is unknown
     */
    public static VectorField vectorField(VectorFieldDefinition field) {
        IndexMode mode =
                IndexMode.parse(field.getIndexMode())
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "unknown index type '" + field.getIndexMode() + "'"));
        return new VectorField(
                field.getName(),
                field.getDimension(),
                Wire.elementType(field.getElementType()),
                mode,
                IndexWire.parameters(mode, field.getIndexParameters()),
                field.getMultivector());
    }

    /** Returns the {@code WRITE_BLOB} entry, without copying the content. */
    public static BulkMessage writeBlob(
            CollectionId collection, String key, ByteBuffer content, RequestId request) {
        return new BulkMessage(
                WriteBlob.newBuilder()
                        .setCollectionId(collection.value())
                        .setKey(key)
                        .setWriteId(writeId(request))
                        .build(),
                List.of(new BulkMessage.Part(WriteBlob.CONTENT_FIELD_NUMBER, content)));
    }

    /**
     * A parsed {@code WRITE_BLOB} entry. The content is a view of the payload.
     *
     * @param head the entry without its content
     */
    public record BlobEntry(WriteBlob head, ByteBuffer content) {}

    public static BlobEntry parseWriteBlob(ByteBuffer payload)
            throws InvalidProtocolBufferException {
        BulkMessage.Split split = BulkMessage.split(payload, WriteBlob.CONTENT_FIELD_NUMBER);
        return new BlobEntry(WriteBlob.parseFrom(split.head()), split.parts().getFirst());
    }

    public static DeleteBlob deleteBlob(CollectionId collection, String key, RequestId request) {
        return DeleteBlob.newBuilder()
                .setCollectionId(collection.value())
                .setKey(key)
                .setWriteId(writeId(request))
                .build();
    }

    private static ByteString writeId(RequestId request) {
        return ByteString.copyFrom(request.writeId());
    }
}
