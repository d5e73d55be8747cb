package io.lynse.http.route;

/** Recognizes the routes of cluster commands, such as {@code /cluster/switchover}. */
public final class ClusterCommandPath {

    private ClusterCommandPath() {}

    /**
     * Returns whether the path belongs to a cluster command. {@code /cluster/_bulk} and {@code
     * /cluster/_doc} do not: they are Elasticsearch routes of an index named {@code cluster}.
     */
    public static boolean matches(String path) {
        return path.startsWith("/cluster/") && !path.startsWith("/cluster/_");
    }
}
