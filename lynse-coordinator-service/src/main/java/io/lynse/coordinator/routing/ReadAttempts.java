package io.lynse.coordinator.routing;

import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Epoch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The retry state of one read from one group.
 *
 * <p>A result that the primary serves or confirms is preferred, and the read waits while a promotion is possible. If no promotion is possible and no member has returned a confirmed result, the in-sync members are asked for their committed data. That result is marked as unconfirmed.
 *
 * @param need the confirmation that the caller requires
 * @param start the index of the first in-sync member to try
 * @param failed the number of failed attempts
 * @param asked the number of failed attempts per member
 */
public record ReadAttempts(Need need, int start, int failed, Map<MemberImage, Integer> asked) {

    public ReadAttempts {
        asked = Map.copyOf(asked);
    }

    public enum Need {
        /** Only the primary may serve the read, after all in-sync members have confirmed its epoch. There is no fallback. */
        STRONG,
        /** The primary serves the read, or an in-sync replica does with the primary's confirmation. */
        CONFIRMED
    }

    /** The next step. */
    public sealed interface Next {
        record Ask(MemberImage member, Epoch epoch) implements Next {}

        /**
         * Read without confirmation.
         *
         * @param reason the value of the {@code X-Lynse-Unconfirmed} response header
         */
        record AskUnconfirmed(MemberImage member, Epoch epoch, String reason) implements Next {}

        /** No member can be called yet. Wait briefly for a newer image. */
        record Wait() implements Next {}
    }

    public static ReadAttempts first(Need need, int start) {
        return new ReadAttempts(need, need == Need.STRONG ? 0 : start, 0, Map.of());
    }

    /**
     * Records a failed attempt.
     *
     * @param member the member that failed, or null if none could be called
     */
    public ReadAttempts after(@Nullable MemberImage member) {
        var more = new HashMap<>(asked);
        if (member != null) more.merge(member, 1, Integer::sum);
        return new ReadAttempts(need, start, failed + 1, more);
    }

    /**
     * Returns the next step.
     *
     * @param group the group in the latest image
     * @param silent tests whether a member missed its last probe; such members are tried last
     * @param noPromotion why no promotion is possible, or empty if one may happen
     */
    public Next next(ShardGroupImage group, Predicate<MemberImage> silent, Optional<String> noPromotion) {
        List<MemberImage> members = askable(group, silent);
        if (members.isEmpty()) return new Next.Wait();
        members.sort(Comparator.comparing(member -> asked.getOrDefault(member, 0)));
        if (need != Need.STRONG && noPromotion.isPresent()) {
            List<MemberImage> there = members.stream().anyMatch(silent.negate()) ? members.stream().filter(silent.negate()).toList() : members;
            // Each of these members has already failed to return a confirmed result.
            if (there.stream().allMatch(asked::containsKey)) return new Next.AskUnconfirmed(there.getFirst(), group.epoch(), noPromotion.get());
        }
        return new Next.Ask(members.getFirst(), group.epoch());
    }

    /** Returns whether all eligible members have been tried equally often. */
    public boolean isRound(ShardGroupImage group) {
        int members = askable(group, _ -> false).size();
        return members == 0 || failed % members == 0;
    }

    /** Returns whether another attempt may succeed. A client error is never retried. Overload, timeouts and internal errors are retried until every member has been tried. A sole member gets a second attempt after a timeout, because its response may have been lost. */
    public boolean mayGoBetter(ShardGroupImage group, LynseError failure) {
        return switch (failure) {
            case LynseError.NotPrimary _, LynseError.StaleEpoch _, LynseError.Unavailable _ -> true;
            case LynseError.NotFound _ -> WriteAttempts.isNotThereYet(failure);
            case LynseError.Overloaded _, LynseError.Internal _ -> failed < askable(group, _ -> false).size();
            case LynseError.DeadlineExceeded _ -> failed < tooSlowMax(group);
            default -> false;
        };
    }

    /** Returns whether a timeout of the next attempt would end the read. */
    public boolean isLast(ShardGroupImage group) {
        return failed + 1 >= tooSlowMax(group);
    }

    private int tooSlowMax(ShardGroupImage group) {
        return Math.max(2, askable(group, _ -> false).size());
    }

    private List<MemberImage> askable(ShardGroupImage group, Predicate<MemberImage> silent) {
        var members = new ArrayList<>(need == Need.STRONG ? List.of(group.primary()) : group.activeMembers());
        Collections.rotate(members, -start);
        members.removeIf(member -> !member.bound());
        members.sort(Comparator.comparing(silent::test));
        return members;
    }
}
