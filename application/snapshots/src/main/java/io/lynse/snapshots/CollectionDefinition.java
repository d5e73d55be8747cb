package io.lynse.snapshots;

import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Everything about a collection except its name, rows and blobs. */
record CollectionDefinition(
        CollectionSpec spec,
        @Nullable IndexMode indexMode,
        IndexParameters indexParameters,
        List<VectorField> vectorFields,
        CollectionProperties properties) {
    boolean hasMultivectorFields() {
        return vectorFields.stream().anyMatch(VectorField::multivector);
    }

    /** Returns the definition without the index parameters that need a higher format level. */
    CollectionDefinition supportedAt(int level) {
        return new CollectionDefinition(
                spec,
                indexMode,
                indexParameters.supportedAt(level),
                vectorFields.stream()
                        .map(field ->
                                field.withIndex(
                                        field.indexMode(), field.parameters().supportedAt(level)))
                        .toList(),
                properties);
    }

    boolean hasOnDiskIndex() {
        return !equals(supportedAt(FormatLevel.PACKS.number()));
    }

    /** Returns the size of one stored main vector. */
    int vectorBytes() {
        return spec.dimension() * spec.elementType().bytes();
    }

    /**
     * Returns the size of a row with a vector in every field, as the collection limit counts it.
     */
    long rowVectorBytes() {
        long bytes = vectorBytes();
        for (VectorField field : vectorFields) {
            bytes += (long) field.dimension() * field.elementType().bytes();
        }
        return bytes;
    }
}
