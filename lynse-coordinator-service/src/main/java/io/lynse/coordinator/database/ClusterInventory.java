package io.lynse.coordinator.database;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.AttemptTimeouts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.search.GroupParts;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.inventory.CollectionInventory;
import io.lynse.http.inventory.CollectionOverview;
import io.lynse.http.inventory.IndexInventory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.index.IndexSummary;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists the collections in the metadata, and calls their shard groups in parallel. */
public final class ClusterInventory implements CollectionInventory, IndexInventory {
    private static final AttemptTimeouts TIMEOUTS = AttemptTimeouts.fixed(Duration.ofSeconds(3));

    private final MetadataAuthority authority;
    private final GroupCalls groups;

    public ClusterInventory(MetadataAuthority authority, GroupCalls groups) {
        this.authority = authority;
        this.groups = groups;
    }

    @Override
    public List<CollectionOverview> list(Deadline deadline) {
        Collection<CollectionImage> collections = authority.image().visibleCollections();
        List<ShardGroupId> ids =
                collections.stream()
                        .flatMap(collection -> collection.table().groups().stream())
                        .distinct()
                        .toList();
        var results = groups.inParallel(ids, group -> readParts(group, deadline));
        var reports = new HashMap<ShardGroupId, Map<CollectionId, CollectionPart>>();
        for (int i = 0; i < ids.size(); i++) {
            if (results.get(i) instanceof GroupCalls.Result.Done(var parts)) {
                reports.put(ids.get(i), parts);
            }
        }
        return collections.stream().map(collection -> overview(collection, reports)).toList();
    }

    @Override
    public Map<String, List<IndexSummary>> indexes(CollectionInfo info, Deadline deadline) {
        CollectionImage collection = authority.image().collection(info.name());
        if (collection == null)
            throw new LynseException(
                    new LynseError.NotFound("collection", info.name().collection()));
        List<ShardGroupId> ids = collection.table().groups();
        var context =
                new ReadContext(
                        ReadContext.Consistency.DEFAULT,
                        ReadContext.From.PRIMARY,
                        /* allowsPartial= */ true);
        GroupCalls.ReadAttempt<List<IndexSummary>> describe =
                (node, fence, attempt) -> node.indexes(fence, collection.id(), attempt);
        var results =
                groups.inParallel(
                        ids, group -> groups.read(group, TIMEOUTS, context, deadline, describe));
        var reports = new LinkedHashMap<String, List<IndexSummary>>();
        for (int i = 0; i < ids.size(); i++) {
            reports.put(
                    ids.get(i).value(),
                    results.get(i) instanceof GroupCalls.Result.Done(var indexes)
                            ? indexes
                            : List.of());
        }
        return reports;
    }

    private Map<CollectionId, CollectionPart> readParts(ShardGroupId group, Deadline deadline) {
        return GroupParts.read(
                groups,
                group,
                TIMEOUTS,
                /* allowsPartial= */ true,
                deadline,
                (node, fence, attempt) ->
                        node.collectionParts(
                                new GroupFence(group, fence.epoch()), authority.image(), attempt));
    }

    private static CollectionOverview overview(
            CollectionImage collection,
            Map<ShardGroupId, Map<CollectionId, CollectionPart>> reports) {
        var names = new ArrayList<String>();
        var parts = new HashMap<String, CollectionPart>();
        for (ShardGroupId group : collection.table().groups()) {
            names.add(group.value());
            CollectionPart part = reports.getOrDefault(group, Map.of()).get(collection.id());
            if (part != null) parts.put(group.value(), part);
        }
        return new CollectionOverview(collection.info(), names, parts);
    }
}
