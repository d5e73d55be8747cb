package io.lynse.qdrant.filter;

import io.lynse.model.change.KeyPath;
import io.lynse.model.filter.PathSyntax;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** Parses the paths of {@link PathSyntax} with Qdrant's limits and error messages. */
public final class PayloadPath {
    /** The limit of the typed filter operators for a path or a search text. */
    static final int CHARS_MAX = 1_000;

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
        List<KeyPath.Segment> segments = PathSyntax.parse(path);
        if (segments == null)
            throw QdrantErrors.wrongInput(field + ": Invalid json path: '" + path + "'");
        if (segments.size() > KeyPath.SEGMENTS_MAX)
            throw QdrantErrors.badRequest(
                    field + ": a path can have at most " + KeyPath.SEGMENTS_MAX + " segments");
        return new KeyPath(segments);
    }

    /** Returns the payload index of a type that is declared for a normalized path, or null. */
    public static @Nullable PayloadSchemaInfo index(
            Schema schema, String path, PayloadSchemaType type) {
        return schema.payloadIndexes().entrySet().stream()
                .filter(index ->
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
        return PathSyntax.format(parse(field, path).segments());
    }
}
