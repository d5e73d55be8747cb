package io.lynse.tests.simulation;

import io.lynse.coordinator.routing.RowPartition;
import io.lynse.coordinator.write.PartOutcome;
import io.lynse.error.LynseError;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.shard.replication.RequestKey;
import io.lynse.shard.replication.RequestResult;
import io.lynse.tests.oracle.Violation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One client request, with one row in each of one or more groups. Each part has its own write id
 * and retries. The client relies only on the combined result from {@link PlantedBug#clientError}.
 */
final class ClientWrite {

    /**
     * One row of the request.
     *
     * @param group the group that stores the row
     */
    record Row(SimGroup group, RequestKey id, SimEntry.Change change) {}

    private final Simulation simulation;
    private final List<Row> rows;
    private final List<@Nullable RequestResult> results = new ArrayList<>();
    private final Runnable onResponse;
    private int pendingParts;

    /**
     * Creates a request.
     *
     * @param onResponse runs once, when the client gets its response
     */
    ClientWrite(Simulation simulation, List<Row> rows, Runnable onResponse) {
        this.simulation = simulation;
        this.rows = rows;
        this.onResponse = onResponse;
        for (Row _ : rows) results.add(null);
        pendingParts = rows.size();
    }

    void send(SimCoordinator coordinator, int frames, long timeout) {
        for (int i = 0; i < rows.size(); i++) {
            int part = i;
            Row row = rows.get(i);
            coordinator.write(
                    row.group.id,
                    row.id,
                    row.change,
                    frames,
                    timeout,
                    result -> {
                        if (results.set(part, result) == null && --pendingParts == 0) complete();
                    });
        }
    }

    private void complete() {
        var outcomes = new ArrayList<PartOutcome>();
        for (int i = 0; i < rows.size(); i++) {
            LynseError error =
                    switch (results.get(i)) {
                        case RequestResult.Written _ -> null;
                        case RequestResult.Rejected(var rejection) -> rejection;
                        case RequestResult.Unknown(String reason) ->
                                new LynseError.OutcomeUnknown(reason);
                        case null, default ->
                                throw new IllegalStateException(
                                        "unexpected response to a write: " + results.get(i));
                    };
            outcomes.add(
                    new PartOutcome(
                            new RowPartition.Part(rows.get(i).group.id, new int[] {i}), error));
        }
        Ids ids = Ids.of(rows.stream().mapToLong(row -> row.change.key()).toArray());
        Optional<LynseError> failure = simulation.bug.clientError(outcomes, ids);
        if (rows.size() > 1) simulation.world.counts.writesOverGroups++;
        if (failure.orElse(null) instanceof LynseError.PartialWrite) {
            simulation.world.counts.partialWrites++;
        }
        for (int i = 0; i < rows.size(); i++) {
            reportToOracle(rows.get(i), results.get(i), failure.orElse(null), ids.get(i));
        }
        onResponse.run();
    }

    private void reportToOracle(
            Row row, @Nullable RequestResult result, @Nullable LynseError failure, RowId id) {
        PartOutcome.Status status =
                switch (failure) {
                    case null -> PartOutcome.Status.WRITTEN;
                    case LynseError.PartialWrite(_, var written, var refused, _, _) ->
                            written.contains(id)
                                    ? PartOutcome.Status.WRITTEN
                                    : refused.contains(id)
                                            ? PartOutcome.Status.REFUSED
                                            : PartOutcome.Status.UNKNOWN;
                    case LynseError.OutcomeUnknown _ -> PartOutcome.Status.UNKNOWN;
                    default -> PartOutcome.Status.REFUSED;
                };
        simulation.world.trace(
                30 + status.ordinal(),
                () ->
                        "client: "
                                + row.group.id
                                + " "
                                + row.id
                                + " "
                                + row.change
                                + " "
                                + status
                                + ", "
                                + result);
        switch (status) {
            case WRITTEN -> {
                if (!(result instanceof RequestResult.Written(var lsn, var outcome))) {
                    throw new Violation(
                            "a partial write is always reported",
                            row + " was reported as written: " + result);
                }
                row.group.oracle.acknowledged(
                        row.id, row.change.value(), lsn.value(), ((SimEntry.Done) outcome).done());
                row.group.checkInSyncMembers();
            }
            case REFUSED -> row.group.oracle.onRejected(row.id);
            case UNKNOWN -> {}
        }
    }
}
