package io.lynse.http.auth;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Maps each HTTP route to the access that it requires. A route without an entry requires {@code
 * admin}.
 *
 * <p>Paths are compared before decoding, so another spelling of a path has no entry. Three routes
 * require more for some bodies, and check that with {@link Caller#require}: {@code
 * /create_database}, {@code /required_collection} and {@code /delete}.
 */
public final class AccessPolicy {

    private static final Map<String, Access> ROUTES = routes();

    private static final String ELASTICSEARCH = "(" + ElasticsearchPaths.PREFIX + ")?";
    private static final String SETUP_OBJECT =
            "/(_index_template|_component_template|_template|_cat/templates|_alias|_data_stream"
                    + "|_ilm/policy|_ingest/pipeline)(/[^/]+)?/?";
    private static final String HANDSHAKE =
            "/(_license|_xpack|_cluster/health(/[\\w*-][\\w.*-]*)?|_cat/health|_nodes(/http|/_all/http)?)/?";

    private static final String HEC = "/services/collector(/|/ack|/(event|raw)(/1\\.0)?)?";

    /** The routes with a variable part, for requests that have no entry in {@link #ROUTES}. */
    private static final List<Rule> RULES =
            List.of(
                    new Rule(Access.WRITE, "POST " + HEC),
                    // Docker's logging driver tests the connection without its token.
                    new Rule(Access.PUBLIC, "OPTIONS " + HEC),
                    elasticsearchWrite("POST|PUT", ElasticsearchPaths.BULK),
                    elasticsearchWrite("POST|PUT", ElasticsearchPaths.DOCUMENT),
                    elasticsearchWrite("POST|PUT", ElasticsearchPaths.NEW_DOCUMENT),
                    elasticsearchWrite("POST|PUT", ElasticsearchPaths.TYPED_BULK),
                    elasticsearchWrite("POST|PUT", ElasticsearchPaths.TYPED_DOCUMENT),
                    elasticsearchWrite("POST|PUT", ElasticsearchPaths.INDEX_SETUP),
                    elasticsearchWrite("POST|GET|HEAD", ElasticsearchPaths.REFRESH),
                    elasticsearchWrite("PUT", ElasticsearchPaths.CREATE_INDEX),
                    new Rule(Access.WRITE, "(POST|PUT) " + ELASTICSEARCH + SETUP_OBJECT),
                    new Rule(Access.ANY, "(GET|HEAD) " + ELASTICSEARCH + SETUP_OBJECT),
                    new Rule(Access.ANY, "(GET|HEAD) " + ELASTICSEARCH + HANDSHAKE),
                    new Rule(Access.ANY, "(GET|HEAD) /api/v1/es/?"),
                    // The index name excludes % and ; so that it cannot spell a GET route.
                    new Rule(Access.ANY, "HEAD " + ELASTICSEARCH + "/[\\w.*-]+/?"),
                    new Rule(Access.READ, "(GET|HEAD) /api/v1/fields/([^/]+/values)?"),
                    new Rule(Access.READ, "(GET|HEAD) /meters/[^/]+"),
                    new Rule(Access.NODE, "\\S+ /internal/.*"));

    private static final List<String> PUBLIC_PATHS =
            List.of("/", "/healthz", "/health", "/readyz", "/docs");

    private record Rule(Access access, Pattern route) {
        Rule(Access access, String route) {
            this(access, Pattern.compile(route));
        }
    }

    private AccessPolicy() {}

    private static Rule elasticsearchWrite(String methods, String path) {
        return new Rule(Access.WRITE, "(" + methods + ") " + ELASTICSEARCH + path + "/?");
    }

    private static Map<String, Access> routes() {
        var routes = new HashMap<String, Access>();
        add(
                routes,
                Access.PUBLIC,
                "GET",
                "/services/collector/health /services/collector/health/1.0");
        // The Python client calls these to connect, open a collection, generate ids and close.
        add(routes, Access.ANY, "GET", "/list_databases /openapi.json");
        add(
                routes,
                Access.ANY,
                "POST",
                """
                /create_database /database_exists /required_collection /is_collection_exists
                /get_collection_config /index_mode /max_id /commit /close_collection
                """);
        add(
                routes,
                Access.READ,
                "GET",
                """
                /head_binary /tail_binary /read_blob /metrics /meters /cluster_info
                /coordinator_status /api/v1/query /api/v1/query/explain /api/v1/tail /api/v1/fields
                /api/v1/sources /api/v1/indexes /api/v1/histogram /api/v1/stats /api/v1/status
                /api/v1/collections /api/v1/cluster/health /api/v1/cluster/status
                /api/v1/cluster/events /api/v1/cluster/activity /api/v1/cluster/retention
                """);
        add(
                routes,
                Access.READ,
                "POST",
                """
                /search /search_binary /batch_search /batch_search_binary /search_range
                /search_profile /bm25_search /text_search /sparse_search /hybrid_search /query
                /query_vectors /read_by_only_id /head /tail /list_deleted_ids /count /stats
                /collection_shape /list_fields /is_id_exists /list_vector_fields /list_blobs
                /show_collections /show_collections_details /get_collection_path /api/v1/query
                /api/v1/query/stream /cluster/backup/list /cluster/backup/progress
                /cluster/restore-status
                """);
        add(
                routes,
                Access.WRITE,
                "POST",
                """
                /add /upsert /add_records_binary /upsert_records_binary /add_binary_ids
                /upsert_binary /bulk_add_binary /add_named_vectors /add_sparse_vectors /delete
                /restore /flush /write_blob /delete_blob /api/v1/ingest /api/v1/ingest/raw /v1/logs
                /api/v1/otlp/v1/logs
                """);
        add(
                routes,
                Access.ADMIN,
                "POST",
                """
                /drop_database /delete_database /drop_collection /update_description
                /update_collection_description /checkpoint /compact /build_index /remove_index
                /create_vector_field /build_vector_field_index /remove_vector_field_index
                /snapshot_collection /restore_collection /export_collection /import_collection
                /snapshot_database /restore_database /cluster/backup/create /cluster/backup/verify
                /cluster/backup/delete /cluster/backup/sweep /cluster/switchover
                /cluster/add-replica /cluster/remove-replica /cluster/mark-stale /cluster/rebuild
                /cluster/move /cluster/force-promote /cluster/restore-group /cluster/resume-uploads
                /cluster/set-min-active-members /cluster/add-group /cluster/change-owners
                /cluster/drain /cluster/forget /cluster/set-retention
                """);
        return Map.copyOf(routes);
    }

    private static void add(
            Map<String, Access> routes, Access access, String method, String paths) {
        for (String path : paths.strip().split("\\s+", -1)) routes.put(method + " " + path, access);
    }

    /**
     * Returns the access that a request requires.
     *
     * @param path the request path before decoding, without the query
     */
    public static Access required(String method, String path) {
        return entry(method, path).orElse(Access.ADMIN);
    }

    /** Returns whether the path is a GET or POST route without a variable part. */
    public static boolean isFixedRoute(String path) {
        return PUBLIC_PATHS.contains(path)
                || ROUTES.containsKey("GET " + path)
                || ROUTES.containsKey("POST " + path);
    }

    /** Returns the access of the route's entry, or empty if the route has no entry. */
    public static Optional<Access> entry(String method, String path) {
        if (PUBLIC_PATHS.contains(path)) return Optional.of(Access.PUBLIC);
        // A HEAD request runs the handler of GET, and its headers reveal part of the result.
        Access access = ROUTES.get((method.equals("HEAD") ? "GET" : method) + " " + path);
        if (access != null) return Optional.of(access);
        String route = method + " " + path;
        for (Rule rule : RULES) {
            if (rule.route().matcher(route).matches()) return Optional.of(rule.access());
        }
        return Optional.empty();
    }
}
