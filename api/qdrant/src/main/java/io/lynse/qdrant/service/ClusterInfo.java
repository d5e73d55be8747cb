package io.lynse.qdrant.service;

import io.lynse.backend.status.CollectionInventory;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionName;
import io.lynse.qdrant.collection.Schemas;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Collections.CollectionClusterInfoRequest;
import io.qdrant.client.grpc.Collections.CollectionClusterInfoResponse;
import io.qdrant.client.grpc.Collections.ReplicaState;

import java.time.Duration;

/**
 * Describes the shards of a collection. Every process serves all points, so a cluster appears as
 * one peer, with a local shard for each shard group.
 */
public final class ClusterInfo {
    static final long PEER_ID = 1;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Schemas schemas;
    private final CollectionInventory inventory;

    public ClusterInfo(Schemas schemas, CollectionInventory inventory) {
        this.schemas = schemas;
        this.inventory = inventory;
    }

    public CollectionClusterInfoResponse describe(CollectionClusterInfoRequest request, Call call) {
        // Loading the schema resolves an alias, and checks the scope of the caller's key.
        CollectionName name = schemas.load(request.getCollectionName(), call).name();
        CollectionSize size =
                CollectionSize.list(inventory, name::equals, call.deadline()).stream()
                        .findFirst()
                        .orElseThrow(
                                () -> QdrantErrors.missingCollection(request.getCollectionName()));
        CollectionClusterInfoResponse.Builder response =
                CollectionClusterInfoResponse.newBuilder()
                        .setPeerId(PEER_ID)
                        .setShardCount(size.shards().size());
        for (int id = 0; id < size.shards().size(); id++) {
            CollectionSize.Shard shard = size.shards().get(id);
            Long points = shard.points();
            if (points == null) {
                throw new LynseException(
                        new LynseError.Unavailable(
                                "shard group %s did not report the size of the collection '%s'"
                                        .formatted(shard.group(), name.collection()),
                                RETRY_AFTER));
            }
            response.addLocalShardsBuilder()
                    .setShardId(id)
                    .setPointsCount(points)
                    .setState(ReplicaState.Active);
        }
        return response.build();
    }
}
