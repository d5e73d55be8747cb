package io.lynse.objectstore.restore;

import io.lynse.objectstore.layout.BucketKey;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredCluster;
import io.lynse.objectstore.store.ForwardingObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Rejects the uploads of a cluster to a prefix that belongs to an unrelated cluster. Two clusters
 * never share a key, but a later restore could not decide between them.
 *
 * <p>A cluster may write if the prefix has no published data, if the cluster has already published
 * there, or if it has a restore plan. The check costs a few listings, once per process.
 */
public final class GuardedObjectStore extends ForwardingObjectStore {
    private final Set<String> admitted = ConcurrentHashMap.newKeySet();

    public GuardedObjectStore(ObjectStore store) {
        super(store);
    }

    @Override
    public void put(String key, long bytes, ObjectContent content) {
        BucketLayout.parse(key)
                .filter(parsed -> !(parsed instanceof BucketKey.RestorePlanKey))
                .ifPresent(parsed -> admit(parsed.cluster()));
        store.put(key, bytes, content);
    }

    private void admit(String cluster) {
        if (admitted.contains(cluster)) return;
        var reader = new BucketReader(store);
        List<StoredCluster> published = reader.clusters();
        if (!published.isEmpty()
                && published.stream().noneMatch(each -> each.cluster().equals(cluster))
                && store.list(BucketLayout.restorePlan(cluster)).isEmpty()) {
            throw new ObjectStoreException(
                    StoreFailure.MISCONFIGURED,
                    store.locate("")
                            + " belongs to "
                            + RestoreSources.describe(published)
                            + ", but this node's data belongs to cluster "
                            + cluster
                            + ". Nothing was uploaded or overwritten. Choose another prefix with"
                            + " storage.s3_prefix",
                    null);
        }
        admitted.add(cluster);
    }
}
