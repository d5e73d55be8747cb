package io.lynse.http.shipper;

import static io.lynse.http.shipper.ShipperProtocol.constant;
import static io.lynse.http.shipper.ShipperProtocol.sendJson;

import io.lynse.http.codec.JsonOut;
import io.lynse.http.error.LogErrors.LogError;
import io.lynse.http.ingest.IngestService;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.web.HttpRequestHandler;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Serves Elasticsearch's bulk API, and the routes that its clients call before they send data. */
final class ElasticsearchProtocol implements ShipperProtocol {
    private static final String PREFIX = "/api/v1/es";
    private static final String BULK = "/_bulk";
    private static final String LICENSE =
            "{\"license\":{\"uid\":\"lynse\",\"type\":\"basic\",\"mode\":\"basic\","
                    + "\"status\":\"active\"},\"features\":{}}";

    /** The answer to GET for each kind of object that a client can PUT without effect. */
    private static final Map<String, HttpRequestHandler> SETUP_OBJECTS =
            Map.of(
                    "/_index_template",
                    constant(200, "{\"index_templates\":[]}"),
                    "/_component_template",
                    constant(200, "{\"component_templates\":[]}"),
                    "/_template",
                    constant(200, "{}"),
                    "/_cat/templates",
                    constant(200, "[]"),
                    "/_alias",
                    constant(200, "{}"),
                    "/_data_stream",
                    constant(200, "{\"data_streams\":[]}"),
                    "/_ilm/policy",
                    constant(404, "{}"),
                    "/_ingest/pipeline",
                    constant(404, "{}"));

    private final IngestService ingest;
    private final Supplier<ClusterIdentity> identity;
    private final String version;

    ElasticsearchProtocol(
            IngestService ingest, Supplier<ClusterIdentity> identity, String version) {
        this.ingest = ingest;
        this.identity = identity;
        this.version = version;
    }

    @Override
    public @Nullable HttpRequestHandler route(String method, String fullPath) {
        boolean prefixed = fullPath.startsWith(PREFIX + "/") || fullPath.equals(PREFIX);
        String path = prefixed ? fullPath.substring(PREFIX.length()) : fullPath;
        if (path.endsWith("/")) path = path.substring(0, path.length() - 1);
        return switch (method) {
            case "POST" -> bulk(path);
            case "PUT" ->
                    setupObject(path) == null
                            ? bulk(path)
                            : constant(200, "{\"acknowledged\":true}");
            case "GET" -> path.isEmpty() && !prefixed ? null : handshake(path);
            case "HEAD" -> isIndex(path) ? constant(200, "{}") : handshake(path);
            default -> null;
        };
    }

    private @Nullable HttpRequestHandler bulk(String path) {
        if (!path.endsWith(BULK)) return null;
        String indexPath = path.substring(0, path.length() - BULK.length());
        if (indexPath.lastIndexOf('/') > 0) return null;
        String index = indexPath.isEmpty() ? null : indexPath.substring(1);
        return (request, response) -> new BulkExchange(ingest, request, index).serve(response);
    }

    private @Nullable HttpRequestHandler handshake(String path) {
        return switch (path) {
            case "" -> (_, response) -> send(response, identity.get().rootMembers(version));
            case "/_license", "/_xpack" -> constant(200, LICENSE);
            case "/_cluster/health" -> this::health;
            case "/_nodes", "/_nodes/http", "/_nodes/_all/http" -> this::nodes;
            case "/_cat/health" -> constant(200, "[]");
            default -> setupObject(path);
        };
    }

    private static @Nullable HttpRequestHandler setupObject(String path) {
        if (!path.startsWith("/_")) return null;
        HttpRequestHandler all = SETUP_OBJECTS.get(path);
        return all != null ? all : SETUP_OBJECTS.get(path.substring(0, path.lastIndexOf('/')));
    }

    private static boolean isIndex(String path) {
        return path.lastIndexOf('/') == 0 && !path.startsWith("/_");
    }

    private void health(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        var health = new LinkedHashMap<String, Object>();
        health.put("cluster_name", ClusterIdentity.CLUSTER_NAME);
        health.put("status", "green");
        health.put("timed_out", false);
        health.put("number_of_nodes", addresses(request).size());
        send(response, health);
    }

    private void nodes(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        var nodes = new TreeMap<String, Object>();
        for (Map.Entry<String, String> node : addresses(request).entrySet()) {
            Map<String, String> http = Map.of("publish_address", node.getValue());
            nodes.put(
                    node.getKey(), Map.of("name", node.getKey(), "version", version, "http", http));
        }
        send(response, Map.of("nodes", nodes));
    }

    private Map<String, String> addresses(HttpServletRequest request) {
        ClusterIdentity cluster = identity.get();
        if (!cluster.httpAddresses().isEmpty()) return cluster.httpAddresses();
        return Map.of(cluster.nodeName(), request.getServerName() + ":" + request.getServerPort());
    }

    private static void send(HttpServletResponse response, Map<String, Object> body)
            throws IOException {
        sendJson(response, 200, new JsonOut(256).object(body));
    }

    @Override
    public void setHeaders(HttpServletResponse response) {
        response.setHeader(ClusterIdentity.PRODUCT_HEADER, ClusterIdentity.PRODUCT);
    }

    @Override
    public void send(HttpServletRequest request, HttpServletResponse response, LogError error)
            throws IOException {
        // Elasticsearch's bulk helpers back off and retry only on 429.
        int status = error.code().equals("BACKPRESSURE") ? 429 : error.status();
        String type =
                switch (status) {
                    case 401, 403 -> "security_exception";
                    case 429 -> "es_rejected_execution_exception";
                    case 503, 504 -> "unavailable_shards_exception";
                    default -> status < 500 ? "illegal_argument_exception" : "exception";
                };
        if (status == 401) response.setHeader("WWW-Authenticate", "Basic realm=\"Lynse\"");
        var cause = new LinkedHashMap<String, Object>();
        cause.put("type", type);
        cause.put("reason", error.message());
        cause.put("root_cause", List.of(new LinkedHashMap<>(cause)));
        var body = new JsonOut(256).raw("{\"error\":").object(cause);
        sendJson(response, status, body.raw(",\"status\":").number(status).raw("}"));
    }
}
