package io.lynse.engine.named;

import io.lynse.engine.memtable.PartRows;
import io.lynse.model.ElementType;
import io.lynse.model.Vectors;
import io.lynse.model.attachment.VectorField;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Identifies the stored vectors of a named field, and reads them from the rows' attachments. */
record AttachedVectors(String name, int dimension, ElementType elements) {

    static AttachedVectors of(VectorField field) {
        return new AttachedVectors(field.name(), field.dimension(), field.elementType());
    }

    int rowBytes() {
        return dimension * elements.bytes();
    }

    /**
     * Returns the row's vector, which is valid until the reader's next call, or null if the row has
     * none. An attach entry is not checked against the field's definition when it is applied, so a
     * vector of another shape counts as absent.
     */
    @Nullable Vectors find(PartRows rows, int row) throws IOException {
        Vectors vector = rows.attachments(row).named(name);
        return vector != null && vector.dimension() == dimension && vector.encoding() == elements
                ? vector
                : null;
    }

    /** Like {@link #find}, for a row that is known to have a vector. */
    Vectors get(PartRows rows, int row) throws IOException {
        Vectors vector = find(rows, row);
        if (vector == null)
            throw new IOException("row " + row + " lost its vector in field " + name);
        return vector;
    }
}
