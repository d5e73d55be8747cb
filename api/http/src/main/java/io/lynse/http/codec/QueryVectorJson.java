package io.lynse.http.codec;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.row.Vectors;
import io.lynse.model.score.QueryVector;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Converts parsed JSON values to the vectors of a scorer. The shape of a value gives its kind. */
public final class QueryVectorJson {

    private QueryVectorJson() {}

    /**
     * Converts a list of numbers, a list of such lists, or an object with {@code indices} and
     * {@code values}.
     *
     * @param field the value's location in the body, for error messages
     */
    public static QueryVector vector(String field, @Nullable Object value) {
        if (value instanceof Map<?, ?> object) return new QueryVector.Sparse(sparse(field, object));
        List<?> elements = list(field, value);
        if (elements.isEmpty() || !(elements.getFirst() instanceof List<?> first))
            return new QueryVector.Dense(numbers(field, value));
        var rows = new float[elements.size()][];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = numbers(field, elements.get(i));
            if (rows[i].length != first.size())
                throw invalid(field, "the vectors of a multivector must have the same dimension");
        }
        return new QueryVector.Multi(Vectors.of(rows));
    }

    /** Converts a list of vectors. Null is an empty list. */
    public static List<QueryVector> vectors(String field, @Nullable Object value) {
        var vectors = new ArrayList<QueryVector>();
        if (value == null) return vectors;
        for (Object element : list(field, value))
            vectors.add(vector(field + "[" + vectors.size() + "]", element));
        return vectors;
    }

    /** Converts a list of numbers within the range of float32. */
    public static float[] numbers(String field, @Nullable Object value) {
        List<?> elements = list(field, value);
        var numbers = new float[elements.size()];
        for (int i = 0; i < numbers.length; i++) {
            if (!(elements.get(i) instanceof Number number) || !Float.isFinite(number.floatValue()))
                throw invalid(field, "expected numbers within the range of float32");
            numbers[i] = number.floatValue();
        }
        return numbers;
    }

    private static SparseVector sparse(String field, Map<?, ?> object) {
        List<?> given = list(field + ".indices", object.get("indices"));
        var indices = new long[given.size()];
        for (int i = 0; i < indices.length; i++) {
            if (!(given.get(i) instanceof Long index))
                throw invalid(field + ".indices", "expected unsigned 32-bit integers");
            indices[i] = index;
        }
        float[] values = numbers(field + ".values", object.get("values"));
        return SparseJson.vector(field, indices, values, /* keepZeros= */ true);
    }

    private static List<?> list(String field, @Nullable Object value) {
        if (value instanceof List<?> list) return list;
        throw invalid(field, "expected a list");
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(
                LynseError.invalid(field, "Invalid argument: " + field + ": " + reason));
    }
}
