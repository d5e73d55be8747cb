package io.lynse.shard.replication;

import io.lynse.model.cluster.Lsn;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The client writes that are waiting for their entry to be applied. Owned by one {@link Primary}.
 */
final class PendingWrites {

    private record Waiter(long request, long deadlineNanos) {}

    private final TreeMap<Lsn, List<Waiter>> byEntry = new TreeMap<>();

    void add(Lsn entry, long request, long deadlineNanos) {
        byEntry.computeIfAbsent(entry, _ -> new ArrayList<>())
                .add(new Waiter(request, deadlineNanos));
    }

    void onApplied(Lsn entry, Outcome outcome, Effects out) {
        List<Waiter> waiters = byEntry.remove(entry);
        if (waiters != null) {
            waiters.forEach(
                    waiter -> out.reply(waiter.request, new RequestResult.Written(entry, outcome)));
        }
    }

    /** Replies with an unknown outcome to each write whose deadline has passed. */
    void expire(long now, Effects out) {
        byEntry.values()
                .forEach(waiters ->
                        waiters.removeIf(waiter -> {
                            if (waiter.deadlineNanos - now > 0) return false;
                            out.reply(
                                    waiter.request,
                                    new RequestResult.Unknown(
                                            "the write was not confirmed in time"));
                            return true;
                        }));
        byEntry.values().removeIf(List::isEmpty);
    }

    void abandonAll(String reason, Effects out) {
        byEntry.values()
                .forEach(waiters ->
                        waiters.forEach(waiter ->
                                out.reply(waiter.request, new RequestResult.Unknown(reason))));
        byEntry.clear();
    }
}
