package io.lynse.tests.simulation.reshard;

import io.lynse.metadata.ClusterImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.reshard.ModelGroup.Checkpoint;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** The object store, reduced to the newest image and the newest checkpoint of each group. */
final class ModelStore {
    private final World world;
    private final Map<ShardGroupId, Checkpoint> checkpoints = new LinkedHashMap<>();
    private final Map<ShardGroupId, Long> groupsFailUntil = new HashMap<>();
    private ClusterImage image;
    private long imageFailsUntil;
    private Runnable onChanged = () -> {};

    ModelStore(World world, ClusterImage image) {
        this.world = world;
        this.image = image;
        image.groups().keySet().forEach(group -> checkpoints.put(group, Checkpoint.EMPTY));
    }

    ClusterImage image() {
        return image;
    }

    Map<ShardGroupId, Checkpoint> checkpoints() {
        return checkpoints;
    }

    void watch(Runnable watcher) {
        onChanged = watcher;
    }

    void failUploadsOf(ShardGroupId group, long duration) {
        groupsFailUntil.put(group, world.now() + duration);
    }

    void failImageUploads(long duration) {
        imageFailsUntil = world.now() + duration;
    }

    Reply<Checkpoint> upload(ModelGroup group) {
        if (world.now() < groupsFailUntil.getOrDefault(group.id, 0L)) return new Reply.Timeout<>();
        world.trace(4, () -> group.id + " uploads a checkpoint");
        Checkpoint checkpoint = group.checkpoint();
        checkpoints.put(group.id, checkpoint);
        onChanged.run();
        return Reply.of(checkpoint);
    }

    /** Returns false if the upload has failed. */
    boolean upload(ClusterImage uploaded) {
        if (world.now() < imageFailsUntil) return false;
        if (uploaded.metaEpoch() > image.metaEpoch()) {
            world.trace(5, () -> "image " + uploaded.metaEpoch() + " is uploaded");
            image = uploaded;
            onChanged.run();
        }
        return true;
    }
}
