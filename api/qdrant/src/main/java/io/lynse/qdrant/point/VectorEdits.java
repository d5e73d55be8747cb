package io.lynse.qdrant.point;

import io.lynse.model.attachment.SparseVector;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorData;
import io.lynse.qdrant.model.VectorSpace;
import io.qdrant.client.grpc.Points;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * Collects the vectors that a request sets on one point. A later vector replaces an earlier one.
 */
final class VectorEdits {
    private final Schema schema;
    private float @Nullable [] main;
    private final Map<String, VectorChanges.Named> named = new LinkedHashMap<>();
    private final Map<String, SparseVector> sparse = new LinkedHashMap<>();

    VectorEdits(Schema schema) {
        this.schema = schema;
    }

    /** Validates and adds vectors. The field is their position in the request, for errors. */
    VectorEdits set(String field, Points.Vectors vectors) {
        if (vectors.hasVector()) set(field, "", vectors.getVector());
        vectors.getVectors().getVectorsMap().forEach((name, vector) -> set(field, name, vector));
        return this;
    }

    private void set(String field, String name, Points.Vector vector) {
        if (vector.hasSparse() && !schema.vectors().containsKey(name)) {
            // As in Qdrant, a malformed vector is reported before an unknown name.
            VectorData _ = VectorData.of(field, vector, new VectorSpace.Sparse(name, false));
        }
        VectorSpace space = schema.vector(name);
        switch (VectorData.of(field, vector, space)) {
            case VectorData.Sparse(SparseVector values) ->
                    sparse.put(((VectorSpace.Sparse) space).field(), values);
            case VectorData.Multi(Vectors values) -> {
                String target = ((VectorSpace.Multi) space).field();
                named.put(
                        target, new VectorChanges.Named(target, values, ElementType.FLOAT32, true));
            }
            case VectorData.Dense(float[] values) -> {
                String target = ((VectorSpace.Dense) space).field();
                if (target == null) {
                    main = values;
                } else {
                    named.put(
                            target,
                            new VectorChanges.Named(
                                    target, Vectors.of(values), ElementType.FLOAT32));
                }
            }
        }
    }

    float @Nullable [] main() {
        return main;
    }

    /** Returns the attachments of a whole row, whose main vector is in the batch. */
    VectorChanges forReplace() {
        return new VectorChanges(
                null,
                List.copyOf(named.values()),
                List.of(),
                null,
                main == null,
                sparse,
                List.of());
    }

    VectorChanges forPatch() {
        return new VectorChanges(
                main == null ? null : Vectors.of(main),
                List.copyOf(named.values()),
                List.of(),
                null,
                false,
                sparse,
                List.of());
    }

    static VectorChanges removing(List<String> names, Schema schema) {
        boolean removeMain = false;
        var fields = new ArrayList<String>();
        var sparseNames = new ArrayList<String>();
        for (String name : new LinkedHashSet<>(names)) {
            switch (schema.vector(name)) {
                case VectorSpace.Sparse stored -> sparseNames.add(stored.field());
                case VectorSpace.Multi multi -> fields.add(multi.field());
                case VectorSpace.Dense dense -> {
                    if (dense.field() == null) removeMain = true;
                    else fields.add(dense.field());
                }
            }
        }
        return new VectorChanges(null, List.of(), fields, null, removeMain, Map.of(), sparseNames);
    }
}
