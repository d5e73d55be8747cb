package io.lynse.coordinator.write;

import io.lynse.error.LynseError;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Decides which rows of a request are sent to the next generation of its collection.
 *
 * @param finished the parts whose outcome is reported to the client
 * @param moved the parts that the replaced generation certainly never applies
 */
public record Resend(List<PartOutcome> finished, List<PartOutcome> moved) {

    /**
     * Classifies the parts that were sent to one generation.
     *
     * <p>The rows of a request with a key move only if every other part has its final outcome.
     * Otherwise a retry could move more rows, and the new groups would reject its different parts.
     *
     * @param outcomes Sealed marks a part that may move, as {@code GenerationWrite} has decided
     */
    public static Resend of(List<PartOutcome> outcomes, boolean keyed) {
        var finished = new ArrayList<PartOutcome>();
        var moved = new ArrayList<PartOutcome>();
        for (PartOutcome outcome : outcomes) {
            (outcome.error() instanceof LynseError.Sealed ? moved : finished).add(outcome);
        }
        var resend = new Resend(finished, moved);
        if (!keyed || finished.stream().allMatch(Resend::isFinal)) return resend;
        return new Resend(
                resend.failedWith(
                        new LynseError.Unavailable(
                                "the collection has switched to its new shards, and one of its"
                                        + " previous shard groups has not confirmed the request;"
                                        + " retry with the same key",
                                LynseError.Sealed.RETRY_AFTER)),
                List.of());
    }

    /** Returns the positions of the moved rows in the request, ascending. */
    public int[] rows() {
        return moved.stream()
                .flatMapToInt(outcome -> Arrays.stream(outcome.part().rows()))
                .sorted()
                .toArray();
    }

    /** Returns the outcomes of all parts if the moved rows cannot be sent. */
    public List<PartOutcome> failedWith(LynseError error) {
        var all = new ArrayList<>(finished);
        moved.forEach(outcome -> all.add(new PartOutcome(outcome.part(), error)));
        return all;
    }

    /** Returns whether a retry of the part gets the same outcome. */
    private static boolean isFinal(PartOutcome outcome) {
        return switch (outcome.error()) {
            case null -> true;
            case LynseError.Unavailable _,
                    LynseError.Overloaded _,
                    LynseError.NotPrimary _,
                    LynseError.StaleEpoch _,
                    LynseError.DeadlineExceeded _ ->
                    false;
            default -> outcome.status() == PartOutcome.Status.REFUSED;
        };
    }
}
