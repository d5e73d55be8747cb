package io.lynse.cli.transfer;

import io.lynse.cli.rowfile.FileRow;
import io.lynse.cli.rowfile.RowFileException;
import io.lynse.cli.rowfile.RowSource;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

/** Checks that each row of one pass agrees with the first row and with the collection. */
final class RowChecks {

    private final RowSource source;
    private final int collectionDimension;
    private final ElementType stored;
    private final @Nullable String embedField;
    private @Nullable FileRow first;

    /**
     * Creates the checks.
     *
     * @param collectionDimension 0 if the collection has no dimension yet
     */
    RowChecks(RowSource source, int collectionDimension, RemoteCollection.Schema schema) {
        this.source = source;
        this.collectionDimension = collectionDimension;
        this.stored = schema.type();
        this.embedField = schema.embedField();
    }

    void check(FileRow row) throws RowFileException {
        if (first == null) first = row;
        int dimension = row.vector().length;
        if ((dimension == 0) != (first.vector().length == 0)) {
            throw error(
                    row,
                    "only one of this row and the first row has a vector. Give a vector to every"
                            + " row or to none.");
        }
        if (dimension == 0) requireText(row);
        if (dimension > 0 && collectionDimension > 0 && dimension != collectionDimension) {
            throw error(
                    row,
                    "the vector has %d components, but the collection has dimension %d. Correct the vector, or import into another collection."
                            .formatted(dimension, collectionDimension));
        }
        if (dimension != first.vector().length) {
            throw error(
                    row,
                    "the vector has %d components, but the first vector has %d. Correct the vector, or remove the row."
                            .formatted(dimension, first.vector().length));
        }
        if ((row.id() == null) != (first.id() == null)) {
            throw error(
                    row,
                    "only one of this row and the first row has an id. Give an id to every row or"
                            + " to none.");
        }
        if (stored != ElementType.FLOAT16) return;
        for (float value : row.vector()) {
            if (Float.isInfinite(Float.float16ToFloat(Float.floatToFloat16(value)))) {
                throw error(
                        row,
                        "the component "
                                + value
                                + " is out of range for float16. Use a float32 collection.");
            }
        }
    }

    private void requireText(FileRow row) throws RowFileException {
        if (row.fields() != null
                && row.fields().toMap().get(embedField) instanceof String text
                && !text.isBlank()) {
            return;
        }
        throw error(
                row,
                "the row has no vector, and no text in the field \"%s\" that the collection embeds. Fill it in, or remove the row."
                        .formatted(embedField));
    }

    private RowFileException error(FileRow row, String problem) {
        return new RowFileException(source.locate(row.position()), problem);
    }
}
