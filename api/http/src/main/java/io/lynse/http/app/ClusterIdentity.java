package io.lynse.http.app;

import java.util.Map;
import java.util.TreeMap;

/**
 * How a node describes itself and its cluster to Elasticsearch clients.
 *
 * @param httpAddresses the {@code host:port} of each node by name; if empty, only this node is
 *     listed, at the address that the client used
 */
public record ClusterIdentity(
        String nodeName, String clusterId, Map<String, String> httpAddresses) {
    public static final ClusterIdentity STANDALONE =
            new ClusterIdentity("lynse", "standalone", Map.of());
    public static final String PRODUCT_HEADER = "X-Elastic-Product";
    public static final String PRODUCT = "Elasticsearch";

    public static final String CLUSTER_NAME = "lynse";

    public ClusterIdentity {
        httpAddresses = Map.copyOf(httpAddresses);
    }

    /** Returns the members of {@code GET /} that Elasticsearch clients read. */
    public Map<String, Object> rootMembers(String advertisedVersion) {
        var version = new TreeMap<String, Object>();
        version.put("number", advertisedVersion);
        version.put("build_flavor", "default");
        // Typed clients require these members. They describe no real Elasticsearch build.
        version.put("build_type", "tar");
        version.put("build_hash", "unknown");
        version.put("build_date", "1970-01-01T00:00:00.000Z");
        version.put("build_snapshot", false);
        version.put("lucene_version", "9.11.1");
        version.put("minimum_wire_compatibility_version", "7.17.0");
        version.put("minimum_index_compatibility_version", "7.0.0");
        var members = new TreeMap<String, Object>();
        members.put("name", nodeName);
        members.put("cluster_name", CLUSTER_NAME);
        members.put("cluster_uuid", clusterId);
        members.put("tagline", "You Know, for Search");
        members.put("version", version);
        return members;
    }
}
