package io.lynse.shard.metadata;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.request.Deadline;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerReport;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Changes the set of metadata owners, one Raft configuration change at a time. Completed steps are
 * kept, so a retry continues from there on whichever owner is then the leader.
 */
public final class OwnerReconfiguration {

    private static final Logger log = LoggerFactory.getLogger(OwnerReconfiguration.class);

    /** Makes Ratis use its default timeout. */
    private static final long RATIS_DEFAULT_TIMEOUT = 0;

    /**
     * How long one step is retried. Ratis runs one reconfiguration at a time, and a new leader is
     * ready only when the first entry of its term is committed. Ratis also abandons a new peer that
     * does not respond for two election timeouts, which can happen on a busy machine.
     */
    private static final Duration STEP_RETRY_TIMEOUT = Duration.ofSeconds(10);

    private static final Executor RETRY_EXECUTOR =
            CompletableFuture.delayedExecutor(
                    50, TimeUnit.MILLISECONDS, Thread::startVirtualThread);

    private final RaftServer raft;
    private final ClientId self;
    private final AtomicLong callIds;
    private final Supplier<CompletableFuture<ImageHistory.PositionedImage>> confirmedImage;
    private final Supplier<OwnerReport> describe;

    /**
     * Creates the reconfiguration.
     *
     * @param confirmedImage reads the image linearizably
     * @param describe returns this node's status as an owner
     */
    OwnerReconfiguration(
            RaftServer raft,
            ClientId self,
            AtomicLong callIds,
            Supplier<CompletableFuture<ImageHistory.PositionedImage>> confirmedImage,
            Supplier<OwnerReport> describe) {
        this.raft = raft;
        this.self = self;
        this.callIds = callIds;
        this.confirmedImage = confirmedImage;
        this.describe = describe;
    }

    /**
     * Moves the group step by step to the target owners. New owners must have joined already.
     *
     * @param expected the current owners, or an intermediate step toward the target; empty to skip
     *     the check
     * @param lease the coordinator lease under which the change was issued, or null
     * @return a future that fails with Unavailable if a step fails, in which case a retry continues
     *     from the completed steps; or with Conflict if the owners differ from the expected ones or
     *     the lease is superseded
     */
    CompletableFuture<Progress> change(
            RaftGroupId group,
            List<Owner> expected,
            List<Owner> target,
            @Nullable LeaseEpoch lease) {
        return change(group, expected, target, lease, Deadline.after(STEP_RETRY_TIMEOUT));
    }

    /**
     * Runs the next step and retries transient rejections.
     *
     * @param retryDeadline how long the step may be rejected because of an earlier step, possibly
     *     of another change
     */
    private CompletableFuture<Progress> change(
            RaftGroupId group,
            List<Owner> expected,
            List<Owner> target,
            @Nullable LeaseEpoch lease,
            Deadline retryDeadline) {
        Supplier<CompletableFuture<Progress>> retry =
                () -> change(group, expected, target, lease, retryDeadline);
        return step(group, expected, target, lease)
                .exceptionallyCompose(failure -> retryOrFail(failure, retry, retryDeadline));
    }

    private static CompletableFuture<Progress> retryOrFail(
            Throwable failure,
            Supplier<CompletableFuture<Progress>> retry,
            Deadline retryDeadline) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
        if (isTransient(cause) && !retryDeadline.passed()) {
            return CompletableFuture.supplyAsync(retry, RETRY_EXECUTOR).thenCompose(later -> later);
        }
        return CompletableFuture.failedFuture(
                cause instanceof IOException
                        ? MetadataOwner.unavailable(String.valueOf(cause))
                        : cause);
    }

    private static boolean isTransient(Throwable failure) {
        return failure instanceof LeaderNotReadyException
                || failure instanceof ReconfigurationInProgressException
                || failure instanceof ReconfigurationTimeoutException;
    }

    private CompletableFuture<Progress> step(
            RaftGroupId group,
            List<Owner> expected,
            List<Owner> target,
            @Nullable LeaseEpoch lease) {
        List<Owner> current;
        Optional<List<Owner>> next;
        try {
            RaftServer.Division division = raft.getDivision(group);
            current = MetadataOwner.owners(division);
            // A follower's configuration may be stale, and a node that has just joined has none.
            if (!division.getInfo().isLeader()) {
                return CompletableFuture.completedFuture(
                        Progress.redirect(describe.get(), leader(division)));
            }
            if (!division.getInfo().isLeaderReady()) {
                return CompletableFuture.failedFuture(
                        new LeaderNotReadyException(division.getMemberId()));
            }
            next = ReconfigurationSteps.next(current, target, raft.getId().toString());
        } catch (IllegalArgumentException invalid) {
            throw new LynseException(
                    LynseError.invalid("owners", String.valueOf(invalid.getMessage())), invalid);
        } catch (IOException closed) {
            throw MetadataOwner.unavailable(String.valueOf(closed));
        }
        if (next.isEmpty()) {
            return CompletableFuture.completedFuture(Progress.complete(describe.get()));
        }
        if (!expected.isEmpty() && !ReconfigurationSteps.sorted(expected).equals(current)) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "the metadata owners are "
                                    + nodeIds(current)
                                    + ", but the request expected "
                                    + nodeIds(expected)));
        }
        List<Owner> step = next.get();
        if (step.stream().noneMatch(owner -> owner.getNodeId().equals(raft.getId().toString()))) {
            return transferLeadership(
                    group,
                    step.stream()
                            .filter(current::contains)
                            .sorted(Comparator.comparing(owner -> !target.contains(owner)))
                            .toList());
        }
        // Continue on another thread: Ratis completes the future under its own lock, which the next
        // call would need.
        return requireCurrentLease(lease)
                .thenComposeAsync(_ -> configure(group, current, step), Thread::startVirtualThread)
                .thenComposeAsync(
                        reply -> continueAfterStep(reply, group, step, target, lease),
                        Thread::startVirtualThread);
    }

    /** Runs the next step if this one succeeded, or redirects if another owner is the leader. */
    private CompletableFuture<Progress> continueAfterStep(
            RaftClientReply reply,
            RaftGroupId group,
            List<Owner> step,
            List<Owner> target,
            @Nullable LeaseEpoch lease) {
        RaftPeer leader =
                reply.getNotLeaderException() == null
                        ? null
                        : reply.getNotLeaderException().getSuggestedLeader();
        if (leader != null) {
            return CompletableFuture.completedFuture(
                    Progress.redirect(describe.get(), MetadataOwner.owner(leader)));
        }
        if (!reply.isSuccess()) {
            throw MetadataOwner.unavailable(
                    "could not change the metadata owners to "
                            + nodeIds(step)
                            + ": "
                            + reply.getException());
        }
        log.atInfo().addKeyValue("owners", nodeIds(step)).log("metadata owners changed");
        return change(group, step, target, lease);
    }

    /**
     * Verifies that a lease is still current. A coordinator with a superseded lease may have been
     * paused, so its decision may be outdated. The image is read linearizably, because a newly
     * elected leader may not have applied all committed entries.
     */
    private CompletableFuture<Void> requireCurrentLease(@Nullable LeaseEpoch lease) {
        if (lease == null) return CompletableFuture.allOf(); // an already completed future
        return confirmedImage.get().thenAccept(current -> checkLease(lease, current));
    }

    private static void checkLease(LeaseEpoch lease, ImageHistory.PositionedImage current) {
        LeaseEpoch currentLease =
                current.image() == null ? LeaseEpoch.NONE : current.image().lease().epoch();
        if (currentLease.equals(lease)) return;
        throw new LynseException(
                new LynseError.Conflict(
                        "lease "
                                + lease
                                + " was superseded by lease "
                                + currentLease
                                + ": another coordinator is the leader"));
    }

    private Owner leader(RaftServer.Division division) {
        RaftPeerId leader = division.getInfo().getLeaderId();
        RaftPeer peer = leader == null ? null : division.getRaftConf().getPeer(leader);
        if (peer == null) {
            throw MetadataOwner.unavailable("this metadata owner does not know the leader");
        }
        return MetadataOwner.owner(peer);
    }

    private static List<String> nodeIds(List<Owner> owners) {
        return owners.stream().map(Owner::getNodeId).toList();
    }

    /**
     * Transfers leadership to the first successor that accepts it. A leader must step down before
     * it is removed: Ratis shuts its division down under a lock that a concurrent request waits
     * for, while the shutdown waits for that request.
     */
    CompletableFuture<Progress> transferLeadership(RaftGroupId group, List<Owner> successors) {
        if (successors.isEmpty()) {
            throw MetadataOwner.unavailable(
                    "could not transfer metadata leadership to any other owner");
        }
        Owner successor = successors.getFirst();
        CompletableFuture<RaftClientReply> transfer;
        try {
            transfer =
                    raft.transferLeadershipAsync(
                            new TransferLeadershipRequest(
                                    self,
                                    raft.getId(),
                                    group,
                                    callIds.incrementAndGet(),
                                    RaftPeerId.valueOf(successor.getNodeId()),
                                    RATIS_DEFAULT_TIMEOUT));
        } catch (IOException closed) {
            throw MetadataOwner.unavailable(String.valueOf(closed));
        }
        return transfer.thenComposeAsync(
                reply ->
                        reply.isSuccess()
                                ? CompletableFuture.completedFuture(
                                        Progress.handedOver(describe.get(), successor))
                                : transferLeadership(
                                        group, successors.subList(1, successors.size())),
                Thread::startVirtualThread);
    }

    /**
     * Applies one step if the current owners are unchanged, so that one of two concurrent changes
     * fails.
     */
    private CompletableFuture<RaftClientReply> configure(
            RaftGroupId group, List<Owner> current, List<Owner> next) {
        var change =
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(MetadataOwner.peers(current))
                        .setServersInNewConf(MetadataOwner.peers(next))
                        .build();
        try {
            return raft.setConfigurationAsync(
                    new SetConfigurationRequest(
                            self, raft.getId(), group, callIds.incrementAndGet(), change));
        } catch (IOException failed) {
            return CompletableFuture.failedFuture(failed);
        }
    }

    /**
     * The progress of a change on this node.
     *
     * @param leader the owner that must continue the change, or null if the change is complete
     * @param handedOver whether this node was the leader until now, in which case the report lists
     *     the current owners
     */
    public record Progress(OwnerReport report, @Nullable Owner leader, boolean handedOver) {

        static Progress complete(OwnerReport report) {
            return new Progress(report, null, false);
        }

        static Progress redirect(OwnerReport report, Owner leader) {
            return new Progress(report, leader, false);
        }

        static Progress handedOver(OwnerReport report, Owner successor) {
            return new Progress(report, successor, true);
        }
    }
}
