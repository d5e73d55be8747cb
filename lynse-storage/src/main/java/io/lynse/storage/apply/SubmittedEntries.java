package io.lynse.storage.apply;

import io.lynse.error.LynseException;
import io.lynse.model.Lsn;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.entry.WriteId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Tracks the locally submitted entries that are not applied yet, with their futures. Guarded by the lock of {@link ApplyThread}, except for {@link #inFlight} and the completion of futures, which happen outside the lock. */
final class SubmittedEntries {

    private final QueueBudget budget;
    private final ArrayDeque<Submitted> waiting = new ArrayDeque<>(); // ascending by LSN
    private final Map<WriteId, Submitted> inFlight = new ConcurrentHashMap<>();

    SubmittedEntries(QueueBudget budget) {
        this.budget = budget;
    }

    /** Returns the entry with this write id, or null if there is none. Thread-safe. */
    @Nullable Submitted inFlight(WriteId id) {
        return inFlight.get(id);
    }

    /** Adds an entry, whose LSN must be higher than all others. */
    void add(Submitted entry) {
        waiting.add(entry);
        if (!entry.decoded().writeId().equals(WriteId.NONE)) inFlight.put(entry.decoded().writeId(), entry);
    }

    /** Removes and returns the first entry if it has this LSN. Returns null if that entry was not submitted locally. */
    @Nullable Submitted take(Lsn lsn) {
        Submitted first = waiting.peekFirst();
        return first != null && first.lsn().equals(lsn) ? waiting.removeFirst() : null;
    }

    /** Removes and returns the entries from this LSN on. */
    List<Submitted> takeFrom(Lsn lsn) {
        List<Submitted> taken = waiting.stream().filter(entry -> entry.lsn().compareTo(lsn) >= 0).toList();
        waiting.removeIf(entry -> entry.lsn().compareTo(lsn) >= 0);
        return taken;
    }

    /** Completes an entry that was removed. */
    void applied(Submitted entry, Applied result) {
        forget(entry);
        entry.result().complete(result);
    }

    /** Fails an entry that was removed or never added. */
    void failed(Submitted entry, LynseException why) {
        forget(entry);
        entry.result().completeExceptionally(why);
    }

    /** Releases an entry whose result is now in the deduplication table or will never be known. */
    private void forget(Submitted entry) {
        inFlight.remove(entry.decoded().writeId(), entry);
        budget.release(entry.bytes());
    }
}
