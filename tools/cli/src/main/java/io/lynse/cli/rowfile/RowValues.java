package io.lynse.cli.rowfile;

import static io.lynse.cli.rowfile.RowFileException.quote;

import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.field.FieldFormatException;
import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

import java.util.Arrays;
import java.util.Map;

/**
 * Converts between JSON values and the parts of a row. An invalid value causes an {@link
 * IllegalArgumentException} with a message for the user.
 */
public final class RowValues {

    public static final JsonMapper JSON =
            JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    /** Reads one value out of a longer stream. Comments and trailing commas are unambiguous. */
    public static final ObjectReader VALUE_READER =
            JSON.readerFor(Object.class)
                    .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .withFeatures(
                            JsonReadFeature.ALLOW_TRAILING_COMMA,
                            JsonReadFeature.ALLOW_JAVA_COMMENTS,
                            JsonReadFeature.ALLOW_YAML_COMMENTS,
                            JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS);

    /** From this value on, a float64 may be the rounded form of another integer. */
    private static final double EXACT_INTEGER_LIMIT = 0x1p53;

    private RowValues() {}

    public static RowId id(@Nullable Object value) {
        if (value instanceof String text && !text.isEmpty()) {
            RowId id = RowId.of(text);
            if (id.isStorable()) return id;
            throw new IllegalArgumentException(
                    "the id %s exceeds the limit of %d bytes."
                            .formatted(quote(text), RowId.TEXT_BYTES_MAX));
        }
        if (value instanceof Double number
                && number >= 0
                && number < EXACT_INTEGER_LIMIT
                && number == Math.rint(number)) {
            return RowId.of(number.longValue());
        }
        if (value instanceof Integer number && number >= 0) return RowId.of(number);
        if (value instanceof Long number && number >= 0) return RowId.of(number);
        throw new IllegalArgumentException(
                "the id %s is invalid. Use an integer from 0 to 2^63 - 1, or a non-empty string."
                        .formatted(quote(String.valueOf(value))));
    }

    /** Returns the id as a Long or a String. */
    public static Object valueOf(RowId id) {
        return switch (id) {
            case RowId.IntId(long number) -> number;
            case RowId.TextId(String text) -> text;
        };
    }

    public static Fields fields(Map<String, ? extends @Nullable Object> values) {
        try {
            return Fields.of(values);
        } catch (FieldFormatException invalid) {
            throw new IllegalArgumentException(
                    "a field cannot be stored (%s). Write the value as a string or as null."
                            .formatted(invalid.getMessage()),
                    invalid);
        }
    }

    /** Reads the vector at the current token. Parsing as double first could change a last bit. */
    public static float[] vector(JsonParser parser) {
        if (parser.currentToken() == JsonToken.VALUE_STRING) {
            return VectorText.parse(parser.getString());
        }
        if (parser.currentToken() != JsonToken.START_ARRAY) {
            throw new IllegalArgumentException(
                    "the vector %s is not an array of numbers."
                            .formatted(quote(parser.getString())));
        }
        float[] components = new float[64];
        int count = 0;
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (count == CollectionSpec.DIMENSION_MAX) throw VectorText.tooLong();
            if (count == components.length) components = Arrays.copyOf(components, 2 * count);
            components[count++] = VectorText.component(parser.getString());
        }
        if (count == 0) {
            throw new IllegalArgumentException(
                    "the vector is empty. Fill it in, or remove the row.");
        }
        return Arrays.copyOf(components, count);
    }
}
