package io.lynse.tests.simulation;

import io.lynse.coordinator.routing.ReadAttempts;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.RequestResult;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * One read of one group through a coordinator. It retries until a member responds or the deadline
 * passes.
 */
final class SimRead {

    /** The time after which an unresponsive node, or the metadata, counts as unavailable. */
    static final Duration FAILURE_DETECTION_TIME = Duration.ofMillis(1_500);

    private static final long ATTEMPT_TIMEOUT = 700 * World.MILLI;

    /**
     * The result that a client receives.
     *
     * @param unconfirmed why the read could not be confirmed as current, or empty if it was
     *     confirmed
     */
    record Result(SimNode.NodeResponse response, String unconfirmed) {}

    private final SimCoordinator coordinator;
    private final Simulation simulation;
    private final ShardGroupId group;
    private final int key;
    private final long deadline;
    private final Consumer<Result> reply;
    private ReadAttempts attempts;
    private @Nullable MemberImage target;
    private int attempt;
    private boolean done;

    /**
     * Creates a read.
     *
     * @param deadline on the coordinator's clock
     */
    SimRead(
            SimCoordinator coordinator,
            Simulation simulation,
            ShardGroupId group,
            int key,
            ReadAttempts first,
            long deadline,
            Consumer<Result> reply) {
        this.coordinator = coordinator;
        this.simulation = simulation;
        this.group = group;
        this.key = key;
        this.deadline = deadline;
        this.reply = reply;
        attempts = first;
    }

    void tryNext() {
        if (done) return;
        if (coordinator.nanos() - deadline >= 0) {
            finish(
                    new Result(
                            new SimNode.NodeResponse(
                                    new RequestResult.Unknown("deadline"), null, 0),
                            ""));
            return;
        }
        switch (attempts.next(coordinator.group(group), _ -> false, coordinator.whyNoPromotion())) {
            case ReadAttempts.Next.Read(var member, Epoch epoch) ->
                    send(
                            member,
                            epoch,
                            attempts.requirement() == ReadAttempts.Requirement.STRONG
                                    ? Event.Consistency.STRONG
                                    : simulation.bug.usesReadLeases()
                                            ? Event.Consistency.LEASED
                                            : Event.Consistency.DEFAULT,
                            "");
            case ReadAttempts.Next.ReadUnconfirmed(var member, Epoch epoch, String reason) -> {
                simulation.checkUnconfirmedReadAllowed(coordinator);
                send(member, epoch, Event.Consistency.UNCONFIRMED, reason);
            }
            case ReadAttempts.Next.Wait() -> retryAfterBackoff();
        }
    }

    private void send(
            MemberImage member, Epoch epoch, Event.Consistency consistency, String reason) {
        int number = ++attempt;
        target = member;
        if (simulation.network.isConnectionRefused(
                coordinator.address, SimNetwork.addressOf(member.uri()))) {
            coordinator.suspect(group, member.uri());
            onFailure(number);
            return;
        }
        long timeout = Math.min(deadline - coordinator.nanos(), ATTEMPT_TIMEOUT);
        simulation.sendToNode(
                coordinator.address,
                member.uri(),
                node ->
                        node.submit(
                                request ->
                                        new Event.Read(
                                                request,
                                                new Fence(group, epoch),
                                                consistency,
                                                node.nanos() + timeout,
                                                node.clock.wallMillis()),
                                key,
                                response ->
                                        simulation.network.send(
                                                node.address,
                                                coordinator.address,
                                                () ->
                                                        coordinator.whenUp(() ->
                                                                onResponse(
                                                                        number,
                                                                        new Result(
                                                                                response,
                                                                                reason))))));
        coordinator.schedule(timeout, () -> onFailure(number));
    }

    private void onResponse(int number, Result result) {
        if (done || number != attempt) return; // the response belongs to an abandoned attempt
        if (!(result.response.result() instanceof RequestResult.Readable)) {
            onFailure(number);
            return;
        }
        if (!result.unconfirmed.isEmpty()) {
            simulation.world.counts.unconfirmedReads++;
        } else if (!coordinator.group(group).primary().equals(target)) {
            simulation.world.counts.replicaReads++;
        }
        finish(
                new Result(
                        result.response,
                        simulation.bug.reportedUnconfirmedReason(result.unconfirmed)));
    }

    /**
     * Handles a failed attempt. The coordinator refreshes its image before the retry, because the
     * primary may have changed.
     */
    private void onFailure(int number) {
        if (done || number != attempt) return;
        attempts = attempts.afterFailure(target);
        attempt++;
        coordinator.confirmImage();
        retryAfterBackoff();
    }

    private void retryAfterBackoff() {
        coordinator.schedule(coordinator.backoff(), this::tryNext);
    }

    private void finish(Result result) {
        done = true;
        reply.accept(result);
    }
}
