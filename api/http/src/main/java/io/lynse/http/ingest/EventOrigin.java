package io.lynse.http.ingest;

import io.lynse.error.LynseException;
import io.lynse.http.error.LogErrors;
import io.lynse.model.Names;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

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
     * Reads the {@code X-Index}, {@code X-Host}, {@code X-Source} and {@code X-Source-Type}
     * headers.
     *
     * @throws HttpRejection if the index name is invalid
     */
    public static EventOrigin fromHeaders(HttpServletRequest request, String defaultStream) {
        return new EventOrigin(defaultStream, null, null, null)
                .with(
                        header(request, "X-Index"),
                        header(request, "X-Host"),
                        header(request, "X-Source"),
                        header(request, "X-Source-Type"));
    }

    /**
     * Returns this origin, overridden by each argument that is neither null nor empty.
     *
     * @throws HttpRejection if the index name is invalid
     */
    public EventOrigin with(
            @Nullable String index,
            @Nullable String host,
            @Nullable String source,
            @Nullable String sourceType) {
        return new EventOrigin(
                index == null || index.isEmpty() || index.equals(stream) ? stream : checked(index),
                override(host, this.host),
                override(source, this.source),
                override(sourceType, this.sourceType));
    }

    public EventOrigin withIndex(@Nullable String index) {
        return with(index, null, null, null);
    }

    private static @Nullable TextSlice override(@Nullable String text, @Nullable TextSlice other) {
        return text == null || text.isEmpty() ? other : TextSlice.of(text);
    }

    private static String checked(String index) {
        try {
            return Names.collection(index);
        } catch (LynseException invalid) {
            throw LogErrors.validation(
                    invalid.error()
                            .message()
                            .replace("Invalid argument: collection name", "an index name"));
        }
    }

    /** Tomcat decodes headers as ISO-8859-1, but most clients send UTF-8. */
    private static @Nullable String header(HttpServletRequest request, String name) {
        String value = request.getHeader(name);
        if (value == null) return null;
        var utf8 = new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return utf8.indexOf('\uFFFD') < 0 ? utf8 : value;
    }
}
