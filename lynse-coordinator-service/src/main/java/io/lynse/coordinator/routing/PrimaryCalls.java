package io.lynse.coordinator.routing;

import io.lynse.coordinator.routing.WriteAttempts.Next;
import io.lynse.coordinator.routing.WriteAttempts.Verdict;
import io.lynse.coordinator.shardclient.InFlightCalls.Needs;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.data.EntryOutcome;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Runs the retry loop of a call to a group's current primary. {@link WriteAttempts} makes the
 * decisions.
 */
final class PrimaryCalls {

    /**
     * The minimum time left for a retry after a rejection. A retry that timed out would turn a
     * definite rejection into an unknown outcome.
     */
    private static final Duration ATTEMPT_TIME_MIN = Duration.ofMillis(100);

    /**
     * The pause of a sealed write, unless a newer image arrives. Every attempt appends an entry,
     * which shortens the deduplication window of other writes.
     */
    private static final Duration SEALED_DELAY = Duration.ofSeconds(1);

    private final NodeCaller caller;
    private final ImageRefresher refresher;
    private final Duration retryTimeout;

    /**
     * Creates the retry loop.
     *
     * @param retryTimeout how long to retry while the write has certainly not been applied
     */
    PrimaryCalls(NodeCaller caller, ImageRefresher refresher, Duration retryTimeout) {
        this.caller = caller;
        this.refresher = refresher;
        this.retryTimeout = retryTimeout;
    }

    /** One call to the primary, fenced by the epoch in the image. */
    interface Attempt<T> {
        T run(ShardClient node, GroupFence fence, Deadline deadline);
    }

    /**
     * Calls the primary until it succeeds or fails permanently.
     *
     * @param isFinal selects normally retryable errors that must not be retried
     * @throws LynseException the rejection; NotFound if the target was dropped; Unavailable or
     *     Overloaded if the call was certainly not applied within the retry timeout; OutcomeUnknown
     *     at the deadline
     */
    <T> T callWithRetry(
            ShardGroupId group,
            Needs needs,
            Duration attemptTimeout,
            Deadline deadline,
            Predicate<LynseError> isFinal,
            Attempt<EntryOutcome<T>> attempt) {
        try (var request = caller.slowRequestLog().begin(group)) {
            return callWithRetry(
                    null, group, needs, attemptTimeout, deadline, isFinal, attempt, request);
        }
    }

    /**
     * Like {@link #callWithRetry}, for a client's write to one generation of a collection.
     *
     * @throws LynseException also Sealed, if the write may move to the next generation
     */
    <T> T writeWithRetry(
            GenerationWrite write,
            ShardGroupId group,
            Duration attemptTimeout,
            Deadline deadline,
            Attempt<EntryOutcome<T>> attempt) {
        try (var request = caller.slowRequestLog().begin(group)) {
            return callWithRetry(
                    write,
                    group,
                    Needs.ACTIVE_MEMBERS,
                    attemptTimeout,
                    deadline,
                    _ -> false,
                    attempt,
                    request);
        }
    }

    private <T> T callWithRetry(
            @Nullable GenerationWrite write,
            ShardGroupId group,
            Needs needs,
            Duration attemptTimeout,
            Deadline deadline,
            Predicate<LynseError> isFinal,
            Attempt<EntryOutcome<T>> attempt,
            SlowRequestLog.Request request) {
        if (deadline.passed()) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "the request's deadline passed before it was sent to shard group "
                                    + group
                                    + "",
                            Duration.ofSeconds(1)));
        }
        Deadline retryDeadline = deadline.atMost(retryTimeout);
        Lsn committedBefore = Lsn.NONE;
        WriteAttempts attempts = WriteAttempts.FIRST;
        var backoff = new Backoff();
        ClusterImage image = caller.image();
        LynseError failure;
        while (true) {
            if (write != null && write.movesWithoutAttempt(attempts, image)) {
                throw new LynseException(sealed(write));
            }
            if (needs == Needs.ACTIVE_MEMBERS) {
                image =
                        awaitAdmission(
                                group,
                                image,
                                attempts,
                                attempts.mayBeAppended() ? deadline : retryDeadline,
                                request);
            }
            switch (attempts.next(image.group(group))) {
                case Next.Send(MemberImage primary, var epoch) -> {
                    Verdict verdict;
                    var baseFence = new GroupFence(group, epoch);
                    // No attempt has been appended yet.
                    if (!attempts.mayBeAppended()) {
                        committedBefore = caller.failureReports().committedLsn(group);
                    }
                    // Omit the LSN if no member has reported one. With LSN 0, any long log would
                    // reject the retry as outside its deduplication window.
                    GroupFence fence =
                            attempts.mayBeAppended() && !committedBefore.equals(Lsn.NONE)
                                    ? baseFence.asRetry(committedBefore)
                                    : baseFence;
                    try {
                        EntryOutcome<T> outcome =
                                caller.call(
                                        fence,
                                        primary.uri(),
                                        needs,
                                        node ->
                                                attempt.run(
                                                        node,
                                                        fence,
                                                        deadline.atMost(attemptTimeout)));
                        if (!(outcome instanceof EntryOutcome.Rejected<T>(LynseError rejection))) {
                            return outcome.orThrow();
                        }
                        if (write != null && write.movesAfter(rejection, image)) {
                            failure = sealed(write);
                            verdict = new Verdict.Failed(failure);
                        } else {
                            failure = rejection;
                            verdict = attempts.onApplyFailed(rejection, epoch);
                        }
                    } catch (LynseException failed) {
                        failure = failed.error();
                        verdict =
                                failure instanceof LynseError.OutcomeUnknown
                                        ? new Verdict.Retry(attempts.onUnknownOutcome())
                                        : attempts.onRejected(failure, epoch);
                    }
                    if (!(verdict instanceof Verdict.Retry(WriteAttempts next))
                            || isFinal.test(failure)) {
                        throw NodeCaller.withGroupName(group, new LynseException(failure));
                    }
                    attempts = next;
                    caller.reportFailure(group, primary.uri(), failure);
                }
                case Next.Wait() -> {
                    String uri = image.group(group).primary().uri();
                    failure =
                            new LynseError.Unavailable(
                                    uri + " has not joined the cluster yet", Duration.ofSeconds(1));
                    caller.failureReports().reportNode(uri);
                }
            }
            request.recordFailure(failure);
            // An interrupted thread stops, because it could not back off.
            boolean expired = attempts.mayBeAppended() ? deadline.passed() : retryDeadline.passed();
            if (expired || Thread.currentThread().isInterrupted()) {
                throw new LynseException(finalError(group, attempts, failure));
            }
            // The target may have been dropped or replaced without the image showing it yet.
            if (WriteAttempts.isSealedOrMissing(failure)) refresher.requestRefresh();
            image =
                    caller.awaitNewer(
                            image,
                            write != null && write.awaitsNewerImage(failure, image)
                                    ? SEALED_DELAY
                                    : backoff.nextDelay(failure, image.group(group).epoch()),
                            attempts.mayBeAppended() ? deadline : retryDeadline);
            throwIfDropped(write, failure, image);
            boolean tooLateToRetry =
                    !attempts.mayBeAppended()
                            && deadline.remainingNanos() < ATTEMPT_TIME_MIN.toNanos();
            if (tooLateToRetry) throw new LynseException(finalError(group, attempts, failure));
        }
    }

    private static LynseError sealed(GenerationWrite write) {
        return new LynseError.Sealed(write.collection().id());
    }

    private static void throwIfDropped(
            @Nullable GenerationWrite write, LynseError failure, ClusterImage image) {
        if (write == null) {
            if (WriteAttempts.isDropped(failure, image)) throw new LynseException(failure);
        } else if (write.isDropped(failure, image)) {
            throw new LynseException(
                    new LynseError.NotFound("collection", write.collection().id().toString()));
        }
    }

    /**
     * Waits until enough members respond to commit a write, and returns the image at that time.
     *
     * @throws LynseException after {@link WriteAdmission#WAIT_MAX}: Unavailable, or OutcomeUnknown
     *     if an earlier attempt may have been appended
     */
    private ClusterImage awaitAdmission(
            ShardGroupId group,
            ClusterImage known,
            WriteAttempts attempts,
            Deadline deadline,
            SlowRequestLog.Request request) {
        Deadline wait = deadline.atMost(WriteAdmission.WAIT_MAX);
        ClusterImage image = known;
        while (true) {
            Optional<LynseError> rejection = caller.writeRejection(image, group);
            if (rejection.isEmpty()) return image;
            request.recordFailure(rejection.get());
            // An attempt just before the deadline could time out, with an unknown outcome.
            if (wait.remainingNanos() < 2 * ATTEMPT_TIME_MIN.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                throw new LynseException(
                        attempts.mayBeAppended()
                                ? unknownOutcome(group, attempts, rejection.get())
                                : rejection.get());
            }
            image = caller.awaitNewer(image, ATTEMPT_TIME_MIN, wait);
        }
    }

    private static LynseError unknownOutcome(
            ShardGroupId group, WriteAttempts attempts, LynseError cause) {
        return new LynseError.OutcomeUnknown(
                cause.message()
                        + ". The outcome is unknown: "
                        + attempts.deadlineError(group.value()).message(),
                cause.code());
    }

    private LynseError finalError(ShardGroupId group, WriteAttempts attempts, LynseError failure) {
        if (attempts.mayBeAppended()) {
            return new LynseError.OutcomeUnknown(
                    attempts.deadlineError(group.value()).message()
                            + ": "
                            + caller.reason(group, failure),
                    failure.code());
        }
        return failure instanceof LynseError.Overloaded
                ? failure
                : caller.unavailable(group, failure);
    }
}
