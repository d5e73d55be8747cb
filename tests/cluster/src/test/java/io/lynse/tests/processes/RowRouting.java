package io.lynse.tests.processes;

import io.lynse.coordinator.routing.BucketHash;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.row.RowId;
import io.lynse.testkit.http.Api;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.List;

/**
 * Maps the row ids of a collection to shard groups.
 *
 * @param groupOfBucket group names, indexed by bucket
 */
public record RowRouting(CollectionName collection, List<String> groupOfBucket) {

    public RowRouting {
        groupOfBucket = List.copyOf(groupOfBucket);
    }

    /** Reads the routing table from a coordinator. */
    public static RowRouting of(Api coordinator, String database, String collection)
            throws IOException {
        JsonNode buckets =
                coordinator
                        .get("/cluster_info")
                        .orFail("/cluster_info")
                        .params()
                        .path("collections")
                        .path(database + "/" + collection)
                        .path("bucket_to_group");
        return new RowRouting(
                new CollectionName(database, collection),
                buckets.valueStream().map(JsonNode::asString).toList());
    }

    /** Returns the group that stores the row with this id. */
    public String groupOf(long id) {
        return groupOfBucket.get(
                new BucketHash(collection, groupOfBucket.size()).bucketOf(RowId.of(id)));
    }
}
