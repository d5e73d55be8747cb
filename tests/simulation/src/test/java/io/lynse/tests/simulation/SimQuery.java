package io.lynse.tests.simulation;

import io.lynse.coordinator.routing.ReadAttempts;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.replication.RequestResult;
import io.lynse.tests.oracle.Violation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * One query of all groups through a coordinator. Like {@code QueryShard.inRounds}, it reads the
 * open groups of the coordinator's image, and then the groups that have appeared meanwhile. It
 * fails if one read fails.
 */
final class SimQuery {

    private static final long TIMEOUT = 4 * World.SECOND;

    private record Response(SimNode.NodeResponse node, boolean strong) {}

    private final Simulation simulation;
    private final SimCoordinator coordinator;
    private final int key;
    private final boolean fromAnyMember;

    // The acknowledged state of each open group when the query began.
    private final Map<ShardGroupId, Oracle.ReadStart> starts = new LinkedHashMap<>();
    private final Map<ShardGroupId, Response> responses = new LinkedHashMap<>();
    private int called;

    SimQuery(Simulation simulation, SimCoordinator coordinator, RandomSource random) {
        this.simulation = simulation;
        this.coordinator = coordinator;
        key = random.below(Simulation.GROWING_KEYS);
        fromAnyMember = random.chance(0.6);
        for (ShardGroupId id : simulation.metadata.image().openGroupIds())
            starts.put(id, simulation.group(id).oracle.readStart());
    }

    void start() {
        coordinator.whenUp(this::runRound);
    }

    private void runRound() {
        List<ShardGroupId> known = coordinator.image().openGroupIds();
        if (called == known.size() || (called > 0 && !simulation.bug.listsGroupsAgain())) {
            checkComplete();
            return;
        }
        if (called > 0) simulation.world.counts.additionalQueryRounds++;
        List<ShardGroupId> round = known.subList(called, known.size());
        called = known.size();
        round.forEach(id -> read(id, false));
    }

    private void read(ShardGroupId id, boolean strong) {
        coordinator.read(
                id,
                key,
                strong ? ReadAttempts.Requirement.STRONG : ReadAttempts.Requirement.CONFIRMED,
                fromAnyMember,
                TIMEOUT,
                result -> onResult(id, result, strong));
    }

    private void onResult(ShardGroupId id, SimRead.Result result, boolean strong) {
        if (!(result.response().result() instanceof RequestResult.Readable)) return;
        // Log responses have no marker for an unconfirmed read. See GroupQueryShard.
        if (!result.unconfirmed().isEmpty()) {
            read(id, true);
            return;
        }
        SimGroup group = simulation.group(id);
        Oracle.ReadStart start = starts.get(id);
        if (start != null) group.checkRead(key, result, start, strong);
        responses.put(id, new Response(result.response(), strong));
        if (responses.size() == called) runRound();
    }

    private void checkComplete() {
        simulation.world.counts.queries++;
        List<ShardGroupId> omitted =
                starts.entrySet().stream()
                        .filter(start -> start.getValue().acknowledged() > 0)
                        .map(Map.Entry::getKey)
                        .filter(id -> !responses.containsKey(id))
                        .toList();
        if (omitted.isEmpty()) return;
        SimGroup first = simulation.groups.getFirst();
        Response fenced = Objects.requireNonNull(responses.get(first.id));
        if (fenced.strong() || !first.mayMissLaterEpoch(fenced.node())) {
            throw new Violation(
                    "a query omits no group with an acknowledged write",
                    coordinator.address + " omits " + omitted + " after " + fenced);
        }
        simulation.world.counts.staleQueries++;
    }
}
