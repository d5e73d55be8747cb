package io.lynse.coordinator.database;

import io.lynse.backend.status.CollectionInventory;
import io.lynse.backend.status.CollectionOverview;
import io.lynse.backend.status.DefinitionSizes;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.AttemptTimeouts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.search.GroupParts;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.coordinator.shardclient.data.ReadFence;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.inventory.IndexInventory;
import io.lynse.maintenance.compaction.CollectionSurvey;
import io.lynse.maintenance.compaction.CollectionSurvey.LastChange;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.index.IndexSummary;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;

/** Lists the collections in the metadata, and calls their shard groups in parallel. */
public final class ClusterInventory
        implements CollectionInventory, IndexInventory, CollectionSurvey {
    private static final AttemptTimeouts TIMEOUTS = AttemptTimeouts.fixed(Duration.ofSeconds(3));

    private final MetadataAuthority authority;
    private final GroupCalls groups;

    public ClusterInventory(MetadataAuthority authority, GroupCalls groups) {
        this.authority = authority;
        this.groups = groups;
    }

    @Override
    public List<CollectionInfo> collections() {
        return authority.image().visibleCollections().stream().map(CollectionImage::info).toList();
    }

    @Override
    public Map<CollectionName, Long> definitionBytes() {
        var sizes = new HashMap<CollectionName, Long>();
        for (CollectionImage each : authority.image().collections().values()) {
            long bytes =
                    DefinitionSizes.ofCollection(
                            each.name(),
                            each.description(),
                            each.properties().values(),
                            each.vectorFields());
            sizes.put(each.name(), bytes + DefinitionSizes.ofNames(each.aliases()));
        }
        return sizes;
    }

    @Override
    public List<CollectionOverview> describe(List<CollectionInfo> collections, Deadline deadline) {
        List<CollectionImage> current = lookUp(collections);
        var reports = callGroups(current, (group, ids) -> readParts(group, ids, deadline));
        return current.stream().map(collection -> overview(collection, reports)).toList();
    }

    @Override
    public List<CollectionInfo> unready(List<CollectionInfo> collections, Deadline deadline) {
        List<CollectionImage> current = lookUp(collections);
        return selectReported(
                current,
                callGroups(current, (group, _) -> readUnready(group, deadline)),
                /* ifUnavailable= */ true);
    }

    @Override
    public Map<CollectionName, Long> storedBytes(
            List<CollectionInfo> collections, Deadline deadline) {
        List<CollectionImage> current = lookUp(collections);
        Map<ShardGroupId, Map<CollectionId, Long>> reports =
                callGroups(
                        current,
                        (group, ids) ->
                                read(
                                        group,
                                        deadline,
                                        (node, _, attempt) -> node.storedBytes(ids, attempt)));
        var sizes = new HashMap<CollectionName, Long>();
        for (CollectionImage collection : current) {
            List<Long> parts = reportsOfAllGroups(collection, reports);
            if (!parts.isEmpty())
                sizes.put(collection.name(), parts.stream().mapToLong(Long::longValue).sum());
        }
        return sizes;
    }

    @Override
    public List<CollectionInfo> withDeletedRows(
            List<CollectionInfo> collections, Deadline deadline) {
        List<CollectionImage> current = lookUp(collections);
        GroupCalls.ReadAttempt<Set<CollectionId>> list =
                (node, fence, attempt) ->
                        node.collectionsWithTombstones(groupFence(fence), attempt);
        return selectReported(
                current,
                callGroups(current, (group, _) -> read(group, deadline, list)),
                /* ifUnavailable= */ false);
    }

    @Override
    public Map<CollectionId, List<LastChange>> lastChanges(
            List<CollectionInfo> collections, Deadline deadline) {
        List<CollectionImage> current = lookUp(collections);
        var reports = callGroups(current, (group, ids) -> readLastChanges(group, ids, deadline));
        var changes = new HashMap<CollectionId, List<LastChange>>();
        for (CollectionImage collection : current) {
            List<LastChange> reported = reportsOfAllGroups(collection, reports);
            if (!reported.isEmpty()) changes.put(collection.id(), reported);
        }
        return changes;
    }

    @Override
    public Map<String, List<IndexSummary>> indexes(CollectionInfo info, Deadline deadline) {
        CollectionImage collection = authority.image().collection(info.name());
        if (collection == null)
            throw new LynseException(
                    new LynseError.NotFound("collection", info.name().collection()));
        List<ShardGroupId> ids = collection.table().groups();

        GroupCalls.ReadAttempt<List<IndexSummary>> describe =
                (node, fence, attempt) -> node.indexes(fence, collection.id(), attempt);
        var results = groups.inParallel(ids, group -> read(group, deadline, describe));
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

    private List<CollectionImage> lookUp(List<CollectionInfo> collections) {
        ClusterImage image = authority.image();
        return collections.stream()
                .map(info -> image.collection(info.name()))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Calls each group with the ids of its collections. The result omits the groups that fail. */
    private <T> Map<ShardGroupId, T> callGroups(
            List<CollectionImage> collections,
            BiFunction<ShardGroupId, List<CollectionId>, T> call) {
        var idsByGroup = new HashMap<ShardGroupId, List<CollectionId>>();
        for (CollectionImage collection : collections) {
            for (ShardGroupId group : collection.table().groups())
                idsByGroup.computeIfAbsent(group, _ -> new ArrayList<>()).add(collection.id());
        }
        var requests = List.copyOf(idsByGroup.entrySet());
        List<GroupCalls.Result<T>> results =
                groups.inParallel(requests, each -> call.apply(each.getKey(), each.getValue()));
        var reports = new HashMap<ShardGroupId, T>();
        for (int i = 0; i < requests.size(); i++) {
            if (results.get(i) instanceof GroupCalls.Result.Done(var report))
                reports.put(requests.get(i).getKey(), report);
        }
        return reports;
    }

    /** Returns one report for each group of a collection, or none if a report is missing. */
    private static <T> List<T> reportsOfAllGroups(
            CollectionImage collection, Map<ShardGroupId, Map<CollectionId, T>> reports) {
        List<ShardGroupId> shards = collection.table().groups();
        List<T> reported =
                shards.stream()
                        .map(group -> reports.getOrDefault(group, Map.of()).get(collection.id()))
                        .filter(Objects::nonNull)
                        .toList();
        return reported.size() == shards.size() ? reported : List.of();
    }

    /** Selects the collections that any of their groups has reported. */
    private static List<CollectionInfo> selectReported(
            List<CollectionImage> collections,
            Map<ShardGroupId, Set<CollectionId>> reports,
            boolean ifUnavailable) {
        var selected = new ArrayList<CollectionInfo>();
        for (CollectionImage each : collections) {
            boolean reported =
                    each.table().groups().stream()
                            .map(reports::get)
                            .anyMatch(ids -> ids == null ? ifUnavailable : ids.contains(each.id()));
            if (reported) selected.add(each.info());
        }
        return selected;
    }

    /** Also calls the replicas, because each member builds its own indexes. */
    private Set<CollectionId> readUnready(ShardGroupId group, Deadline deadline) {
        GroupCalls.ReadAttempt<Set<CollectionId>> list =
                (node, fence, attempt) ->
                        node.unreadyCollections(groupFence(fence), authority.image(), attempt);
        var unready = new HashSet<>(read(group, deadline, list));
        for (var result : groups.readFromReplicas(group, deadline, list)) {
            if (result instanceof GroupCalls.Result.Done(var ids)) unready.addAll(ids);
        }
        return unready;
    }

    private Map<CollectionId, LastChange> readLastChanges(
            ShardGroupId group, List<CollectionId> ids, Deadline deadline) {
        return read(
                group,
                deadline,
                (node, fence, attempt) -> {
                    var changes = new HashMap<CollectionId, LastChange>();
                    node.changedLsns(groupFence(fence), ids, attempt)
                            .forEach((id, lsn) ->
                                    changes.put(id, new LastChange(fence.epoch(), lsn)));
                    return changes;
                });
    }

    private <T> T read(ShardGroupId group, Deadline deadline, GroupCalls.ReadAttempt<T> attempt) {
        var context =
                new ReadContext(
                        ReadContext.Consistency.DEFAULT,
                        ReadContext.From.PRIMARY,
                        /* allowsPartial= */ true);
        return groups.read(group, TIMEOUTS, context, deadline, attempt);
    }

    private static GroupFence groupFence(ReadFence fence) {
        return new GroupFence(fence.group(), fence.epoch());
    }

    private Map<CollectionId, CollectionPart> readParts(
            ShardGroupId group, List<CollectionId> ids, Deadline deadline) {
        return GroupParts.read(
                groups,
                group,
                TIMEOUTS,
                /* allowsPartial= */ true,
                deadline,
                (node, fence, attempt) ->
                        node.collectionParts(groupFence(fence), ids, authority.image(), attempt));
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
