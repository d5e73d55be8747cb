package io.lynse.coordinator.routing;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.ReadAttempts.Need;
import io.lynse.coordinator.routing.ReadAttempts.Next;
import io.lynse.coordinator.shardclient.GroupFence;
import io.lynse.coordinator.shardclient.ReadFence;
import io.lynse.coordinator.shardclient.ReadFence.Confirmation;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import io.lynse.model.Epoch;
import io.lynse.model.Reading;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Runs the retry loop of a read from one group. {@link ReadAttempts} makes the decisions. */
final class GroupReads {

    /** The timeout for a member that missed its last probe, so that it does not delay trying the others. */
    private static final Duration SILENT_MAX = Duration.ofSeconds(1);

    private final Reach reach;
    private final MetadataAuthority authority;
    private final ImageConfirmation confirmation;
    private final Patience patience;
    private final ReadCounts counts = new ReadCounts();

    GroupReads(Reach reach, MetadataAuthority authority, ImageConfirmation confirmation, Patience patience) {
        this.reach = reach;
        this.authority = authority;
        this.confirmation = confirmation;
        this.patience = patience;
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
     * @throws LynseException a member's error; NotFound if the collection was dropped; Unavailable, with the group's name, if no member responds
     */
    <T> T read(ShardGroupId id, AttemptMax attemptMax, Reading reading, Deadline deadline, Attempt<T> attempt) {
        try (var request = reach.slow().begin(id)) {
            return read(id, attemptMax, reading, deadline, attempt, request);
        }
    }

    private <T> T read(ShardGroupId id, AttemptMax attemptMax, Reading reading, Deadline deadline, Attempt<T> attempt, SlowRequests.Request request) {
        ClusterImage image = reach.image();
        ReadAttempts attempts = first(image.group(id), reading);
        var pauses = new Pauses();
        Epoch begun = image.group(id).epoch();
        Deadline alone = deadline.atMost(patience.reads());
        Deadline promoted = deadline.atMost(patience.promotion());
        while (true) {
            ShardGroupImage group = image.group(id);
            Duration most = attempts.isLast(group) ? attemptMax.last() : attemptMax.usual();
            LynseError failure;
            MemberImage asked = null;
            switch (attempts.next(group, this::silent, confirmation.whyNoPromotion())) {
                case Next.Ask(MemberImage member, Epoch epoch) -> {
                    asked = member;
                    Confirmation by = attempts.need() == Need.STRONG ? Confirmation.ALL : Confirmation.PRIMARY;
                    switch (ask(group, member, new ReadFence(id, epoch, by), most, deadline, attempt)) {
                        case Outcome.Answered<T>(T answer) -> {
                            if (by == Confirmation.PRIMARY) authority.ownersHealth().whyImageMayBeOld().ifPresent(why -> tell(reading, why));
                            return answer;
                        }
                        case Outcome.Failed<T>(LynseError error) -> failure = error;
                    }
                }
                case Next.AskUnconfirmed(MemberImage member, Epoch epoch, String reason) -> {
                    asked = member;
                    switch (ask(group, member, new ReadFence(id, epoch, Confirmation.NONE), most, deadline, attempt)) {
                        case Outcome.Answered<T>(T answer) -> {
                            tell(reading, "shard group " + id + ": " + reason);
                            return answer;
                        }
                        case Outcome.Failed<T>(LynseError error) -> failure = error;
                    }
                }
                case Next.Wait() -> {
                    failure = new LynseError.Unavailable(group.primary().uri() + " has not joined the cluster yet", Duration.ofSeconds(1));
                    reach.suspicions().node(group.primary().uri());
                }
            }
            request.failed(failure);
            attempts = attempts.after(asked);
            // A newly promoted primary may be the only in-sync member and may not know of its promotion yet, so allow it the promotion timeout. An interrupted thread stops, because it could not back off.
            boolean followed = !group.epoch().equals(begun);
            Deadline last = followed || isPromotionDue(group, failure) ? promoted : alone;
            if (failure instanceof LynseError.DeadlineExceeded) last = deadline; // a slow member is still alive, so use the full deadline
            boolean over = last.passed() || Thread.currentThread().isInterrupted();
            if (over || !attempts.mayGoBetter(group, failure)) throw new LynseException(told(id, failure));
            confirmation.ask();
            counts.retried();
            // Back off only after every member has been tried.
            image = attempts.isRound(group) ? reach.newerThan(image, pauses.after(failure, group.epoch()), last) : reach.image();
            if (WriteAttempts.isGone(failure, image)) throw new LynseException(failure);
        }
    }

    private sealed interface Outcome<T> {
        record Answered<T>(T answer) implements Outcome<T> {}

        record Failed<T>(LynseError error) implements Outcome<T> {}
    }

    private <T> Outcome<T> ask(ShardGroupImage group, MemberImage member, ReadFence fence, Duration attemptMax, Deadline deadline, Attempt<T> attempt) {
        boolean silent = silent(member);
        // Abandon the call early only if a responsive member becomes unresponsive and another member can be tried.
        boolean replaceable = !silent && fence.confirmation() != Confirmation.ALL && group.activeMembers().size() > 1;
        boolean hurried = silent && group.activeMembers().size() > 1;
        Deadline within = deadline.atMost(hurried && attemptMax.compareTo(SILENT_MAX) > 0 ? SILENT_MAX : attemptMax);
        try {
            T answer = reach.call(new GroupFence(group.id(), fence.epoch()), member.uri(), replaceable, node -> attempt.run(node, fence, within));
            counts.answered(member.equals(group.primary()));
            return new Outcome.Answered<>(answer);
        } catch (LynseException failed) {
            reach.tell(group.id(), member.uri(), failed.error());
            // With a shortened timeout, a missed deadline means that the node is unavailable, not slow.
            boolean cut = hurried && failed.error() instanceof LynseError.DeadlineExceeded;
            return new Outcome.Failed<>(cut ? new LynseError.Unavailable(failed.error().message(), SILENT_MAX) : failed.error());
        }
    }

    private static ReadAttempts first(ShardGroupImage group, Reading reading) {
        if (reading.consistency() == Reading.Consistency.STRONG) return ReadAttempts.first(Need.STRONG, 0);
        boolean spread = reading.from() == Reading.From.ANY;
        return ReadAttempts.first(Need.CONFIRMED, spread ? ThreadLocalRandom.current().nextInt(group.activeMembers().size()) : 0);
    }

    private boolean silent(MemberImage member) {
        return reach.suspicions().silent(member.uri());
    }

    /** Returns whether a failover may resolve the failure: another member can take over, and the error is not a missing collection. */
    private static boolean isPromotionDue(ShardGroupImage group, LynseError failure) {
        return group.activeMembers().size() > 1 && !(failure instanceof LynseError.NotFound);
    }

    private void tell(Reading reading, String why) {
        reading.unconfirmed(why);
        counts.unconfirmed();
    }

    private LynseError told(ShardGroupId group, LynseError failure) {
        return switch (failure) {
            case LynseError.NotPrimary _, LynseError.StaleEpoch _, LynseError.Unavailable _, LynseError.NotFound _ -> reach.unavailable(group, failure);
            default -> Reach.named(group, new LynseException(failure)).error();
        };
    }
}
