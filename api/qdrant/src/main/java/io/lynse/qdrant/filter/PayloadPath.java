package io.lynse.qdrant.filter;

import io.lynse.model.change.KeyPath;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses Qdrant's JSON paths, such as {@code a.b}, {@code a[].b} and {@code a[0]."odd key"}. */
public final class PayloadPath {
    /** The limit of the typed filter operators for a path or a search text. */
    static final int CHARS_MAX = 1_000;

    private static final Pattern PLAIN_KEY = Pattern.compile("[\\p{IsAlphabetic}\\p{N}_-]++");
    private static final Pattern SEGMENT =
            Pattern.compile("\\.(?:(" + PLAIN_KEY + ")|\"([^\"\\\\]*+)\")|\\[([0-9]*+)]");
    private static final BigInteger INDEX_MAX = BigInteger.valueOf(Integer.MAX_VALUE);

    private PayloadPath() {}

    /**
     * Parses a path, or throws Qdrant's error for an invalid one.
     *
     * @param field the request field that contains the path, for the error
     */
    public static KeyPath parse(String field, String path) {
        if (path.length() > CHARS_MAX)
            throw QdrantErrors.badRequest(
                    field + ": a path can have at most " + CHARS_MAX + " characters");
        // With a leading dot, the first key has the syntax of all later keys.
        String dotted = "." + path;
        Matcher matcher = SEGMENT.matcher(dotted);
        var segments = new ArrayList<KeyPath.Segment>();
        for (int at = 0; at < dotted.length(); at = matcher.end()) {
            if (!matcher.region(at, dotted.length()).lookingAt())
                throw QdrantErrors.wrongInput(field + ": Invalid json path: '" + path + "'");
            String digits = matcher.group(3);
            if (digits == null) {
                segments.add(new KeyPath.Key(matcher.group(matcher.group(1) != null ? 1 : 2)));
            } else if (digits.isEmpty()) {
                segments.add(new KeyPath.Every());
            } else {
                segments.add(new KeyPath.Index(new BigInteger(digits).min(INDEX_MAX).intValue()));
            }
        }
        if (segments.size() > KeyPath.SEGMENTS_MAX)
            throw QdrantErrors.badRequest(
                    field + ": a path can have at most " + KeyPath.SEGMENTS_MAX + " segments");
        return new KeyPath(segments);
    }

    /** Returns the payload index of a type that is declared for a normalized path, or null. */
    public static @Nullable PayloadSchemaInfo index(
            Schema schema, String path, PayloadSchemaType type) {
        return schema.payloadIndexes().entrySet().stream()
                .filter(
                        index ->
                                index.getValue().getDataType() == type
                                        && normalize("field_name", index.getKey()).equals(path))
                .min(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .orElse(null);
    }

    /**
     * Returns a path in the syntax of the typed filter operators. Equal paths give equal strings.
     * The result is not yet a string literal of a filter.
     */
    public static String normalize(String field, String path) {
        var text = new StringBuilder();
        for (KeyPath.Segment segment : parse(field, path).segments()) {
            text.append(
                    switch (segment) {
                        case KeyPath.Key(String name) ->
                                PLAIN_KEY.matcher(name).matches()
                                        ? "." + name
                                        : ".\"" + name + "\"";
                        case KeyPath.Index(int index) -> "[" + index + "]";
                        case KeyPath.Every() -> "[]";
                    });
        }
        return text.substring(1);
    }
}
