package io.lynse.coordinator.routing;

import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The retry state of one read from one group.
 *
 * <p>A result that the primary serves or confirms is preferred, and the read waits while a
 * promotion is possible. If no promotion is possible and no member has returned a confirmed result,
 * the in-sync members are asked for their committed data. That result is marked as unconfirmed.
 *
 * @param requirement the confirmation that the caller requires
 * @param start the index of the first in-sync member to try
 * @param failed the number of failed attempts
 * @param failuresByMember the number of failed attempts per member
 */
public record ReadAttempts(
        Requirement requirement,
        int start,
        int failed,
        Map<MemberImage, Integer> failuresByMember) {

    public ReadAttempts {
        failuresByMember = Map.copyOf(failuresByMember);
    }

    public enum Requirement {
        /**
         * Only the primary may serve the read, after all in-sync members have confirmed its epoch.
         * There is no fallback.
         */
        STRONG,
        /**
         * The primary serves the read, or an in-sync replica does with the primary's confirmation.
         */
        CONFIRMED
    }

    /** The next step. */
    public sealed interface Next {
        record Read(MemberImage member, Epoch epoch) implements Next {}

        /**
         * Read without confirmation.
         *
         * @param reason the value of the {@code X-Lynse-Unconfirmed} response header
         */
        record ReadUnconfirmed(MemberImage member, Epoch epoch, String reason) implements Next {}

        /** No member can be called yet. Wait briefly for a newer image. */
        record Wait() implements Next {}
    }

    public static ReadAttempts first(Requirement requirement, int start) {
        return new ReadAttempts(
                requirement, requirement == Requirement.STRONG ? 0 : start, 0, Map.of());
    }

    /**
     * Records a failed attempt.
     *
     * @param member the member that failed, or null if none could be called
     */
    public ReadAttempts afterFailure(@Nullable MemberImage member) {
        var counts = new HashMap<>(failuresByMember);
        if (member != null) counts.merge(member, 1, Integer::sum);
        return new ReadAttempts(requirement, start, failed + 1, counts);
    }

    /**
     * Returns the next step.
     *
     * @param group the group in the latest image
     * @param unresponsive tests whether a member missed its last probe; such members are tried last
     * @param noPromotion why no promotion is possible, or empty if one may happen
     */
    public Next next(
            ShardGroupImage group,
            Predicate<MemberImage> unresponsive,
            Optional<String> noPromotion) {
        List<MemberImage> members = eligibleMembers(group, unresponsive);
        if (members.isEmpty()) return new Next.Wait();
        members.sort(Comparator.comparing(member -> failuresByMember.getOrDefault(member, 0)));
        if (requirement != Requirement.STRONG && noPromotion.isPresent()) {
            List<MemberImage> preferred =
                    members.stream().anyMatch(unresponsive.negate())
                            ? members.stream().filter(unresponsive.negate()).toList()
                            : members;
            // Each of these members has already failed to return a confirmed result.
            if (preferred.stream().allMatch(failuresByMember::containsKey)) {
                return new Next.ReadUnconfirmed(
                        preferred.getFirst(), group.epoch(), noPromotion.get());
            }
        }
        return new Next.Read(members.getFirst(), group.epoch());
    }

    /** Returns whether all eligible members have been tried equally often. */
    public boolean isRoundComplete(ShardGroupImage group) {
        int members = eligibleMembers(group, _ -> false).size();
        return members == 0 || failed % members == 0;
    }

    /**
     * Returns whether another attempt may succeed. A client error is never retried. Overload,
     * timeouts and internal errors are retried until every member has been tried. A sole member
     * gets a second attempt after a timeout, because its response may have been lost.
     */
    public boolean isRetryable(ShardGroupImage group, LynseError failure) {
        return switch (failure) {
            case LynseError.NotPrimary _,
                    LynseError.StaleEpoch _,
                    LynseError.Unavailable _,
                    LynseError.Sealed _ ->
                    true;
            case LynseError.NotFound _ -> WriteAttempts.isMissingFromGroup(failure);
            case LynseError.Overloaded _, LynseError.Internal _ ->
                    failed < eligibleMembers(group, _ -> false).size();
            case LynseError.DeadlineExceeded _ -> failed < maxTimeouts(group);
            default -> false;
        };
    }

    /** Returns whether the next read should avoid the member that returned this error. */
    static boolean isFailureOfMember(LynseError failure) {
        return switch (failure) {
            case LynseError.NotPrimary _,
                    LynseError.StaleEpoch _,
                    LynseError.Unavailable _,
                    LynseError.Overloaded _,
                    LynseError.Internal _,
                    LynseError.DeadlineExceeded _ ->
                    true;
            default -> false;
        };
    }

    /** Returns whether a timeout of the next attempt would end the read. */
    public boolean isLastAttempt(ShardGroupImage group) {
        return failed + 1 >= maxTimeouts(group);
    }

    private int maxTimeouts(ShardGroupImage group) {
        return Math.max(2, eligibleMembers(group, _ -> false).size());
    }

    private List<MemberImage> eligibleMembers(
            ShardGroupImage group, Predicate<MemberImage> unresponsive) {
        var members =
                new ArrayList<>(
                        requirement == Requirement.STRONG
                                ? List.of(group.primary())
                                : group.activeMembers());
        Collections.rotate(members, -start);
        members.removeIf(member -> !member.bound());
        members.sort(Comparator.comparing(unresponsive::test));
        return members;
    }
}
