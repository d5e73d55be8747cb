package io.lynse.wire;

import com.google.protobuf.UnsafeByteOperations;

import io.lynse.model.attachment.MultivectorCodec;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseStatistics;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.row.Vectors;
import io.lynse.wire.v1.AttachedVectors;
import io.lynse.wire.v1.Multivector;
import io.lynse.wire.v1.SparseComponents;
import io.lynse.wire.v1.SparseFrequencies;

import java.util.TreeMap;
import java.util.function.BiFunction;

/** Converts the sparse and named vectors in reads to and from protobuf messages. */
public final class AttachedVectorWire {

    private AttachedVectorWire() {}

    public static SparseComponents sparse(SparseVector vector) {
        var out = SparseComponents.newBuilder();
        for (int i = 0; i < vector.size(); i++) {
            out.addIndices((int) vector.index(i)).addValues(vector.value(i));
        }
        return out.build();
    }

    /**
     * Decodes a sparse vector.
     *
     * @throws IllegalArgumentException if the lengths differ or a value is not finite
     */
    public static SparseVector sparse(SparseComponents message) {
        return sparse(message, SparseVector::of);
    }

    /** Like {@link #sparse(SparseComponents)}, but keeps components of 0. */
    public static SparseVector sparseKeepingZeros(SparseComponents message) {
        return sparse(message, SparseVector::keepingZeros);
    }

    private static SparseVector sparse(
            SparseComponents message, BiFunction<long[], float[], SparseVector> factory) {
        var indices = new long[message.getIndicesCount()];
        for (int i = 0; i < indices.length; i++)
            indices[i] = Integer.toUnsignedLong(message.getIndices(i));
        var values = new float[message.getValuesCount()];
        for (int i = 0; i < values.length; i++) values[i] = message.getValues(i);
        return factory.apply(indices, values);
    }

    /** Returns a message that shares the elements of the vectors. */
    public static Multivector multivector(Vectors vectors) {
        return Multivector.newBuilder()
                .setDimension(vectors.dimension())
                .setEncoding(Wire.elementType(vectors.encoding()))
                .setElements(UnsafeByteOperations.unsafeWrap(vectors.data().duplicate()))
                .build();
    }

    /**
     * Decodes a multivector.
     *
     * @throws IllegalArgumentException if the elements are not a whole number of vectors
     */
    public static Vectors multivector(Multivector message) {
        return MultivectorCodec.matrix(
                message.getDimension(),
                Wire.elementType(message.getEncoding()),
                message.getElements().asReadOnlyByteBuffer());
    }

    public static SparseFrequencies statistics(SparseStatistics statistics) {
        return SparseFrequencies.newBuilder()
                .setRows(statistics.rows())
                .addAllFrequencies(statistics.frequencies())
                .build();
    }

    /**
     * Decodes the statistics of a sparse query.
     *
     * @throws IllegalArgumentException if a frequency exceeds the number of rows
     */
    public static SparseStatistics statistics(SparseFrequencies message) {
        return new SparseStatistics(message.getRows(), message.getFrequenciesList());
    }

    static AttachedVectors attachments(RowAttachments attachments) {
        var out = AttachedVectors.newBuilder();
        if (attachments.sparse().size() > 0) out.setSparse(sparse(attachments.sparse()));
        attachments.named().forEach((field, vector) -> out.putNamed(field, Wire.vector(vector)));
        attachments
                .namedSparse()
                .forEach((name, vector) -> out.putNamedSparse(name, sparse(vector)));
        attachments
                .multivectors()
                .forEach((field, vectors) -> out.putMultivectors(field, multivector(vectors)));
        return out.setLacksMain(attachments.lacksMain()).build();
    }

    static RowAttachments attachments(AttachedVectors message) {
        if (message.equals(AttachedVectors.getDefaultInstance())) return RowAttachments.NONE;
        var named = new TreeMap<String, float[]>();
        message.getNamedMap().forEach((field, vector) -> named.put(field, Wire.vector(vector)));
        var namedSparse = new TreeMap<String, SparseVector>();
        message.getNamedSparseMap()
                .forEach((name, vector) -> namedSparse.put(name, sparseKeepingZeros(vector)));
        var multivectors = new TreeMap<String, Vectors>();
        message.getMultivectorsMap()
                .forEach((field, vectors) -> multivectors.put(field, multivector(vectors)));
        return new RowAttachments(
                sparse(message.getSparse()),
                named,
                message.getLacksMain(),
                namedSparse,
                multivectors);
    }
}
