package io.lynse.tests.simulation;

import io.lynse.coordinator.routing.WriteAttempts;
import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.RequestKey;
import io.lynse.shard.replication.RequestResult;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * One write to one group through a coordinator. It retries until the group responds or the deadline
 * passes.
 */
final class SimWrite {

    private static final long ATTEMPT_TIMEOUT = 1_200 * World.MILLI;

    private final SimCoordinator coordinator;
    private final Simulation simulation;
    private final ShardGroupId group;
    private final RequestKey id;
    private final SimEntry.Change change;
    private final int frames;
    private final long deadline;
    private final Consumer<RequestResult> reply;
    private WriteAttempts attempts = WriteAttempts.FIRST;
    private int attempt;
    private boolean done;

    /**
     * Creates a write.
     *
     * @param deadline on the coordinator's clock
     */
    SimWrite(
            SimCoordinator coordinator,
            Simulation simulation,
            ShardGroupId group,
            RequestKey id,
            SimEntry.Change change,
            int frames,
            long deadline,
            Consumer<RequestResult> reply) {
        this.coordinator = coordinator;
        this.simulation = simulation;
        this.group = group;
        this.id = id;
        this.change = change;
        this.frames = frames;
        this.deadline = deadline;
        this.reply = reply;
    }

    void tryNext() {
        if (done) return;
        if (coordinator.nanos() - deadline >= 0) {
            LynseError error = attempts.deadlineError(group.value());
            finish(
                    error instanceof LynseError.OutcomeUnknown
                            ? new RequestResult.Unknown("deadline")
                            : new RequestResult.Rejected(error));
            return;
        }
        switch (attempts.next(coordinator.group(group))) {
            case WriteAttempts.Next.Wait() -> retryAfterBackoff();
            case WriteAttempts.Next.Send(MemberImage primary, Epoch epoch) -> send(primary, epoch);
        }
    }

    private void send(MemberImage primary, Epoch epoch) {
        int number = ++attempt;
        if (simulation.network.isConnectionRefused(
                coordinator.address, SimNetwork.addressOf(primary.uri()))) {
            coordinator.suspect(group, primary.uri());
            attempts =
                    new WriteAttempts(
                            attempts.mayBeAppended(),
                            attempts.lastRejectedEpoch(),
                            new LynseError.Unavailable(
                                    "connection refused", Duration.ofSeconds(1)));
            retryAfterBackoff();
            return;
        }
        long timeout = Math.min(deadline - coordinator.nanos(), ATTEMPT_TIMEOUT);
        simulation.sendToNode(
                coordinator.address,
                primary.uri(),
                node ->
                        node.submit(
                                request ->
                                        new Event.Write(
                                                request,
                                                new Fence(group, epoch),
                                                simulation.bug.writeIdForAttempt(id, number),
                                                change,
                                                frames,
                                                node.nanos() + timeout),
                                change.key(),
                                response ->
                                        simulation.network.send(
                                                node.address,
                                                coordinator.address,
                                                () ->
                                                        coordinator.whenUp(() ->
                                                                onResponse(
                                                                        number,
                                                                        response.result(),
                                                                        epoch)))));
        coordinator.schedule(
                timeout,
                () -> {
                    if (done || number != attempt) return;
                    attempts = simulation.bug.afterNoResponse(attempts);
                    attempt++;
                    tryNext();
                });
    }

    private void onResponse(int number, RequestResult response, Epoch epoch) {
        if (done) return;
        switch (response) {
            // All attempts share the write id, so a success from any of them is final.
            case RequestResult.Written written -> finish(written);
            case RequestResult.Rejected(var error) when number == attempt -> {
                switch (attempts.onRejected(error, epoch)) {
                    case WriteAttempts.Verdict.Retry(var next) -> {
                        attempts = next;
                        attempt++;
                        retryAfterBackoff();
                    }
                    case WriteAttempts.Verdict.Failed(var failed) ->
                            finish(new RequestResult.Rejected(failed));
                }
            }
            case RequestResult.Unknown _ when number == attempt -> {
                attempts = simulation.bug.afterNoResponse(attempts);
                attempt++;
                retryAfterBackoff();
            }
            default -> {} // the response belongs to an abandoned attempt
        }
    }

    private void retryAfterBackoff() {
        coordinator.schedule(coordinator.backoff(), this::tryNext);
    }

    private void finish(RequestResult response) {
        done = true;
        reply.accept(response);
    }
}
