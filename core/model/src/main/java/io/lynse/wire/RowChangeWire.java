package io.lynse.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;

import io.lynse.model.attachment.SparseVector;
import io.lynse.model.change.ChangeStep;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.version.FormatLevel;
import io.lynse.wire.v1.AttachmentChange;
import io.lynse.wire.v1.ChangeRows;
import io.lynse.wire.v1.DenseElements;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.NamedSparseVector;
import io.lynse.wire.v1.OrderStamps;
import io.lynse.wire.v1.PatchRows;
import io.lynse.wire.v1.PutRows;
import io.lynse.wire.v1.RowPresence;
import io.lynse.wire.v1.RowStep;
import io.lynse.wire.v1.RowVectorChanges;
import io.lynse.wire.v1.SparseElements;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/**
 * Builds and parses the log entries {@code PUT_ROWS}, {@code PATCH_ROWS} and {@code CHANGE_ROWS},
 * and their V2 types.
 */
public final class RowChangeWire {

    private RowChangeWire() {}

    /**
     * A parsed entry. The main vectors and fields of a replacement are views of the payload.
     *
     * @param stampClock the clock value for the order stamps of new rows, or 0 for a patch
     */
    public record Entry(
            long collectionId,
            RowChange change,
            long stampClock,
            ByteString writeId,
            long requestDigest) {}

    /** Returns the type of the entry for a change. */
    public static EntryType type(RowChange change) {
        boolean v2 = change.formatLevel().isAtLeast(FormatLevel.SCORERS);
        return switch (change) {
            case RowChange.Replace _ -> v2 ? EntryType.PUT_ROWS_V2 : EntryType.PUT_ROWS;
            case RowChange.Patch _ -> v2 ? EntryType.PATCH_ROWS_V2 : EntryType.PATCH_ROWS;
            case RowChange.Sequence _ -> EntryType.CHANGE_ROWS;
        };
    }

    /**
     * Returns the entry for a change.
     *
     * @param stampClock the clock value for the order stamps of new rows; ignored for a patch
     */
    public static BulkMessage entry(
            CollectionId collection, RowChange change, long stampClock, RequestId request) {
        return switch (change) {
            case RowChange.Replace replace -> put(collection, replace, stampClock, request);
            case RowChange.Patch patch -> new BulkMessage(patch(collection, patch, request));
            case RowChange.Sequence sequence ->
                    new BulkMessage(sequence(collection, sequence, stampClock, request));
        };
    }

    private static BulkMessage put(
            CollectionId collection, RowChange.Replace change, long stampClock, RequestId request) {
        RowBatch rows = change.rows();
        var stamps = OrderStamps.newBuilder().setClock(stampClock);
        int[] positions = rows.positions();
        if (positions != null) {
            for (int position : positions) stamps.addPlaces(position);
        }
        var head =
                PutRows.newBuilder()
                        .setCollectionId(collection.value())
                        .setIds(Wire.ids(change.ids()))
                        .setDimension(rows.vectors().dimension())
                        .setEncoding(Wire.elementType(rows.vectors().encoding()))
                        .setStamps(stamps)
                        .setPresence(presence(change.presence()))
                        .setWriteId(ByteString.copyFrom(request.writeId()))
                        .setRequestDigest(request.digest());
        for (VectorChanges each : change.attachments()) head.addAttachments(message(each));
        if (change.where() != null) head.setWhere(change.where().text());
        return new BulkMessage(
                head.build(),
                List.of(
                        new BulkMessage.Part(PutRows.VECTORS_FIELD_NUMBER, rows.vectors().data()),
                        new BulkMessage.Part(PutRows.FIELDS_FIELD_NUMBER, rows.fields().bytes())));
    }

    private static PatchRows patch(
            CollectionId collection, RowChange.Patch change, RequestId request) {
        var out =
                PatchRows.newBuilder()
                        .setCollectionId(collection.value())
                        .setIds(Wire.ids(change.ids()))
                        .setWriteId(ByteString.copyFrom(request.writeId()))
                        .setRequestDigest(request.digest());
        for (FieldChange each : change.fields()) {
            out.addFieldChanges(UnsafeByteOperations.unsafeWrap(each.encode()));
        }
        for (VectorChanges each : change.vectors()) out.addVectors(message(each));
        if (change.where() != null) out.setWhere(change.where().text());
        return out.build();
    }

    /**
     * Parses a {@code PUT_ROWS} entry.
     *
     * @throws IllegalArgumentException or FieldFormatException if its parts are inconsistent
     */
    public static Entry parsePut(ByteBuffer payload) throws InvalidProtocolBufferException {
        BulkMessage.Split split =
                BulkMessage.split(
                        payload, PutRows.VECTORS_FIELD_NUMBER, PutRows.FIELDS_FIELD_NUMBER);
        PutRows head = PutRows.parseFrom(split.head());
        Ids ids = Wire.ids(head.getIds());
        if (ids.size() > 0 && head.getDimension() < 1) {
            throw new IllegalArgumentException("rows without a dimension");
        }
        List<Integer> places = head.getStamps().getPlacesList();
        var vectors =
                new Vectors(
                        ids.size(),
                        head.getDimension(),
                        Wire.elementType(head.getEncoding()),
                        split.parts().get(0));
        FieldBlock fields = FieldBlock.checked(split.parts().get(1), ids.size());
        RowBatch rows =
                places.isEmpty()
                        ? new RowBatch(WriteKind.UPSERT, vectors, ids, fields)
                        : new RowBatch(
                                WriteKind.UPSERT,
                                vectors,
                                ids,
                                fields,
                                places.stream().mapToInt(Integer::intValue).toArray());
        return new Entry(
                head.getCollectionId(),
                new RowChange.Replace(
                        rows,
                        head.getAttachmentsList().stream().map(RowChangeWire::changes).toList(),
                        presence(head.getPresence()),
                        head.hasWhere() ? new Condition(head.getWhere()) : null),
                head.getStamps().getClock(),
                head.getWriteId(),
                head.getRequestDigest());
    }

    /**
     * Parses a {@code PATCH_ROWS} entry.
     *
     * @throws IllegalArgumentException or FieldFormatException if its parts are inconsistent
     */
    public static Entry parsePatch(ByteBuffer payload) throws InvalidProtocolBufferException {
        PatchRows patch = PatchRows.parseFrom(payload.duplicate());
        return new Entry(
                patch.getCollectionId(),
                new RowChange.Patch(
                        Wire.ids(patch.getIds()),
                        patch.getFieldChangesList().stream()
                                .map(each -> FieldChange.decode(each.toByteArray()))
                                .toList(),
                        patch.getVectorsList().stream().map(RowChangeWire::changes).toList(),
                        patch.hasWhere() ? new Condition(patch.getWhere()) : null),
                0,
                patch.getWriteId(),
                patch.getRequestDigest());
    }

    private static ChangeRows sequence(
            CollectionId collection,
            RowChange.Sequence change,
            long stampClock,
            RequestId request) {
        var out =
                ChangeRows.newBuilder()
                        .setCollectionId(collection.value())
                        .setIds(Wire.ids(change.ids()))
                        .setDimension(change.dimension())
                        .setStampClock(stampClock)
                        .setWriteId(ByteString.copyFrom(request.writeId()))
                        .setRequestDigest(request.digest());
        for (int i = 0; i < change.steps().size(); i++) {
            ChangeStep step = change.steps().get(i);
            var message =
                    RowStep.newBuilder()
                            .setKind(RowStep.Kind.valueOf(step.kind().name()))
                            .setPosition(step.position());
            for (FieldChange each : step.fields()) {
                message.addFieldChanges(UnsafeByteOperations.unsafeWrap(each.encode()));
            }
            VectorChanges vectors = change.vectors().get(i);
            if (!vectors.equals(VectorChanges.NONE)) message.setVectors(message(vectors));
            out.addSteps(message);
        }
        if (change.where() != null) out.setWhere(change.where().text());
        return out.build();
    }

    /**
     * Parses a {@code CHANGE_ROWS} entry.
     *
     * @throws IllegalArgumentException or FieldFormatException if its parts are inconsistent
     */
    public static Entry parseSequence(ByteBuffer payload) throws InvalidProtocolBufferException {
        ChangeRows entry = ChangeRows.parseFrom(payload.duplicate());
        var steps = new ArrayList<ChangeStep>();
        var vectors = new ArrayList<VectorChanges>();
        for (RowStep step : entry.getStepsList()) {
            steps.add(
                    new ChangeStep(
                            ChangeStep.Kind.valueOf(step.getKind().name()),
                            step.getFieldChangesList().stream()
                                    .map(each -> FieldChange.decode(each.toByteArray()))
                                    .toList(),
                            step.getPosition()));
            vectors.add(step.hasVectors() ? changes(step.getVectors()) : VectorChanges.NONE);
        }
        return new Entry(
                entry.getCollectionId(),
                new RowChange.Sequence(
                        Wire.ids(entry.getIds()),
                        steps,
                        vectors,
                        entry.getDimension(),
                        entry.hasWhere() ? new Condition(entry.getWhere()) : null),
                entry.getStampClock(),
                entry.getWriteId(),
                entry.getRequestDigest());
    }

    /** Encodes the changes of one row. Equal changes have equal messages. */
    public static RowVectorChanges message(VectorChanges changes) {
        var out = RowVectorChanges.newBuilder();
        if (changes.main() != null) out.setMain(dense(changes.main()));
        for (VectorChanges.Named named : changes.set()) {
            var change =
                    AttachmentChange.newBuilder()
                            .setField(named.field())
                            .setElementType(Wire.elementType(named.stored()));
            out.addAttachments(
                    named.multivector()
                            ? change.setMultivector(AttachedVectorWire.multivector(named.vector()))
                            : change.setDense(dense(named.vector())));
        }
        for (String field : changes.remove()) {
            out.addAttachments(AttachmentChange.newBuilder().setField(field).setRemove(true));
        }
        if (changes.sparse() != null) {
            out.addAttachments(AttachmentChange.newBuilder().setSparse(sparse(changes.sparse())));
        }
        out.setRemoveMain(changes.removeMain()).addAllRemoveSparse(changes.removeSparse());
        changes.setSparse()
                .forEach((name, vector) ->
                        out.addSetSparse(
                                NamedSparseVector.newBuilder()
                                        .setName(name)
                                        .setVector(sparse(vector))));
        return out.build();
    }

    private static VectorChanges changes(RowVectorChanges message) {
        var set = new ArrayList<VectorChanges.Named>();
        var remove = new ArrayList<String>();
        SparseVector sparse = null;
        for (AttachmentChange each : message.getAttachmentsList()) {
            switch (each.getChangeCase()) {
                case DENSE ->
                        set.add(
                                new VectorChanges.Named(
                                        each.getField(),
                                        dense(each.getDense()),
                                        Wire.elementType(each.getElementType())));
                case MULTIVECTOR ->
                        set.add(
                                new VectorChanges.Named(
                                        each.getField(),
                                        AttachedVectorWire.multivector(each.getMultivector()),
                                        Wire.elementType(each.getElementType()),
                                        true));
                case REMOVE -> remove.add(each.getField());
                case SPARSE -> {
                    if (!each.getField().isEmpty() || sparse != null) {
                        throw new IllegalArgumentException("a row has one unnamed sparse vector");
                    }
                    sparse = SparseVector.of(indices(each.getSparse()), values(each.getSparse()));
                }
                case CHANGE_NOT_SET -> throw new IllegalArgumentException("unknown vector change");
            }
        }
        var setSparse = new HashMap<String, SparseVector>();
        for (NamedSparseVector each : message.getSetSparseList()) {
            var vector =
                    SparseVector.keepingZeros(indices(each.getVector()), values(each.getVector()));
            if (setSparse.put(each.getName(), vector) != null) {
                throw new IllegalArgumentException("a row has two sparse vectors of the same name");
            }
        }
        return new VectorChanges(
                message.hasMain() ? dense(message.getMain()) : null,
                set,
                remove,
                sparse,
                message.getRemoveMain(),
                setSparse,
                message.getRemoveSparseList());
    }

    private static DenseElements dense(Vectors vector) {
        return DenseElements.newBuilder()
                .setEncoding(Wire.elementType(vector.encoding()))
                .setElements(ByteString.copyFrom(vector.data().duplicate()))
                .build();
    }

    private static Vectors dense(DenseElements message) {
        var encoding = Wire.elementType(message.getEncoding());
        ByteString elements = message.getElements();
        return new Vectors(
                1, elements.size() / encoding.bytes(), encoding, elements.asReadOnlyByteBuffer());
    }

    private static SparseElements sparse(SparseVector vector) {
        var out = SparseElements.newBuilder();
        for (int i = 0; i < vector.size(); i++) {
            out.addIndices((int) vector.index(i)).addValues(vector.value(i));
        }
        return out.build();
    }

    private static long[] indices(SparseElements message) {
        return message.getIndicesList().stream().mapToLong(Integer::toUnsignedLong).toArray();
    }

    private static float[] values(SparseElements message) {
        var values = new float[message.getValuesCount()];
        for (int i = 0; i < values.length; i++) values[i] = message.getValues(i);
        return values;
    }

    private static RowPresence presence(Presence presence) {
        return switch (presence) {
            case ANY -> RowPresence.ROW_PRESENCE_ANY;
            case ABSENT -> RowPresence.ROW_PRESENCE_ABSENT;
            case PRESENT -> RowPresence.ROW_PRESENCE_PRESENT;
        };
    }

    private static Presence presence(RowPresence presence) {
        return switch (presence) {
            case ROW_PRESENCE_ANY -> Presence.ANY;
            case ROW_PRESENCE_ABSENT -> Presence.ABSENT;
            case ROW_PRESENCE_PRESENT -> Presence.PRESENT;
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown presence");
        };
    }
}
