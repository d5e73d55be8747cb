package io.lynse.shard.owner;

import io.lynse.wire.v1.Departure;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes stopping metadata owners shut down one at a time. If two of three owners are down, there is no quorum and no replica can be promoted.
 *
 * <p>Each owner announces that it is waiting, and allows time for owners that checked earlier to announce their own decision. It stops when all other owners are up and none is ahead of it. If a machine pauses at that moment, two owners may stop together. Promotions are then delayed, as they would be without this class.
 */
final class Turn {

    private static final Logger log = LoggerFactory.getLogger(Turn.class);

    private static final Duration LOOK = Duration.ofMillis(200);

    private final OtherOwners others;
    private volatile Departure state = Departure.STAYS;

    Turn(OtherOwners others) {
        this.others = others;
    }

    Departure state() {
        return state;
    }

    /** Returns whether, according to their reports, the other owners can continue without this one. */
    static boolean hasCome(OwnerReport here, Map<Owner, Optional<OwnerReport>> answers) {
        return answers.values().stream().allMatch(answer -> answer.isPresent() && isThere(answer.get()) && !goesBefore(answer.get(), here));
    }

    private static boolean isThere(OwnerReport other) {
        return !other.getClosed() && other.hasLeader();
    }

    /** Announces that this owner is stopping, whether or not it waited, so that no other owner transfers leadership to it. */
    void go() {
        state = Departure.GOES;
    }

    /** Returns the other owners that could take over leadership. */
    List<Owner> heirs(OwnerReport here) {
        return heirs(others.ask(here));
    }

    /** Includes owners that are waiting to stop, because they stay up until this one is back. */
    static List<Owner> heirs(Map<Owner, Optional<OwnerReport>> answers) {
        return answers.entrySet().stream()
                .filter(answer -> answer.getValue().filter(other -> isThere(other) && other.getDeparture() != Departure.GOES).isPresent())
                .map(Map.Entry::getKey).toList();
    }

    private static boolean goesBefore(OwnerReport other, OwnerReport here) {
        return switch (other.getDeparture()) {
            case GOES -> true;
            case WAITS -> other.getNodeId().compareTo(here.getNodeId()) < 0;
            case STAYS, UNRECOGNIZED -> false;
        };
    }

    /**
     * Blocks until this owner may stop, or until the wait is aborted.
     *
     * @param here supplies this owner's report at every poll
     * @param enough returns true to stop waiting
     */
    void await(Supplier<OwnerReport> here, BooleanSupplier enough) {
        state = Departure.WAITS;
        try {
            // Wait longer than a round of queries. Any owner that did not see this node waiting has announced its own shutdown by then.
            Thread.sleep(OtherOwners.ANSWER.multipliedBy(here.get().getOwnersCount()));
            Map<Owner, Optional<OwnerReport>> answers = others.ask(here.get());
            while (!hasCome(here.get(), answers) && !enough.getAsBoolean()) {
                Thread.sleep(LOOK);
                answers = others.ask(here.get());
            }
            if (!hasCome(here.get(), answers)) log.atWarn().addKeyValue("others", told(answers)).log("stopping although other metadata owners are unavailable");
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
        state = Departure.GOES;
    }

    private static Map<String, String> told(Map<Owner, Optional<OwnerReport>> answers) {
        return answers.entrySet().stream().collect(Collectors.toMap(
                other -> other.getKey().getAddress(), other -> other.getValue().map(report -> isThere(report) ? report.getDeparture().name() : "no leader known").orElse("unresponsive")));
    }
}
