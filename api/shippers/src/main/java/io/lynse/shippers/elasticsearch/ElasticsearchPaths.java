package io.lynse.shippers.elasticsearch;

/**
 * The regular expressions of the Elasticsearch write routes. The route table and the router share
 * them, so a path that requires only {@code write} never reaches another route.
 *
 * <p>The expressions omit the optional prefix and the optional trailing slash.
 */
final class ElasticsearchPaths {
    static final String PREFIX = "/api/v1/es";

    private static final String INDEX = "/(?<index>[^/_][^/]*)";

    /** The spellings of a dot segment, which would remove the segment before the id. */
    private static final String DOT_SEGMENT = "(?:\\.|%2[eE]){0,2}";

    /** The operations that Elasticsearch 6 and 7 serve in the place of an id. */
    private static final String OPERATION =
            "_(?:bulk|count|m?search|mget|mappings?|(?:delete|update)_by_query)";

    private static final String ID =
            "/(?!(?:" + DOT_SEGMENT + "|" + OPERATION + ")(?:[/;]|$))(?<id>[^/]+)";

    /**
     * The index of a path with a mapping type. Such a path looks like any other route, so the index
     * cannot be encoded, and cannot be the first segment of a route or an API version.
     */
    private static final String TYPED_INDEX =
            "/(?!(?:api|cluster|console|internal|meters|otlp|query|search|services|v\\d+)/)"
                    + "(?<index>\\.?[A-Za-z0-9][\\w.-]*)";

    static final String BULK = "(?:/(?<index>[^/]+))?/_bulk";
    static final String TYPED_BULK = TYPED_INDEX + "/[\\w-][\\w.-]*/_bulk";
    static final String DOCUMENT = INDEX + "/_doc(?:" + ID + ")?";
    static final String NEW_DOCUMENT = INDEX + "/_create" + ID;

    /**
     * Accepts only the usual types. With any type, a mistyped route such as {@code
     * /service/collector} would store its body as a document and report success.
     */
    static final String TYPED_DOCUMENT =
            TYPED_INDEX + "/(?:events|doc|logs?|syslog)(?:" + ID + ")?";

    static final String CREATE_INDEX = INDEX;
    static final String INDEX_SETUP = INDEX + "/_(?:mappings?|settings)";
    static final String REFRESH = "(?:" + INDEX + "|/_all)?/_(?:refresh|flush)";

    private ElasticsearchPaths() {}
}
