package io.lynse.shard.metadata;

import io.lynse.wire.v1.Departure;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerReport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Makes stopping metadata owners shut down one at a time. If two of three owners are down, there is
 * no quorum and no replica can be promoted.
 *
 * <p>Each owner announces that it is waiting, and allows time for owners that checked earlier to
 * announce their own decision. It stops when all other owners are up and none is ahead of it. If a
 * machine pauses at that moment, two owners may stop together. Promotions are then delayed, as they
 * would be without this class.
 */
final class ShutdownOrder {

    private static final Logger log = LoggerFactory.getLogger(ShutdownOrder.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final OwnerPeers peers;
    private volatile Departure state = Departure.STAYS;

    ShutdownOrder(OwnerPeers peers) {
        this.peers = peers;
    }

    Departure state() {
        return state;
    }

    /**
     * Returns whether, according to their reports, the other owners can continue without this one.
     */
    static boolean mayStop(OwnerReport local, Map<Owner, Optional<OwnerReport>> reports) {
        return reports.values().stream()
                .allMatch(entry ->
                        entry.isPresent()
                                && isAvailable(entry.get())
                                && !stopsBefore(entry.get(), local));
    }

    private static boolean isAvailable(OwnerReport other) {
        return !other.getClosed() && other.hasLeader();
    }

    /**
     * Announces that this owner is stopping, whether or not it waited, so that no other owner
     * transfers leadership to it.
     */
    void markStopping() {
        state = Departure.GOES;
    }

    /** Returns the other owners that could take over leadership. */
    List<Owner> successors(OwnerReport local) {
        return successors(peers.query(local));
    }

    /** Includes owners that are waiting to stop, because they stay up until this one is back. */
    static List<Owner> successors(Map<Owner, Optional<OwnerReport>> reports) {
        return reports.entrySet().stream()
                .filter(entry ->
                        entry.getValue()
                                .filter(other ->
                                        isAvailable(other)
                                                && other.getDeparture() != Departure.GOES)
                                .isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean stopsBefore(OwnerReport other, OwnerReport local) {
        return switch (other.getDeparture()) {
            case GOES -> true;
            case WAITS -> other.getNodeId().compareTo(local.getNodeId()) < 0;
            case STAYS, UNRECOGNIZED -> false;
        };
    }

    /**
     * Blocks until this owner may stop, or until the wait is aborted.
     *
     * @param local supplies this owner's report at every poll
     * @param shouldAbort returns true to stop waiting
     */
    void await(Supplier<OwnerReport> local, BooleanSupplier shouldAbort) {
        state = Departure.WAITS;
        try {
            // Wait longer than a round of queries. Any owner that did not see this node waiting has
            // announced its own shutdown by then.
            Thread.sleep(OwnerPeers.RESPONSE_TIMEOUT.multipliedBy(local.get().getOwnersCount()));
            Map<Owner, Optional<OwnerReport>> reports = peers.query(local.get());
            while (!mayStop(local.get(), reports) && !shouldAbort.getAsBoolean()) {
                Thread.sleep(POLL_INTERVAL);
                reports = peers.query(local.get());
            }
            if (!mayStop(local.get(), reports)) {
                log.atWarn()
                        .addKeyValue("others", describePeers(reports))
                        .log("stopping although other metadata owners are unavailable");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        state = Departure.GOES;
    }

    private static Map<String, String> describePeers(Map<Owner, Optional<OwnerReport>> reports) {
        return reports.entrySet().stream()
                .collect(
                        Collectors.toMap(
                                other -> other.getKey().getAddress(),
                                other ->
                                        other.getValue()
                                                .map(report ->
                                                        isAvailable(report)
                                                                ? report.getDeparture().name()
                                                                : "no leader known")
                                                .orElse("unresponsive")));
    }
}
