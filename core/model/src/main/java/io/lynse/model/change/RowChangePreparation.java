package io.lynse.model.change;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.field.Fields;
import io.lynse.model.row.ElementType;

import java.util.HashMap;
import java.util.List;
import java.util.function.Function;

/**
 * Checks a client's row change against the definition of its collection. This runs once for the
 * whole request, so that an invalid request is rejected before any shard group has written a part.
 */
public final class RowChangePreparation {

    /**
     * The limit for the encoded field changes of a patch, multiplied by its number of ids. Without
     * it, a small request could make every replica write an unbounded amount of data.
     */
    public static final long FIELD_CHANGE_BYTES_MAX = 64 << 20;

    private RowChangePreparation() {}

    /**
     * Validates a change, and returns it with the element types of its named fields filled in.
     *
     * @param dimension the collection's dimension, or 0 if no row has set it yet
     * @param stored the collection's element type
     * @param definitions returns the named field, or throws if it does not exist
     * @throws LynseException InvalidArgument for the first violation
     */
    public static RowChange prepare(
            RowChange change,
            int dimension,
            ElementType stored,
            Function<String, VectorField> definitions) {
        RowChange prepared =
                switch (change) {
                    case RowChange.Replace replace ->
                            new RowChange.Replace(
                                    replace.rows(),
                                    bind(replace.attachments(), definitions),
                                    replace.presence(),
                                    replace.where());
                    case RowChange.Patch patch -> {
                        checkFieldChanges(patch);
                        yield new RowChange.Patch(
                                patch.ids(),
                                patch.fields(),
                                bind(patch.vectors(), definitions),
                                patch.where());
                    }
                    case RowChange.Sequence sequence -> {
                        checkFieldChanges(sequence);
                        yield new RowChange.Sequence(
                                sequence.ids(),
                                sequence.steps(),
                                bind(sequence.vectors(), definitions),
                                sequence.dimension(),
                                sequence.where());
                    }
                };
        RowChangeRules.checkDimension(prepared, dimension);
        RowChangeRules.check(prepared, stored);
        return prepared;
    }

    /** Returns the vector changes of each row, or an empty list if the change has none. */
    public static List<VectorChanges> vectorChanges(RowChange change) {
        return switch (change) {
            case RowChange.Replace replace -> replace.attachments();
            case RowChange.Patch patch -> patch.vectors();
            case RowChange.Sequence sequence -> sequence.vectors();
        };
    }

    /** Estimates the heap that the vector changes need while their log entry is built. */
    public static long entryHeapBytes(RowChange change) {
        long bytes = 0;
        for (VectorChanges each : vectorChanges(change)) {
            // A float16 field stores half of the bytes that the entry carries.
            bytes += 256 + 2 * each.addedBytes();
            if (each.main() != null) bytes += each.main().rowBytes();
        }
        if (change instanceof RowChange.Sequence sequence) bytes += fieldChangeBytes(sequence);
        return bytes;
    }

    /** Returns the size of the encoded field changes of all steps. */
    public static long fieldChangeBytes(RowChange.Sequence sequence) {
        return sequence.steps().stream()
                .mapToLong(step -> FieldChange.encodedBytes(step.fields()))
                .sum();
    }

    private static void checkFieldChanges(RowChange.Sequence sequence) {
        long bytes = fieldChangeBytes(sequence);
        if (bytes > FIELD_CHANGE_BYTES_MAX) {
            throw invalid(
                    "changes",
                    "%d bytes of field changes exceed the limit of %d bytes; send fewer ids per request"
                            .formatted(bytes, FIELD_CHANGE_BYTES_MAX));
        }
        for (ChangeStep step : sequence.steps()) {
            byte[] _ = FieldChange.apply(step.fields(), Fields.EMPTY.encoded());
        }
    }

    private static void checkFieldChanges(RowChange.Patch patch) {
        long bytes = FieldChange.encodedBytes(patch.fields());
        if (bytes * patch.ids().size() > FIELD_CHANGE_BYTES_MAX) {
            throw invalid(
                    "ids",
                    "%d ids with %d bytes of field changes each exceed the limit of %d bytes; send fewer ids per request"
                            .formatted(patch.ids().size(), bytes, FIELD_CHANGE_BYTES_MAX));
        }
        // Changes that are too deep or too large by themselves must not reach any shard group.
        byte[] _ = FieldChange.apply(patch.fields(), Fields.EMPTY.encoded());
    }

    private static List<VectorChanges> bind(
            List<VectorChanges> changes, Function<String, VectorField> definitions) {
        var known = new HashMap<String, VectorField>();
        Function<String, VectorField> cached = name -> known.computeIfAbsent(name, definitions);
        return changes.stream().map(row -> bind(row, cached)).toList();
    }

    private static VectorChanges bind(VectorChanges row, Function<String, VectorField> fields) {
        return new VectorChanges(
                row.main(),
                row.set().stream().map(named -> bind(named, fields.apply(named.field()))).toList(),
                row.remove().stream().map(fields).map(VectorField::name).toList(),
                row.sparse(),
                row.removeMain(),
                row.setSparse(),
                row.removeSparse());
    }

    private static VectorChanges.Named bind(VectorChanges.Named named, VectorField field) {
        if (named.multivector() && !field.multivector()) {
            throw invalid(
                    "attachments",
                    "vector field '"
                            + field.name()
                            + "' has one vector per row, but got a multivector");
        }
        if (named.vector().dimension() != field.dimension()) {
            throw invalid(
                    "attachments",
                    "Dimension mismatch in vector field '%s': expected %d, got %d"
                            .formatted(
                                    field.name(), field.dimension(), named.vector().dimension()));
        }
        return new VectorChanges.Named(
                field.name(), named.vector(), field.elementType(), field.multivector());
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, reason));
    }
}
