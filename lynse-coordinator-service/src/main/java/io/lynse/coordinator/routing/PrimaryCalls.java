package io.lynse.coordinator.routing;

import io.lynse.coordinator.routing.WriteAttempts.Next;
import io.lynse.coordinator.routing.WriteAttempts.Verdict;
import io.lynse.coordinator.shardclient.EntryOutcome;
import io.lynse.coordinator.shardclient.GroupFence;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.model.Deadline;
import io.lynse.model.Lsn;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.function.Predicate;

/** Runs the retry loop of a call to a group's current primary. {@link WriteAttempts} makes the decisions. */
final class PrimaryCalls {

    /** The minimum time left for a retry after a rejection. A retry that timed out would turn a definite rejection into an unknown outcome. */
    private static final Duration ANSWER_MIN = Duration.ofMillis(100);

    private final Reach reach;
    private final ImageConfirmation confirmation;
    private final Duration patience;

    /**
     * Creates the retry loop.
     *
     * @param patience how long to retry while the write has certainly not been applied
     */
    PrimaryCalls(Reach reach, ImageConfirmation confirmation, Duration patience) {
        this.reach = reach;
        this.confirmation = confirmation;
        this.patience = patience;
    }

    /** One call to the primary, fenced by the epoch in the image. */
    interface Attempt<T> {
        T run(ShardClient node, GroupFence fence, Deadline deadline);
    }

    /**
     * Calls the primary until it succeeds or fails permanently.
     *
     * @param last selects normally retryable errors that must not be retried
     * @throws LynseException the rejection; NotFound if the target was dropped; Unavailable or Overloaded if the call was certainly not applied within the retry timeout; OutcomeUnknown at the deadline
     */
    <T> T until(ShardGroupId group, Duration attemptMax, Deadline deadline, Predicate<LynseError> last, Attempt<EntryOutcome<T>> attempt) {
        try (var request = reach.slow().begin(group)) {
            return until(group, attemptMax, deadline, last, attempt, request);
        }
    }

    private <T> T until(
            ShardGroupId group, Duration attemptMax, Deadline deadline, Predicate<LynseError> last, Attempt<EntryOutcome<T>> attempt,
            SlowRequests.Request request) {
        if (deadline.passed()) {
            throw new LynseException(new LynseError.Unavailable("the request's deadline passed before it was sent to shard group " + group + "", Duration.ofSeconds(1)));
        }
        Deadline patient = deadline.atMost(patience);
        Lsn before = Lsn.NONE;
        WriteAttempts attempts = WriteAttempts.FIRST;
        var pauses = new Pauses();
        ClusterImage image = reach.image();
        LynseError failure;
        while (true) {
            switch (attempts.next(image.group(group))) {
                case Next.Send(MemberImage primary, var epoch) -> {
                    Verdict verdict;
                    var first = new GroupFence(group, epoch);
                    if (!attempts.mayBeAppended()) before = reach.suspicions().committed(group); // no attempt has been appended yet
                    // Omit the LSN if no member has reported one. With LSN 0, any long log would reject the retry as outside its deduplication window.
                    GroupFence fence = attempts.mayBeAppended() && !before.equals(Lsn.NONE) ? first.repeating(before) : first;
                    try {
                        EntryOutcome<T> outcome = reach.call(
                                fence, primary.uri(), false, node -> attempt.run(node, fence, deadline.atMost(attemptMax)));
                        if (!(outcome instanceof EntryOutcome.Refused<T>(LynseError refusal))) return outcome.orThrow();
                        failure = refusal;
                        verdict = attempts.decided(refusal, epoch);
                    } catch (LynseException failed) {
                        failure = failed.error();
                        verdict = failure instanceof LynseError.OutcomeUnknown ? new Verdict.Again(attempts.unanswered()) : attempts.refused(failure, epoch);
                    }
                    if (!(verdict instanceof Verdict.Again(WriteAttempts next)) || last.test(failure)) throw Reach.named(group, new LynseException(failure));
                    attempts = next;
                    reach.tell(group, primary.uri(), failure);
                }
                case Next.Wait() -> {
                    String uri = image.group(group).primary().uri();
                    failure = new LynseError.Unavailable(uri + " has not joined the cluster yet", Duration.ofSeconds(1));
                    reach.suspicions().node(uri);
                }
            }
            request.failed(failure);
            // An interrupted thread stops, because it could not back off.
            boolean over = attempts.mayBeAppended() ? deadline.passed() : patient.passed();
            if (over || Thread.currentThread().isInterrupted()) throw new LynseException(atEnd(group, attempts, failure));
            if (WriteAttempts.isNotThereYet(failure)) confirmation.ask(); // the target may have been dropped without the image showing it yet
            image = reach.newerThan(image, pauses.after(failure, image.group(group).epoch()), attempts.mayBeAppended() ? deadline : patient);
            if (WriteAttempts.isGone(failure, image)) throw new LynseException(failure);
            boolean late = !attempts.mayBeAppended() && deadline.remainingNanos() < ANSWER_MIN.toNanos();
            if (late) throw new LynseException(atEnd(group, attempts, failure));
        }
    }

    private LynseError atEnd(ShardGroupId group, WriteAttempts attempts, LynseError failure) {
        if (attempts.mayBeAppended()) {
            return new LynseError.OutcomeUnknown(attempts.atDeadline(group.value()).message() + ": " + reach.reason(group, failure));
        }
        return failure instanceof LynseError.Overloaded ? failure : reach.unavailable(group, failure);
    }
}
