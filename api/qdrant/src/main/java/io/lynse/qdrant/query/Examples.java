package io.lynse.qdrant.query;

import io.lynse.compute.ComputePool;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;
import io.lynse.model.score.VectorScorer;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.VectorData;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The vectors of a recommendation, all of one space. */
record Examples(List<VectorData> positive, List<VectorData> negative) {
    /** A map entry with its boxed key and value, and the component of the result. */
    private static final long SPARSE_SUM_BYTES = 96;

    Examples {
        positive = List.copyOf(positive);
        negative = List.copyOf(negative);
    }

    /**
     * Returns the query of {@code average_vector}: the positive mean, plus its difference from the
     * negative mean if there is one. There must be a positive example. Multivectors are
     * concatenated instead, with the negative ones negated.
     */
    VectorData average() {
        if (positive.getFirst() instanceof VectorData.Multi(Vectors first))
            return concatenation(first.dimension());
        double positiveWeight = (negative.isEmpty() ? 1.0 : 2.0) / positive.size();
        double negativeWeight = -1.0 / Math.max(1, negative.size());
        if (positive.getFirst() instanceof VectorData.Dense(float[] first)) {
            var sum = new double[first.length];
            addDense(positive, positiveWeight, sum);
            addDense(negative, negativeWeight, sum);
            var values = new float[sum.length];
            for (int i = 0; i < sum.length; i++) values[i] = VectorScorer.finite(sum[i]);
            return new VectorData.Dense(values);
        }
        Map<Long, Double> sum = new HashMap<>();
        addSparse(positive, positiveWeight, sum);
        addSparse(negative, negativeWeight, sum);
        var indices = new long[sum.size()];
        var values = new float[sum.size()];
        int next = 0;
        for (var component : sum.entrySet()) {
            indices[next] = component.getKey();
            values[next++] = VectorScorer.finite(component.getValue());
        }
        return new VectorData.Sparse(SparseVector.keepingZeros(indices, values));
    }

    /** Returns an upper bound for the heap that {@link #average} needs. */
    long averageBytes() {
        Set<VectorData> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
        distinct.addAll(positive);
        distinct.addAll(negative);
        long components = 0;
        for (VectorData example : distinct) {
            if (example instanceof VectorData.Sparse(SparseVector values))
                components += values.size();
        }
        return SPARSE_SUM_BYTES * components + multivectorBytes();
    }

    private long multivectorBytes() {
        return Stream.concat(positive.stream(), negative.stream())
                .filter(VectorData.Multi.class::isInstance)
                .mapToLong(example -> Scorers.toQuery(example).bytes())
                .sum();
    }

    private VectorData concatenation(int dimension) {
        ByteBuffer matrix =
                ByteBuffer.allocate(Math.toIntExact(multivectorBytes()))
                        .order(ByteOrder.LITTLE_ENDIAN);
        addRows(positive, 1, matrix);
        addRows(negative, -1, matrix);
        int count = matrix.position() / Float.BYTES / dimension;
        return new VectorData.Multi(
                new Vectors(count, dimension, ElementType.FLOAT32, matrix.flip()));
    }

    private static void addRows(List<VectorData> multivectors, float sign, ByteBuffer matrix) {
        for (VectorData multivector : multivectors) {
            ComputePool.checkpoint();
            Vectors rows = ((VectorData.Multi) multivector).values();
            for (int row = 0; row < rows.count(); row++) {
                for (float value : rows.row(row)) matrix.putFloat(sign * value);
            }
        }
    }

    private static void addDense(List<VectorData> vectors, double weight, double[] sum) {
        for (VectorData vector : vectors) {
            ComputePool.checkpoint();
            float[] values = ((VectorData.Dense) vector).values();
            if (values.length != sum.length) {
                throw QdrantErrors.wrongInput(
                        "Vector dimension error: expected dim: "
                                + sum.length
                                + ", got "
                                + values.length);
            }
            for (int i = 0; i < sum.length; i++) sum[i] += weight * values[i];
        }
    }

    private static void addSparse(List<VectorData> vectors, double weight, Map<Long, Double> sum) {
        for (VectorData vector : vectors) {
            ComputePool.checkpoint();
            SparseVector values = ((VectorData.Sparse) vector).values();
            for (int i = 0; i < values.size(); i++)
                sum.merge(values.index(i), weight * values.value(i), Double::sum);
        }
    }
}
