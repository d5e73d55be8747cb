package io.lynse.coordinator.routing;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.ReadAttempts.Next;
import io.lynse.coordinator.routing.ReadAttempts.Requirement;
import io.lynse.coordinator.routing.ReadBalancer.Route;
import io.lynse.coordinator.shardclient.InFlightCalls.Needs;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.coordinator.shardclient.data.ReadFence;
import io.lynse.coordinator.shardclient.data.ReadFence.ReadConsistency;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.ReadContext;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * Runs the retry loop of a read from one group. {@link MemberChoice} decides where the read starts,
 * and {@link ReadAttempts} how it continues after a failure.
 */
final class GroupReads {

    /**
     * The timeout for a member that missed its last probe, so that it does not delay trying the
     * others.
     */
    private static final Duration UNRESPONSIVE_TIMEOUT = Duration.ofSeconds(1);

    private final NodeCaller caller;
    private final MetadataAuthority authority;
    private final ImageRefresher refresher;
    private final RetryTimeouts timeouts;
    private final ReadCounts counts = new ReadCounts();
    private final Hedges hedges = new Hedges(System::nanoTime, counts);
    private final ReadBalancer balancer;

    GroupReads(
            NodeCaller caller,
            MetadataAuthority authority,
            ImageRefresher refresher,
            RetryTimeouts timeouts,
            ReadRouting routing) {
        this.caller = caller;
        this.authority = authority;
        this.refresher = refresher;
        this.timeouts = timeouts;
        this.balancer = new ReadBalancer(routing, caller.failureReports(), System::nanoTime);
    }

    /** One call to one node. */
    interface Attempt<T> {
        T run(ShardClient node, ReadFence fence, Deadline deadline);
    }

    ReadCounts counts() {
        return counts;
    }

    /**
     * Reads from the group.
     *
     * @throws LynseException a member's error; NotFound if the collection was dropped; Unavailable,
     *     with the group's name, if no member responds
     */
    <T> T read(
            ShardGroupId id,
            ReadKind kind,
            AttemptTimeouts attemptTimeout,
            ReadContext context,
            Deadline deadline,
            Attempt<T> attempt) {
        try (var request = caller.slowRequestLog().begin(id)) {
            return read(id, kind, attemptTimeout, context, deadline, attempt, request);
        }
    }

    private <T> T read(
            ShardGroupId id,
            ReadKind kind,
            AttemptTimeouts attemptTimeout,
            ReadContext context,
            Deadline deadline,
            Attempt<T> attempt,
            SlowRequestLog.Request request) {
        ClusterImage image = caller.image();
        Route route = balancer.route(image.group(id), kind, context);
        ReadAttempts attempts = initialAttempts(image.group(id), context, route);
        var backoff = new Backoff();
        Epoch startEpoch = image.group(id).epoch();
        Deadline readDeadline = deadline.atMost(timeouts.reads());
        // A caller that accepts a partial result does not wait for a slow failover.
        Duration promotionTimeout =
                context.allowsPartial() ? timeouts.reads() : timeouts.promotion();
        Deadline promotionDeadline = deadline.atMost(promotionTimeout);
        boolean hasFailed = false;
        while (true) {
            ShardGroupImage group = image.group(id);
            Duration timeout =
                    attempts.isLastAttempt(group) ? attemptTimeout.last() : attemptTimeout.usual();
            var calls =
                    new MemberCalls<>(
                            group,
                            route,
                            timeout,
                            attemptTimeout.longRunning(),
                            context.allowsPartial(),
                            deadline,
                            attempt);
            LynseError failure;
            MemberImage target = null;
            switch (attempts.next(group, this::isUnresponsive, refresher.noPromotionReason())) {
                case Next.Read(MemberImage member, Epoch epoch) -> {
                    target = member;
                    ReadConsistency required = consistency(attempts, route);
                    var fence = new ReadFence(id, epoch, required);
                    switch (hasFailed
                            ? calls.call(member, fence)
                            : calls.callHedged(member, fence)) {
                        case ReadOutcome.Succeeded<T>(T result, MemberImage served) -> {
                            recordServed(group, route, served);
                            if (required != ReadConsistency.STRONG) {
                                authority
                                        .quorumHealth()
                                        .staleImageReason()
                                        .ifPresent(staleReason ->
                                                markUnconfirmed(context, staleReason));
                            }
                            return result;
                        }
                        case ReadOutcome.Failed<T>(LynseError error) -> failure = error;
                    }
                }
                case Next.ReadUnconfirmed(MemberImage member, Epoch epoch, String reason) -> {
                    target = member;
                    switch (calls.call(
                            member, new ReadFence(id, epoch, ReadConsistency.UNCONFIRMED))) {
                        case ReadOutcome.Succeeded<T>(T result, MemberImage served) -> {
                            recordServed(group, route, served);
                            markUnconfirmed(context, "shard group " + id + ": " + reason);
                            return result;
                        }
                        case ReadOutcome.Failed<T>(LynseError error) -> failure = error;
                    }
                }
                case Next.Wait() -> {
                    failure =
                            new LynseError.Unavailable(
                                    group.primary().uri() + " has not joined the cluster yet",
                                    Duration.ofSeconds(1));
                    caller.failureReports().reportNode(group.primary().uri());
                }
            }
            request.recordFailure(failure);
            if (attemptTimeout.longRunning() && !hasFailed) {
                // The first attempt may have run for minutes, so the wait for a failover starts
                // here.
                readDeadline = deadline.atMost(timeouts.reads());
                promotionDeadline = deadline.atMost(promotionTimeout);
            }
            hasFailed = true;
            attempts = attempts.afterFailure(target);
            // A newly promoted primary may be the only in-sync member and may not know of its
            // promotion yet, so allow it the promotion timeout. An interrupted thread stops,
            // because it could not back off.
            boolean epochChanged = !group.epoch().equals(startEpoch);
            Deadline retryDeadline =
                    epochChanged
                                    || isPromotionDue(group, failure)
                                    || failure instanceof LynseError.Sealed
                            ? promotionDeadline
                            : readDeadline;
            // A slow member is still alive, so use the full deadline.
            if (failure instanceof LynseError.DeadlineExceeded) retryDeadline = deadline;
            boolean skippable =
                    context.allowsPartial()
                            && attempts.isRoundComplete(group)
                            && group.activeMembers().stream().allMatch(this::isUnresponsive);
            // A failover does not repair the object store, and the query has its own retries.
            boolean storeFails =
                    failure.code() == ReasonCode.STORE_UNAVAILABLE
                            && attempts.isRoundComplete(group);
            boolean giveUp =
                    skippable
                            || storeFails
                            || retryDeadline.passed()
                            || Thread.currentThread().isInterrupted();
            if (giveUp || !attempts.isRetryable(group, failure)) {
                throw new LynseException(toClientError(id, failure));
            }
            refresher.requestRefresh();
            counts.retried();
            // Back off only after every member has been tried.
            image =
                    attempts.isRoundComplete(group)
                            ? caller.awaitNewer(
                                    image, backoff.nextDelay(failure, group.epoch()), retryDeadline)
                            : caller.image();
            if (WriteAttempts.isDropped(failure, image)) throw new LynseException(failure);
        }
    }

    /**
     * A read without a route prefers the primary, and may decide what a write changes. It never
     * relies on a lease, which depends on clocks.
     */
    private static ReadConsistency consistency(ReadAttempts attempts, @Nullable Route route) {
        if (attempts.requirement() == Requirement.STRONG) return ReadConsistency.STRONG;
        return route == null ? ReadConsistency.DEFAULT : ReadConsistency.LEASED;
    }

    private void recordServed(ShardGroupImage group, @Nullable Route route, MemberImage member) {
        counts.recordServed(member.equals(group.primary()));
        if (route != null) route.onServed(member);
    }

    /** Makes the calls of one attempt. */
    private final class MemberCalls<T> {
        private final ShardGroupImage group;
        private final @Nullable Route route;
        private final Duration timeout;
        private final boolean longRunning;
        private final boolean optional;
        private final Deadline deadline;
        private final Attempt<T> attempt;

        MemberCalls(
                ShardGroupImage group,
                @Nullable Route route,
                Duration timeout,
                boolean longRunning,
                boolean optional,
                Deadline deadline,
                Attempt<T> attempt) {
            this.group = group;
            this.route = route;
            this.timeout = timeout;
            this.longRunning = longRunning;
            this.optional = optional;
            this.deadline = deadline;
            this.attempt = attempt;
        }

        ReadOutcome<T> call(MemberImage member, ReadFence fence) {
            return unlessCancelled(measure(member, fence, deadline.control(), true));
        }

        /** Also calls a second member if the route has one, and the first member is late. */
        ReadOutcome<T> callHedged(MemberImage member, ReadFence fence) {
            MemberImage second = route == null ? null : route.hedge();
            if (route == null || second == null || second.equals(member))
                return call(member, fence);
            long delayNanos = route.hedgeDelayNanos();
            if (delayNanos == 0) return call(member, fence);
            return unlessCancelled(
                    hedges.run(
                            route.workload(),
                            delayNanos,
                            deadline.control(),
                            control -> measure(member, fence, control, true),
                            control -> measure(second, fence, control, false)));
        }

        /** A cancelled query is not retried. */
        private ReadOutcome<T> unlessCancelled(ReadOutcome<T> outcome) {
            LynseError cancellation = deadline.control().reason();
            if (cancellation != null && outcome instanceof ReadOutcome.Failed)
                throw new LynseException(cancellation);
            return outcome;
        }

        private ReadOutcome<T> measure(
                MemberImage member, ReadFence fence, QueryControl control, boolean isFirst) {
            if (route == null) return send(member, fence, control);
            try (ReadBalancer.Call call = route.begin(member)) {
                ReadOutcome<T> outcome = send(member, fence, control);
                if (!(outcome instanceof ReadOutcome.Failed<T>(LynseError error))) {
                    call.recordSuccess();
                } else if (!control.isCancelled()) {
                    if (ReadAttempts.isFailureOfMember(error)) call.recordFailure();
                } else if (isFirst && !deadline.control().isCancelled()) {
                    call.recordOvertaken();
                }
                return outcome;
            }
        }

        private ReadOutcome<T> send(MemberImage member, ReadFence fence, QueryControl control) {
            boolean isUnresponsive = isUnresponsive(member);
            // Abandon the call early only if a responsive member becomes unresponsive and another
            // member can be tried, or the caller can do without the group.
            boolean replaceable =
                    !isUnresponsive
                            && (optional
                                    || (fence.consistency() != ReadConsistency.STRONG
                                            && group.activeMembers().size() > 1));
            boolean shortened = isUnresponsive && (optional || group.activeMembers().size() > 1);
            Deadline attemptDeadline =
                    deadline.atMost(
                            shortened && timeout.compareTo(UNRESPONSIVE_TIMEOUT) > 0
                                    ? UNRESPONSIVE_TIMEOUT
                                    : timeout);
            try {
                T result =
                        caller.call(
                                new GroupFence(group.id(), fence.epoch()),
                                member.uri(),
                                replaceable ? Needs.ANY_MEMBER : Needs.THIS_MEMBER,
                                longRunning,
                                control,
                                node -> attempt.run(node, fence, attemptDeadline));
                return new ReadOutcome.Succeeded<>(result, member);
            } catch (LynseException failed) {
                // A cancelled call says nothing about the member.
                if (control.isCancelled()) return new ReadOutcome.Failed<>(failed.error());
                caller.reportFailure(group.id(), member.uri(), failed.error());
                // With a shortened timeout, a missed deadline means that the node is unavailable,
                // not slow.
                boolean hitShortTimeout =
                        shortened && failed.error() instanceof LynseError.DeadlineExceeded;
                return new ReadOutcome.Failed<>(
                        hitShortTimeout
                                ? new LynseError.Unavailable(
                                        failed.error().message(), UNRESPONSIVE_TIMEOUT)
                                : failed.error());
            }
        }
    }

    private static ReadAttempts initialAttempts(
            ShardGroupImage group, ReadContext context, @Nullable Route route) {
        if (context.consistency() == ReadContext.Consistency.STRONG) {
            return ReadAttempts.first(Requirement.STRONG, 0);
        }
        return ReadAttempts.first(
                Requirement.CONFIRMED,
                route == null ? 0 : group.activeMembers().indexOf(route.first()));
    }

    private boolean isUnresponsive(MemberImage member) {
        return caller.failureReports().isUnresponsive(member.uri());
    }

    /**
     * Returns whether a failover may resolve the failure: another member can take over, and the
     * error is not a missing collection.
     */
    private static boolean isPromotionDue(ShardGroupImage group, LynseError failure) {
        return group.activeMembers().size() > 1 && !(failure instanceof LynseError.NotFound);
    }

    private void markUnconfirmed(ReadContext context, String staleReason) {
        context.unconfirmed(staleReason);
        counts.unconfirmed();
    }

    private LynseError toClientError(ShardGroupId group, LynseError failure) {
        return switch (failure) {
            case LynseError.NotPrimary _,
                    LynseError.StaleEpoch _,
                    LynseError.Unavailable _,
                    LynseError.NotFound _ ->
                    caller.unavailable(group, failure);
            default -> NodeCaller.withGroupName(group, new LynseException(failure)).error();
        };
    }
}
