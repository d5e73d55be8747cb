package io.lynse.http.auth;

/**
 * The regular expressions of the Elasticsearch write routes. The access policy and the router share
 * them, so a path that requires only {@code write} never reaches another route.
 *
 * <p>The expressions omit the optional prefix and the optional trailing slash.
 */
public final class ElasticsearchPaths {
    public static final String PREFIX = "/api/v1/es";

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

    public static final String BULK = "(?:/(?<index>[^/]+))?/_bulk";
    public static final String TYPED_BULK = TYPED_INDEX + "/[\\w-][\\w.-]*/_bulk";
    public static final String DOCUMENT = INDEX + "/_doc(?:" + ID + ")?";
    public static final String NEW_DOCUMENT = INDEX + "/_create" + ID;

    /**
     * Accepts only the usual types. With any type, a mistyped route such as {@code
     * /service/collector} would store its body as a document and report success.
     */
    public static final String TYPED_DOCUMENT =
            TYPED_INDEX + "/(?:events|doc|logs?|syslog)(?:" + ID + ")?";

    public static final String CREATE_INDEX = INDEX;
    public static final String INDEX_SETUP = INDEX + "/_(?:mappings?|settings)";
    public static final String REFRESH = "(?:" + INDEX + "|/_all)?/_(?:refresh|flush)";

    private ElasticsearchPaths() {}
}
