package io.lynse.tests.simulation.reshard;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.tests.simulation.World;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The metadata owners as one linearizable register. {@link Decision} decides every command. */
final class ModelMetadata {
    private final World world;
    private final ReshardBug bug;
    private final List<Consumer<ClusterImage>> watchers = new ArrayList<>();
    private ClusterImage image;
    private long quorumLostUntil;

    ModelMetadata(World world, ReshardBug bug, ClusterImage image) {
        this.bug = bug;
        this.world = world;
        this.image = image;
    }

    ClusterImage image() {
        return image;
    }

    /** Calls the watcher with the image of every new version. */
    void watch(Consumer<ClusterImage> watcher) {
        watchers.add(watcher);
    }

    boolean hasQuorum() {
        return world.now() >= quorumLostUntil;
    }

    void loseQuorum(long duration) {
        quorumLostUntil = world.now() + duration;
    }

    /** Passes the lease to a new leader. */
    LeaseEpoch acquireLease() {
        LeaseImage old = image.lease();
        var holder = new LeaseImage.Holder("leader", old.epoch().toString());
        var _ = apply(new Command.AcquireLease(holder, old.epoch(), old.renewals()));
        return image.lease().epoch();
    }

    /** Applies an operator's command, as the current leader would. */
    void command(Command command) {
        if (hasQuorum()) {
            var _ = apply(new Command.UnderLease(image.lease().epoch(), command));
        }
    }

    /** Returns the image after the command. */
    Reply<ClusterImage> apply(Command command) {
        Decision decision = bug.decide(image, command);
        if (decision instanceof Decision.Rejected(var error)) return new Reply.Rejection<>(error);
        long before = image.metaEpoch();
        for (MetadataRecord record : ((Decision.Accepted) decision).records())
            image = image.apply(record);
        world.trace(image.metaEpoch(), () -> "metadata " + image.metaEpoch() + ": " + command);
        if (image.metaEpoch() > before) watchers.forEach(watcher -> watcher.accept(image));
        return Reply.of(image);
    }
}
