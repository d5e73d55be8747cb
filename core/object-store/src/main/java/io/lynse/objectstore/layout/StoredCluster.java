package io.lynse.objectstore.layout;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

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
     * @param backup the name of the backup, or {@link BucketReader#LATEST_STATE}
     * @param restored when the restore plan was stored
     * @param diverged whether the cluster's newest state is one that its source does not continue:
     *     it has log entries of its own, or it has returned to a backup that lacks later writes
     */
    public record ClusterOrigin(String source, String backup, Instant restored, boolean diverged) {}

    /**
     * Returns the clusters with a history of their own, with the latest upload first. A restore
     * never removes its source from the result, because the store cannot distinguish a drill from
     * the recovery of a lost cluster. Times decide nothing.
     */
    public static List<StoredCluster> current(List<StoredCluster> clusters) {
        Set<String> ids = clusters.stream().map(StoredCluster::cluster).collect(Collectors.toSet());
        return clusters.stream()
                .filter(each ->
                        each.origin == null
                                || each.origin.diverged()
                                || !ids.contains(each.origin.source()))
                .sorted(Comparator.comparing(StoredCluster::lastUpload).reversed())
                .toList();
    }
}
