package io.lynse.tests.simulation;

import io.lynse.coordinator.routing.ReadAttempts;
import io.lynse.shard.replication.RequestKey;
import io.lynse.shard.replication.RequestResult;

import java.util.ArrayList;
import java.util.List;

/** A client that writes and reads sequentially, and reports each result to the oracle. */
final class SimClient {

    private static final long TIMEOUT = 4 * World.SECOND;

    private final Simulation simulation;
    private final World world;
    private final RandomSource random;
    private final int number;
    private final int keys;
    private long lastValue;

    SimClient(Simulation simulation, int number, int keys) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.random = simulation.world.randomSource("client " + number);
        this.number = number;
        this.keys = keys;
        scheduleNextRequest();
    }

    private void scheduleNextRequest() {
        world.schedule(
                random.between(0, 400 * World.MILLI),
                () -> {
                    if (simulation.areClientsStopped()) return;
                    SimCoordinator coordinator = simulation.anyCoordinator(random);
                    if (coordinator == null || simulation.isIdlePeriod()) {
                        scheduleNextRequest();
                        return;
                    }
                    world.counts.operations++;
                    if (random.chance(0.35)) {
                        read(coordinator);
                    } else {
                        write(coordinator);
                    }
                });
    }

    private void write(SimCoordinator coordinator) {
        int kind = random.below(10);
        int first = randomKey(0.03);
        // Consecutive keys are in different groups.
        List<SimGroup> groups = simulation.confirmedGroups(coordinator);
        int rowCount = random.chance(0.3) ? groups.size() : 1;
        var rows = new ArrayList<ClientWrite.Row>();
        for (int key = first; key < first + rowCount; key++) {
            long value = number * 1_000_000L + ++lastValue;
            var change =
                    new SimEntry.Change(
                            kind < 4
                                    ? SimEntry.Kind.PUT
                                    : kind < 7 ? SimEntry.Kind.ADD : SimEntry.Kind.DELETE,
                            key,
                            value);
            rows.add(
                    new ClientWrite.Row(
                            groupOf(key, groups), new RequestKey(number, lastValue), change));
        }
        int frames = random.chance(0.1) ? 1 + random.below(5) : 1;
        boolean[] done = {false};
        new ClientWrite(
                        simulation,
                        rows,
                        () -> {
                            if (done[0]) return;
                            done[0] = true;
                            scheduleNextRequest();
                        })
                .send(coordinator, frames, TIMEOUT);
        // Time out on the client side too, because a crashed coordinator never responds.
        world.schedule(
                2 * TIMEOUT,
                () -> {
                    if (done[0]) return;
                    done[0] = true;
                    scheduleNextRequest();
                });
    }

    /** A key can have a row in several groups, because each group has its own oracle. */
    private static SimGroup groupOf(int key, List<SimGroup> groups) {
        return groups.get(key % groups.size());
    }

    /**
     * Returns a random key.
     *
     * @param rareKeyProbability the probability of choosing a rarely written key, whose row stays
     *     corrupt for longer
     */
    private int randomKey(double rareKeyProbability) {
        return random.chance(rareKeyProbability) ? keys + random.below(4) : random.below(keys);
    }

    private void read(SimCoordinator coordinator) {
        int key = randomKey(0.2);
        SimGroup group = groupOf(key, simulation.confirmedGroups(coordinator));
        Oracle.ReadStart readStart = group.oracle.readStart();
        ReadAttempts.Requirement need =
                random.chance(0.3)
                        ? ReadAttempts.Requirement.STRONG
                        : ReadAttempts.Requirement.CONFIRMED;
        boolean fromAnyMember = need != ReadAttempts.Requirement.STRONG && random.chance(0.4);
        boolean[] done = {false};
        coordinator.read(
                group.id,
                key,
                need,
                fromAnyMember,
                TIMEOUT,
                result -> {
                    if (done[0]) return;
                    done[0] = true;
                    if (result.response().result() instanceof RequestResult.Readable) {
                        group.checkRead(
                                key, result, readStart, need == ReadAttempts.Requirement.STRONG);
                    }
                    scheduleNextRequest();
                });
        world.schedule(
                2 * TIMEOUT,
                () -> {
                    if (done[0]) return;
                    done[0] = true;
                    scheduleNextRequest();
                });
    }
}
