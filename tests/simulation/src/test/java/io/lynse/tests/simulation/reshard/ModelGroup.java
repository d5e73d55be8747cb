package io.lynse.tests.simulation.reshard;

import io.lynse.coordinator.collection.CatalogRepair;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.error.LynseError;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowId;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A shard group, reduced to the guarantees of replication: one linearizable log, and a
 * deduplication table that caches neither Sealed nor NotFound. A failover loses only the lists of
 * changed keys.
 */
final class ModelGroup {

    /** What the group stores of one generation. */
    record Part(CollectionId id, CollectionAccess access, SortedMap<Key, Value> values) {
        @Override
        public String toString() {
            return id + " " + access.mode() + "@" + access.version();
        }

        Part copy() {
            return new Part(id, access, new TreeMap<>(values));
        }
    }

    /**
     * The state of a group at one time.
     *
     * @param dropped the ids that the group never uses again
     */
    record Checkpoint(long time, List<Part> parts, Set<CollectionId> dropped) {
        static final Checkpoint EMPTY = new Checkpoint(0, List.of(), Set.of());
    }

    /** Each generation has its own write ids. */
    private record WriteId(long number, CollectionId generation) {}

    final ShardGroupId id;
    private final ModelCluster cluster;
    private final Map<CollectionId, Part> parts = new LinkedHashMap<>();
    private final Set<CollectionId> dropped;
    private final Map<WriteId, List<Key>> deduplication = new HashMap<>();
    private final Map<CollectionId, ChangeList> changes = new HashMap<>();
    private Runnable onAccessChanged = () -> {};
    private long downUntil;

    ModelGroup(ModelCluster cluster, ShardGroupId id, Checkpoint checkpoint) {
        this.cluster = cluster;
        this.id = id;
        checkpoint.parts().forEach(part -> parts.put(part.id(), part.copy()));
        dropped = new HashSet<>(checkpoint.dropped());
    }

    boolean isUp() {
        return cluster.world.now() >= downUntil;
    }

    /** Replaces the primary, which makes the group unavailable for a time. */
    void failOver(long duration) {
        cluster.world.trace(1, () -> id + " fails over for " + duration / 1e6 + " ms");
        downUntil = cluster.world.now() + duration;
        changes.clear();
    }

    void watchAccess(Runnable watcher) {
        onAccessChanged = watcher;
    }

    List<Part> parts() {
        return List.copyOf(parts.values());
    }

    @Nullable Part part(CollectionId generation) {
        return parts.get(generation);
    }

    Checkpoint checkpoint() {
        return new Checkpoint(
                cluster.world.now(),
                parts.values().stream().map(Part::copy).toList(),
                Set.copyOf(dropped));
    }

    // ---- clients' requests

    Reply<Boolean> write(
            CollectionId generation, Write write, List<Key> keys, ReshardOracle oracle) {
        var writeId = new WriteId(write.number(), generation);
        List<Key> cached = deduplication.get(writeId);
        if (cached != null) {
            if (!cached.equals(keys)) return new Reply.Rejection<>(new LynseError.KeyReused());
            if (!access(generation).acceptsWrites()) {
                cluster.count(Count.RETRY_ANSWERED_BY_CLOSED_SOURCE);
                if (cluster.bug.checksSealBeforeDeduplication()) return sealed(generation);
            }
            return Reply.DONE;
        }
        return onPart(
                generation,
                part -> {
                    if (!part.access().acceptsWrites()) return sealed(generation);
                    deduplication.put(writeId, keys);
                    cluster.world.trace(
                            write.number(),
                            () -> id + " applies " + write + keys + " to " + generation);
                    for (Key key : keys) {
                        Value old = part.values().get(key);
                        Value next = write.applyTo(old);
                        oracle.onApplied(id, write, key, old, next);
                        if (!Objects.equals(old, next)) set(part, key, next);
                    }
                    return Reply.DONE;
                });
    }

    Reply<Map<Key, Value>> read(CollectionId generation, List<Key> keys) {
        if (access(generation).acceptsReads()) return readForCopy(generation, keys);
        return onPart(
                generation,
                _ -> {
                    cluster.count(Count.READ_REJECTED);
                    return sealed(generation);
                });
    }

    /** Stores the rows of a snapshot in a hidden collection. */
    Reply<Boolean> fill(
            long number, CollectionId generation, List<Key> keys, Map<Key, Value> snapshot) {
        var writeId = new WriteId(number, generation);
        if (deduplication.containsKey(writeId)) return Reply.DONE;
        return onPart(
                generation,
                part -> {
                    if (!part.access().acceptsWrites()) return sealed(generation);
                    deduplication.put(writeId, keys);
                    keys.forEach(key -> set(part, key, snapshot.get(key)));
                    return Reply.DONE;
                });
    }

    // ---- the catalog

    GroupCatalog catalog() {
        var access = new HashMap<CollectionId, CollectionAccess>();
        parts.forEach((generation, part) -> access.put(generation, part.access()));
        return new GroupCatalog(
                List.of(ModelCluster.NAME.database()),
                parts.keySet().stream().map(ModelGroup::info).toList(),
                Map.of(),
                Map.of(),
                access,
                Map.of());
    }

    Reply<Boolean> repair(CatalogRepair repair) {
        return switch (repair) {
            case CatalogRepair.Create(var collection) ->
                    parts.containsKey(collection.id())
                            ? Reply.DONE
                            : create(collection.id(), CollectionAccess.INITIAL);
            case CatalogRepair.Drop(var generation) -> drop(generation);
            case CatalogRepair.SetAccess(var generation, var access) -> {
                cluster.count(Count.ACCESS_REPAIRED);
                yield setAccess(generation, access);
            }
            default -> throw new IllegalStateException("unexpected repair " + repair);
        };
    }

    CollectionAccess access(CollectionId generation) {
        Part part = parts.get(generation);
        return part == null ? CollectionAccess.MISSING : part.access();
    }

    Reply<Boolean> create(CollectionId generation, CollectionAccess access) {
        if (dropped.contains(generation)) return conflict("the id was dropped");
        parts.putIfAbsent(generation, new Part(generation, access, new TreeMap<>()));
        return setAccess(generation, access);
    }

    Reply<Boolean> setAccess(CollectionId generation, CollectionAccess next) {
        return onPart(
                generation,
                part -> {
                    if (!cluster.bug.allowsChange(part.access(), next)) {
                        cluster.count(Count.ACCESS_CHANGE_FENCED);
                        return conflict("the access is newer");
                    }
                    cluster.world.trace(2, () -> id + " sets " + generation + " to " + next);
                    parts.put(generation, new Part(generation, next, part.values()));
                    if (!next.equals(part.access())) onAccessChanged.run();
                    return Reply.DONE;
                });
    }

    Reply<Boolean> drop(CollectionId generation) {
        if (parts.remove(generation) != null) {
            cluster.world.trace(3, () -> id + " drops " + generation);
            dropped.add(generation);
            changes.remove(generation);
            onAccessChanged.run();
        }
        return Reply.DONE;
    }

    // ---- the calls of a resharding

    Reply<ChangedKeys> readChanges(CollectionId generation, ChangeCursor cursor) {
        return onPart(
                generation,
                _ -> {
                    ChangeList list =
                            changes.computeIfAbsent(
                                    generation, _ -> new ChangeList(cluster.nextId()));
                    ChangedKeys changed = list.read(cursor, cluster.pageKeys);
                    if (changed.restarted() && !cursor.equals(ChangeCursor.NONE))
                        cluster.count(Count.CHANGE_LIST_LOST);
                    return Reply.of(changed);
                });
    }

    Reply<KeyHashes> listHashes(CollectionId generation, KeyKind kind, @Nullable RowId after) {
        return onPart(
                generation,
                part -> {
                    var page = new ArrayList<KeyHashes.Entry>();
                    for (var entry : part.values().entrySet()) {
                        Key key = entry.getKey();
                        if (key.kind() != kind) continue;
                        if (after != null && RowId.ORDER.compare(key.id(), after) <= 0) continue;
                        if (page.size() == cluster.pageKeys)
                            return Reply.of(new KeyHashes(page, true));
                        page.add(new KeyHashes.Entry(key.id(), entry.getValue().hash(key)));
                    }
                    return Reply.of(new KeyHashes(page, false));
                });
    }

    /** Returns the values of the keys that exist, whatever the part's access. */
    Reply<Map<Key, Value>> readForCopy(CollectionId generation, List<Key> keys) {
        return onPart(
                generation,
                part -> {
                    var found = new HashMap<Key, Value>();
                    for (Key key : keys) {
                        Value value = part.values().get(key);
                        if (value != null) found.put(key, value);
                    }
                    return Reply.of(found);
                });
    }

    /** Stores the values, and removes the keys that have none. */
    Reply<Boolean> writeCopy(
            long number,
            CollectionId generation,
            long version,
            List<Key> keys,
            Map<Key, Value> values) {
        var writeId = new WriteId(number, generation);
        if (deduplication.containsKey(writeId)) return Reply.DONE;
        return onPart(
                generation,
                part -> {
                    if (!cluster.bug.acceptsCopies(part.access(), version)) {
                        cluster.count(Count.COPY_FENCED);
                        return conflict("the copy is outdated");
                    }
                    deduplication.put(writeId, keys);
                    cluster.world.trace(number, () -> id + " copies " + keys + " to " + generation);
                    for (Key key : keys)
                        set(part, key, cluster.bug.copied(values.get(key), part.values().get(key)));
                    return Reply.DONE;
                });
    }

    Reply<ContentChecksum> readChecksum(CollectionId generation) {
        return onPart(
                generation,
                part -> {
                    ContentChecksum sum = ContentChecksum.EMPTY;
                    for (var entry : part.values().entrySet()) {
                        int rows = entry.getKey().kind() == KeyKind.ROWS ? 1 : 0;
                        long hash = entry.getValue().hash(entry.getKey());
                        sum = sum.plus(new ContentChecksum(rows, 1 - rows, hash));
                    }
                    return Reply.of(sum);
                });
    }

    private void set(Part part, Key key, @Nullable Value value) {
        if (value == null) {
            part.values().remove(key);
        } else {
            part.values().put(key, value);
        }
        ChangeList list = changes.get(part.id());
        if (list != null && !list.add(key)) {
            cluster.count(Count.CHANGE_LIST_OVERFLOWED);
            changes.remove(part.id());
        }
    }

    private <T> Reply<T> onPart(CollectionId generation, Function<Part, Reply<T>> work) {
        Part part = parts.get(generation);
        return part == null
                ? new Reply.Rejection<>(
                        new LynseError.NotFound("collection", generation.toString()))
                : work.apply(part);
    }

    private static CollectionInfo info(CollectionId generation) {
        return new CollectionInfo(
                generation, ModelCluster.NAME, 4, ElementType.FLOAT32, null, null);
    }

    private static <T> Reply<T> sealed(CollectionId generation) {
        return new Reply.Rejection<>(new LynseError.Sealed(generation));
    }

    private static Reply<Boolean> conflict(String reason) {
        return new Reply.Rejection<>(new LynseError.Conflict(reason));
    }
}
