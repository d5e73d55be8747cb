package io.lynse.qdrant.rest;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Removes repeated and trailing slashes from request paths, as Qdrant does. Immutable. */
public final class RestPaths {
    private static final String COLLECTION = "/collections/{collection_name}/";

    /** The segments that follow a collection's name in a route, such as {@code points}. */
    private final Set<String> collectionParts;

    /**
     * Creates the normalizer.
     *
     * @param templates the declared paths of all routes
     */
    public RestPaths(List<String> templates) {
        collectionParts =
                templates.stream()
                        .filter(template -> template.startsWith(COLLECTION))
                        .map(template -> template.substring(COLLECTION.length()).split("/", 2)[0])
                        .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the path that selects the route, still percent-encoded.
     *
     * <p>A path with an empty collection name is not shortened, and therefore has no route.
     * Otherwise {@code DELETE /collections//index/} would drop a collection named {@code index}.
     */
    public String normalize(String path) {
        // A semicolon is a part of a name here. It does not start a path parameter.
        String escaped = path.replace(";", "%3B");
        if (!escaped.endsWith("/") && !escaped.contains("//")) return escaped;
        List<String> segments =
                Stream.of(escaped.split("/", -1)).filter(segment -> !segment.isEmpty()).toList();
        boolean emptyName =
                segments.size() > 1
                        && escaped.replaceFirst("^/+", "").startsWith("collections//")
                        && collectionParts.contains(segments.get(1));
        return emptyName ? escaped : "/" + String.join("/", segments);
    }
}
