package io.lynse.tests.simulation.reshard;

import io.lynse.coordinator.reshard.ReshardingRun;
import io.lynse.coordinator.reshard.Step;
import io.lynse.coordinator.restore.RestoreSelection;
import io.lynse.coordinator.routing.GenerationWrite;
import io.lynse.coordinator.routing.WriteAttempts;
import io.lynse.coordinator.write.PartOutcome;
import io.lynse.coordinator.write.Resend;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.ReshardingRules;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.tests.simulation.PlantedBug;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Hooks for planting bugs in the resharding simulation. Each method is the correct behavior. */
public class ReshardBug extends PlantedBug {

    /** Returns the step that the leader performs in place of the decided one. */
    public Step step(Step decided, ReshardingRun.Stage stage) {
        return decided;
    }

    public boolean allowsChange(CollectionAccess current, CollectionAccess next) {
        return current.allowsChangeTo(next);
    }

    public boolean acceptsCopies(CollectionAccess access, long version) {
        return access.acceptsCopies(version);
    }

    /** Returns what a copy stores for a key. Null stands for an absent key. */
    public @Nullable Value copied(@Nullable Value source, @Nullable Value target) {
        return source;
    }

    public boolean checksSealBeforeDeduplication() {
        return false;
    }

    public GenerationWrite firstGeneration(CollectionImage current, boolean keyed) {
        return GenerationWrite.first(current, keyed);
    }

    public boolean movesWithoutAttempt(
            GenerationWrite write, WriteAttempts attempts, ClusterImage image) {
        return write.movesWithoutAttempt(attempts, image);
    }

    public Resend resend(List<PartOutcome> outcomes, boolean keyed) {
        return Resend.of(outcomes, keyed);
    }

    public ClusterImage imageToRestore(RestoreSelection selection) {
        return selection.image();
    }

    /** Returns the image with which the leader compares the groups' catalogs. */
    public ClusterImage imageToReconcile(ClusterImage image) {
        return image;
    }

    /** Returns whether a backup uploads the checkpoints again. */
    public boolean repeatsBackup(ClusterImage before, ClusterImage after) {
        return ReshardingRules.hasSwitched(before, after);
    }
}
