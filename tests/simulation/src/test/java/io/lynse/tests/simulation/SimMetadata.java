package io.lynse.tests.simulation;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.MetadataRecord;
import io.lynse.tests.oracle.Violation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Simulates one to three metadata owners as a single linearizable register. Its responses can be
 * late or lost, whether or not the command took effect.
 */
public final class SimMetadata {

    /** The result that a caller receives. */
    public sealed interface Reply {
        record Decided(Decision decision, ClusterImage after) implements Reply {}

        /** The command was not executed, because there is no quorum. */
        record NoQuorum() implements Reply {}

        record Unknown() implements Reply {}
    }

    private static final long TIMEOUT = 700 * World.MILLI;

    private final World world;
    private final RandomSource random;
    private final PlantedBug bug;
    private final List<Consumer<ClusterImage>> watchers = new ArrayList<>();
    private final Runnable onChange;
    private final Consumer<MetadataRecord.PrimaryPromoted> onForcedPromotion;
    private BiConsumer<Command, ClusterImage> auditor = (_, _) -> {};
    private ClusterImage image;
    private final int owners;
    private int stoppedOwners; // the number of stopped owners
    // Whether calls fail immediately without a quorum, instead of timing out.
    private boolean failsFast;
    private double unknownFraction;
    private long maxLatency = 12 * World.MILLI;

    /**
     * Creates the metadata.
     *
     * @param onChange runs after every change
     * @param onForcedPromotion runs at every forced promotion, before {@code changed}
     */
    public SimMetadata(
            World world,
            PlantedBug bug,
            ClusterImage initial,
            Runnable onChange,
            Consumer<MetadataRecord.PrimaryPromoted> onForcedPromotion) {
        this.world = world;
        random = world.randomSource("metadata");
        this.bug = bug;
        this.image = initial;
        this.onChange = onChange;
        this.onForcedPromotion = onForcedPromotion;
        owners = 1 + random.below(3);
    }

    public ClusterImage image() {
        return image;
    }

    private boolean hasQuorum() {
        return owners - stoppedOwners > owners / 2;
    }

    /**
     * Stops one or more owners. If that loses the quorum, calls either fail immediately or time
     * out.
     */
    public void stopSome(RandomSource random) {
        stoppedOwners = 1 + random.below(owners);
        failsFast = random.chance(0.5);
    }

    public void startAll() {
        stoppedOwners = 0;
    }

    /** Sets the maximum one-way latency of a request. */
    void setMaxLatency(long nanos) {
        maxLatency = nanos;
    }

    /** Sets the fraction of requests whose outcome the caller never learns. */
    public void setUnknownFraction(double fraction) {
        this.unknownFraction = fraction;
    }

    /**
     * Registers a watcher, which receives every image with a delay. The watcher itself must drop
     * images while it is partitioned.
     */
    public void watch(Consumer<ClusterImage> watcher) {
        watchers.add(watcher);
    }

    /** Adds a listener that receives each effective command, with the image before the command. */
    public void audit(BiConsumer<Command, ClusterImage> listener) {
        auditor = auditor.andThen(listener);
    }

    public void propose(Command command, Consumer<Reply> reply) {
        long delay = random.between(World.MILLI, maxLatency);
        boolean lost = random.chance(unknownFraction);
        // A lost request may have been executed, or may be executed after the caller has timed out.
        boolean late = lost && random.chance(0.5);
        if (late) delay = random.between(0, 3 * World.SECOND);
        boolean arrives = !lost || late || random.chance(0.5);
        if (lost) world.schedule(TIMEOUT, () -> reply.accept(new Reply.Unknown()));
        world.schedule(
                delay,
                () -> {
                    if (!hasQuorum()) {
                        if (!lost) withoutQuorum(reply);
                        return;
                    }
                    if (!arrives) return;
                    Decision decision = execute(command);
                    if (lost) return;
                    ClusterImage after = image;
                    world.schedule(
                            random.between(World.MILLI, maxLatency),
                            () -> reply.accept(new Reply.Decided(decision, after)));
                });
    }

    /** Reads the image linearizably. */
    public void read(Consumer<Reply> reply) {
        world.schedule(
                random.between(World.MILLI, 8 * World.MILLI),
                () -> {
                    boolean lost = random.chance(unknownFraction);
                    ClusterImage read = image;
                    if (!hasQuorum()) {
                        withoutQuorum(reply);
                    } else if (lost) {
                        world.schedule(TIMEOUT, () -> reply.accept(new Reply.Unknown()));
                    } else {
                        world.schedule(
                                random.between(World.MILLI, 8 * World.MILLI),
                                () ->
                                        reply.accept(
                                                new Reply.Decided(
                                                        new Decision.Accepted(List.of()), read)));
                    }
                });
    }

    private void withoutQuorum(Consumer<Reply> reply) {
        if (failsFast) {
            world.schedule(
                    random.between(World.MILLI, maxLatency),
                    () -> reply.accept(new Reply.NoQuorum()));
        } else {
            world.schedule(TIMEOUT, () -> reply.accept(new Reply.Unknown()));
        }
    }

    private Decision execute(Command command) {
        Decision decision = bug.decide(image, command);
        if (command instanceof Command.UnderLease(var leaseEpoch, _)
                && decision instanceof Decision.Accepted
                && !leaseEpoch.equals(image.lease().epoch())) {
            throw new Violation(
                    "no command of an earlier lease is accepted",
                    command + " under lease " + image.lease().epoch());
        }
        if (decision instanceof Decision.Accepted(List<MetadataRecord> records)) {
            ClusterImage before = image;
            for (MetadataRecord record : records) {
                image = image.apply(record);
                if (record instanceof MetadataRecord.PrimaryPromoted promoted) {
                    world.counts.promotions++;
                    if (command instanceof Command.UnderLease(_, Command.SwitchOver _)) {
                        world.counts.switchovers++;
                    }
                    if (command instanceof Command.UnderLease(_, Command.ForcePromote _)) {
                        onForcedPromotion.accept(promoted);
                    }
                    world.trace(
                            promoted.epoch().value(),
                            () ->
                                    "metadata: "
                                            + promoted.primary()
                                            + " promoted to epoch "
                                            + promoted.epoch());
                }
            }
            if (!records.isEmpty()) {
                if (image.lease().equals(before.lease())) {
                    world.trace(
                            image.metaEpoch(),
                            () -> "metadata: " + command + " -> " + image.groups().values());
                }
                auditor.accept(command, before);
                onChange.run();
                ClusterImage seen = image;
                for (Consumer<ClusterImage> watcher : watchers) {
                    world.schedule(
                            random.between(World.MILLI, 30 * World.MILLI),
                            () -> watcher.accept(seen));
                }
            }
        } else {
            world.trace(1, () -> "metadata: refused " + command + ": " + decision);
        }
        return decision;
    }
}
