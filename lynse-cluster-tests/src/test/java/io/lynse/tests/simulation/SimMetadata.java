package io.lynse.tests.simulation;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Simulates one to three metadata owners as a single linearizable register. Its responses can be late or lost, whether or not the command took effect. */
public final class SimMetadata {

    /** The result that a caller receives. */
    public sealed interface Reply {
        record Answered(Decision decision, ClusterImage after) implements Reply {}

        /** The command was not executed, because there is no quorum. */
        record Refused() implements Reply {}

        record Unknown() implements Reply {}
    }

    private static final long TIMEOUT = 700 * World.MILLI;

    private final World world;
    private final Chance chance;
    private final PlantedBug bug;
    private final List<Consumer<ClusterImage>> watchers = new ArrayList<>();
    private final Runnable changed;
    private final Consumer<MetadataRecord.PrimaryPromoted> forced;
    private ClusterImage image;
    private final int owners;
    private int stopped; // the number of stopped owners
    private boolean refusing; // whether calls fail immediately without a quorum, instead of timing out
    private double unknown;
    private long slowest = 12 * World.MILLI;

    /**
     * Creates the metadata.
     *
     * @param changed runs after every change
     * @param forced runs at every forced promotion, before {@code changed}
     */
    public SimMetadata(World world, PlantedBug bug, ClusterImage initial, Runnable changed, Consumer<MetadataRecord.PrimaryPromoted> forced) {
        this.world = world;
        chance = world.chance("metadata");
        this.bug = bug;
        this.image = initial;
        this.changed = changed;
        this.forced = forced;
        owners = 1 + chance.below(3);
    }

    public ClusterImage image() {
        return image;
    }

    private boolean hasQuorum() {
        return owners - stopped > owners / 2;
    }

    /** Stops one or more owners. If that loses the quorum, calls either fail immediately or time out. */
    void stopSome(Chance chance) {
        stopped = 1 + chance.below(owners);
        refusing = chance.of(0.5);
    }

    void startAll() {
        stopped = 0;
    }

    /** Sets the maximum one-way latency of a request. */
    void setSlowest(long nanos) {
        slowest = nanos;
    }

    /** Sets the fraction of requests whose outcome the caller never learns. */
    public void setUnknown(double share) {
        this.unknown = share;
    }

    /** Registers a watcher, which receives every image with a delay. The watcher itself must drop images while it is partitioned. */
    public void watch(Consumer<ClusterImage> watcher) {
        watchers.add(watcher);
    }

    public void propose(Command command, Consumer<Reply> reply) {
        long there = chance.between(World.MILLI, slowest);
        boolean lost = chance.of(unknown);
        // A lost request may have been executed, or may be executed after the caller has timed out.
        boolean late = lost && chance.of(0.5);
        if (late) there = chance.between(0, 3 * World.SECOND);
        boolean arrives = !lost || late || chance.of(0.5);
        if (lost) world.after(TIMEOUT, () -> reply.accept(new Reply.Unknown()));
        world.after(there, () -> {
            if (!hasQuorum()) {
                if (!lost) withoutQuorum(reply);
                return;
            }
            if (!arrives) return;
            Decision decision = execute(command);
            if (lost) return;
            ClusterImage after = image;
            world.after(chance.between(World.MILLI, slowest), () -> reply.accept(new Reply.Answered(decision, after)));
        });
    }

    /** Reads the image linearizably. */
    public void read(Consumer<Reply> reply) {
        world.after(chance.between(World.MILLI, 8 * World.MILLI), () -> {
            boolean lost = chance.of(unknown);
            ClusterImage read = image;
            if (!hasQuorum()) withoutQuorum(reply);
            else if (lost) world.after(TIMEOUT, () -> reply.accept(new Reply.Unknown()));
            else world.after(chance.between(World.MILLI, 8 * World.MILLI), () -> reply.accept(new Reply.Answered(new Decision.Accepted(List.of()), read)));
        });
    }

    private void withoutQuorum(Consumer<Reply> reply) {
        if (refusing) world.after(chance.between(World.MILLI, slowest), () -> reply.accept(new Reply.Refused()));
        else world.after(TIMEOUT, () -> reply.accept(new Reply.Unknown()));
    }

    private Decision execute(Command command) {
        Decision decision = bug.decide(image, command);
        if (command instanceof Command.Led(var under, _) && decision instanceof Decision.Accepted && !under.equals(image.lease().epoch())) {
            throw new Violation("no command of an earlier lease is accepted", command + " under lease " + image.lease().epoch());
        }
        if (decision instanceof Decision.Accepted(List<MetadataRecord> records)) {
            LeaseImage lease = image.lease();
            for (MetadataRecord record : records) {
                image = image.apply(record);
                if (record instanceof MetadataRecord.PrimaryPromoted promoted) {
                    world.counts.promotions++;
                    if (command instanceof Command.Led(_, Command.SwitchOver _)) world.counts.switchovers++;
                    if (command instanceof Command.Led(_, Command.ForcePromote _)) forced.accept(promoted);
                    world.trace(promoted.epoch().value(), () -> "metadata: " + promoted.primary() + " promoted to epoch " + promoted.epoch());
                }
            }
            if (!records.isEmpty()) {
                if (image.lease().equals(lease)) world.trace(image.metaEpoch(), () -> "metadata: " + command + " -> " + image.groups().values());
                changed.run();
                ClusterImage seen = image;
                for (Consumer<ClusterImage> watcher : watchers) world.after(chance.between(World.MILLI, 30 * World.MILLI), () -> watcher.accept(seen));
            }
        } else {
            world.trace(1, () -> "metadata: refused " + command + ": " + decision);
        }
        return decision;
    }
}
