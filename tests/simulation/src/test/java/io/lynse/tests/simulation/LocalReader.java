package io.lynse.tests.simulation;

import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.RequestResult;

/**
 * Reads from one node often enough to keep its read lease alive, as the coordinator of an equal
 * node does. No partition separates the reader from its node, and the reader knows no newer epoch
 * than that node.
 */
final class LocalReader {

    private static final long TIMEOUT = World.SECOND;

    private final Simulation simulation;
    private final SimNode node;
    private final RandomSource random;

    LocalReader(Simulation simulation, SimNode node) {
        this.simulation = simulation;
        this.node = node;
        random = simulation.world.randomSource("local reader " + node.address);
    }

    /** The next read does not wait for a response, so that reads also begin during a suspend. */
    void scheduleRead() {
        simulation.world.schedule(
                random.between(0, 160 * World.MILLI),
                () -> {
                    if (simulation.areClientsStopped()) return;
                    if (!simulation.isIdlePeriod()) read();
                    scheduleRead();
                });
    }

    void read() {
        if (!simulation.bug.usesReadLeases() || node.leading() != null) return;
        SimGroup group = node.group;
        int key = simulation.groups.indexOf(group);
        Oracle.ReadStart start = group.oracle.readStart();
        var fence = new Fence(group.id, node.disk.state.seenEpoch());
        node.submit(
                request ->
                        new Event.Read(
                                request,
                                fence,
                                Event.Consistency.LEASED,
                                node.nanos() + TIMEOUT,
                                node.clock.wallMillis()),
                key,
                response -> {
                    if (response.result() instanceof RequestResult.Readable) {
                        group.checkRead(key, new SimRead.Result(response, ""), start, false);
                    }
                });
    }
}
