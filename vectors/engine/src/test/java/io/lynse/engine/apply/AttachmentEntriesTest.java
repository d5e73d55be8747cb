package io.lynse.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.MessageLite;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.catalog.BlobCompanion;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.wire.EntryWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.AttachVectors;
import io.lynse.wire.v1.DeleteBlob;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.WriteBlob;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;

class AttachmentEntriesTest {

    private static final CollectionId ID = new CollectionId(7);
    private static final RequestId REQUEST =
            new RequestId(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 1, 2, 3, 4, 5, 6, 7, 8}, 42);
    private static final SparseVector SPARSE =
            SparseVector.of(new long[] {0, SparseVector.INDEX_MAX}, new float[] {1, -2});
    private static final AttachVectors ATTACH =
            (AttachVectors)
                    new AttachmentChange.Sparse(List.of(RowId.of(1)), List.of(SPARSE))
                            .message(ID, REQUEST);

    static final List<Arguments> MALFORMED =
            List.of(
                    arguments(
                            "truncated sparse vector",
                            EntryType.ATTACH_VECTORS,
                            ATTACH.toBuilder()
                                    .setVectors(ATTACH.getVectors().substring(0, 10))
                                    .build()),
                    arguments(
                            "more vectors than ids",
                            EntryType.ATTACH_VECTORS,
                            ATTACH.toBuilder().clearIds().build()),
                    arguments(
                            "huge id range",
                            EntryType.ATTACH_VECTORS,
                            ATTACH.toBuilder()
                                    .setIds(Wire.ids(Ids.range(0, Integer.MAX_VALUE)))
                                    .build()),
                    arguments(
                            "named vector of another size",
                            EntryType.ATTACH_VECTORS,
                            ATTACH.toBuilder().setField("f").setDimension(2).build()),
                    arguments(
                            "named vector without dimension",
                            EntryType.ATTACH_VECTORS,
                            ATTACH.toBuilder().setField("f").build()),
                    arguments("named vector with NaN", EntryType.ATTACH_VECTORS, named(Float.NaN)),
                    arguments("named vector beyond float16", EntryType.ATTACH_VECTORS, named(1e6f)),
                    arguments(
                            "reserved field name",
                            EntryType.DEFINE_VECTOR_FIELD,
                            EntryWire.defineVectorField(ID, field("default", 1), false, REQUEST)),
                    arguments(
                            "field without dimension",
                            EntryType.DEFINE_VECTOR_FIELD,
                            EntryWire.defineVectorField(ID, field("f", 0), false, REQUEST)),
                    arguments(
                            "no collection id",
                            EntryType.DELETE_BLOB,
                            DeleteBlob.newBuilder().setKey("a").build()),
                    arguments(
                            "id of a blob companion",
                            EntryType.DELETE_BLOB,
                            EntryWire.deleteBlob(BlobCompanion.idFor(ID), "a", REQUEST)),
                    arguments(
                            "empty key",
                            EntryType.DELETE_BLOB,
                            EntryWire.deleteBlob(ID, "", REQUEST)),
                    arguments(
                            "long key",
                            EntryType.WRITE_BLOB,
                            WriteBlob.newBuilder()
                                    .setCollectionId(1)
                                    .setKey("é".repeat(513))
                                    .build()));

    @ParameterizedTest(name = "{0}")
    @FieldSource("MALFORMED")
    void rejects(String what, EntryType type, MessageLite message) {
        assertThat(decode(type, message).entry())
                .as(what)
                .isInstanceOf(VectorOperation.Malformed.class);
    }

    @Test
    void keepsSparseVectorsWriteIdAndDigest() {
        DecodedEntry decoded = decode(EntryType.ATTACH_VECTORS, ATTACH);
        var batch =
                (AttachmentBatch.Sparse) ((VectorOperation.AttachVectors) decoded.entry()).batch();
        assertThat(batch.vectors()).containsExactly(SPARSE);
        assertThat(decoded.writeId().toBytes().toByteArray()).isEqualTo(REQUEST.writeId());
        assertThat(decoded.digest()).isEqualTo(42);
    }

    private static MessageLite named(float value) {
        return new AttachmentChange.Named(
                        field("f", 1), List.of(RowId.of(1)), List.<float[]>of(new float[] {value}))
                .message(ID, REQUEST);
    }

    private static VectorField field(String name, int dimension) {
        return new VectorField(
                name, dimension, ElementType.FLOAT16, IndexMode.DEFAULT, IndexParameters.NONE);
    }

    private static DecodedEntry decode(EntryType type, MessageLite message) {
        return EntryDecoder.decode(
                type.getNumber(), 1, message.toByteString().asReadOnlyByteBuffer());
    }
}
