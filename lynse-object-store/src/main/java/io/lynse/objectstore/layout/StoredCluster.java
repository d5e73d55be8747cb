package io.lynse.objectstore.layout;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * A cluster or standalone node that has published an image or a manifest. Times are the store's.
 *
 * @param lastUpload when its newest image or restore point was stored
 * @param origin null unless the cluster was created by a restore
 */
public record StoredCluster(String cluster, Instant lastUpload, @Nullable ClusterOrigin origin) {

    /**
     * The restore that created a cluster.
     *
     * @param source the cluster whose data was restored
     * @param restored when the restore plan was stored
     */
    public record ClusterOrigin(String source, Instant restored) {}

    /**
     * Returns the clusters that have not been superseded, with the latest upload first. Clusters
     * are related if restores connect them. A cluster is superseded if a related cluster was
     * restored after its last upload. A source that keeps running therefore stays current.
     */
    public static List<StoredCluster> current(List<StoredCluster> clusters) {
        var sources = new HashMap<String, String>();
        for (StoredCluster each : clusters) {
            if (each.origin != null) sources.put(each.cluster, each.origin.source());
        }
        return clusters.stream()
                .filter(each -> clusters.stream().noneMatch(by -> by.supersedes(each, sources)))
                .sorted(Comparator.comparing(StoredCluster::lastUpload).reversed())
                .toList();
    }

    private boolean supersedes(StoredCluster other, Map<String, String> sources) {
        if (origin == null || cluster.equals(other.cluster)) return false;
        // Some stores round times to seconds. A tie is decided only in favor of a direct successor.
        int order = origin.restored().compareTo(other.lastUpload);
        if (order == 0) return origin.source().equals(other.cluster);
        return order > 0 && original(cluster, sources).equals(original(other.cluster, sources));
    }

    private static String original(String cluster, Map<String, String> sources) {
        var visited = new HashSet<String>();
        String original = cluster;
        while (visited.add(original)) original = sources.getOrDefault(original, original);
        return original;
    }
}
