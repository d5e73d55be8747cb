package io.lynse.tests.simulation.reshard;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.reshard.ModelGroup.Checkpoint;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The metadata, the shard groups, the object store and the leader of one cluster. */
final class ModelCluster {
    static final CollectionName NAME = new CollectionName("db", "docs");

    final World world;
    final RandomSource random;
    final ReshardBug bug;
    final ModelNetwork network;
    final ModelMetadata metadata;
    final ModelStore store;

    /** The most keys in a page of hashes or changes. */
    final int pageKeys;

    private final Consumer<Count> counter;
    private final Map<ShardGroupId, ModelGroup> groups = new LinkedHashMap<>();
    private long lastId;

    /** Creates a cluster without a leader. A group without a checkpoint starts empty. */
    ModelCluster(
            World world,
            ReshardBug bug,
            Consumer<Count> counter,
            ClusterImage image,
            Map<ShardGroupId, Checkpoint> checkpoints) {
        this.world = world;
        this.bug = bug;
        this.counter = counter;
        random = world.randomSource("cluster");
        pageKeys = 3 + random.below(10);
        network = new ModelNetwork(world);
        metadata = new ModelMetadata(world, bug, image);
        store = new ModelStore(world, image);
        for (ShardGroupId id : image.groups().keySet())
            groups.put(
                    id, new ModelGroup(this, id, checkpoints.getOrDefault(id, Checkpoint.EMPTY)));
    }

    ModelGroup group(ShardGroupId id) {
        return Objects.requireNonNull(groups.get(id));
    }

    List<ModelGroup> groups() {
        return List.copyOf(groups.values());
    }

    @Nullable CollectionImage collection() {
        return metadata.image().collection(NAME);
    }

    /** Returns a new number for a write or a list of changes. */
    long nextId() {
        return ++lastId;
    }

    void count(Count event) {
        counter.accept(event);
    }

    /** Returns the keys of the current generation, after checking where each is stored. */
    SortedMap<Key, Value> contents(CollectionImage collection) {
        var contents = new TreeMap<Key, Value>();
        for (ModelGroup group : groups.values()) {
            ModelGroup.Part part = group.part(collection.id());
            if (part == null || part.values().isEmpty()) continue;
            var routed = Key.partition(collection, List.copyOf(part.values().keySet()));
            if (!List.copyOf(routed.keySet()).equals(List.of(group.id))) {
                throw new Violation(
                        "each key is in the group that the table names",
                        group.id + " stores " + routed);
            }
            contents.putAll(part.values());
        }
        return contents;
    }

    /** Runs until only the open parts of one generation remain, or until the time has passed. */
    void runUntilSettled(long duration) {
        long end = world.now() + duration;
        while (world.now() < end && unsettled() != null)
            world.runUntil(world.now() + 20 * World.MILLI);
    }

    /** Returns the violation if the cluster stays as it is, or null if nothing remains to do. */
    @Nullable Unsettled unsettled() {
        CollectionImage collection = collection();
        List<ShardGroupId> table = collection == null ? List.of() : collection.table().groups();
        if (collection != null) {
            for (ShardGroupId id : table) {
                if (!group(id).access(collection.id()).acceptsWrites())
                    return new Unsettled("the collection accepts writes again", id);
            }
            if (collection.resharding() != null)
                return new Unsettled("the resharding ends", collection.resharding().phase());
        }
        for (ModelGroup group : groups.values()) {
            if (group.parts().size() > (table.contains(group.id) ? 1 : 0))
                return new Unsettled("no unused generation remains", group.id);
        }
        return null;
    }

    /** A property that does not hold yet, and the group or phase that shows it. */
    record Unsettled(String property, Object witness) {}
}
