package io.lynse.ingest;

import io.lynse.error.LynseException;
import io.lynse.model.collection.Names;

import org.jspecify.annotations.Nullable;

/**
 * The stream and the built-in fields that a request or an item gives. A null field leaves the
 * extracted value in place.
 */
public record EventOrigin(
        String stream,
        @Nullable TextSlice host,
        @Nullable TextSlice source,
        @Nullable TextSlice sourceType) {

    public static final String MAIN_STREAM = "main";

    /**
     * Returns this origin, overridden by each argument that is neither null nor empty.
     *
     * @throws InvalidIndexException if the index name is invalid
     */
    public EventOrigin with(
            @Nullable String index,
            @Nullable String host,
            @Nullable String source,
            @Nullable String sourceType)
            throws InvalidIndexException {
        return new EventOrigin(
                index == null || index.isEmpty() || index.equals(stream) ? stream : checked(index),
                override(host, this.host),
                override(source, this.source),
                override(sourceType, this.sourceType));
    }

    public EventOrigin withIndex(@Nullable String index) throws InvalidIndexException {
        return with(index, null, null, null);
    }

    private static @Nullable TextSlice override(@Nullable String text, @Nullable TextSlice other) {
        return text == null || text.isEmpty() ? other : TextSlice.of(text);
    }

    private static String checked(String index) throws InvalidIndexException {
        try {
            return Names.stream(index);
        } catch (LynseException invalid) {
            throw new InvalidIndexException(
                    invalid.error()
                            .message()
                            .replace("Invalid argument: stream name", "an index name"));
        }
    }
}
