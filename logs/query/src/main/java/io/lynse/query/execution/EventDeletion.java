package io.lynse.query.execution;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;

import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.DeletionEntry;
import io.lynse.query.api.DeletionOutcome;
import io.lynse.query.api.DeletionTarget;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryShard;
import io.lynse.query.budget.QueryBudget;
import io.lynse.wire.v1.DeleteEvents;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Runs one deletion on the coordinator. For each shard in parallel, it requests a page of matches
 * and writes the entry that deletes them, until none is left. A shard that fails does not stop the
 * others.
 */
final class EventDeletion {
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final ShardRequest.Scope scope;
    private final @Nullable DeletionTarget target;
    private final Deadline deadline;

    @GuardedBy("this")
    private final SortedMap<String, Long> counts = new TreeMap<>();

    @GuardedBy("this")
    private final SortedMap<String, Throwable> failures = new TreeMap<>();

    @GuardedBy("this")
    private long scanned;

    /**
     * @param target null for a dry run
     */
    EventDeletion(ShardRequest.Scope scope, @Nullable DeletionTarget target, Deadline deadline) {
        this.scope = scope;
        this.target = target;
        this.deadline = deadline;
    }

    DeletionOutcome run(Supplier<List<QueryShard>> shards) {
        QueryShard.inRounds(
                shards,
                round -> {
                    try (ExecutorService threads =
                            Executors.newThreadPerTaskExecutor(
                                    Thread.ofVirtual().name("lynse-delete").factory())) {
                        for (QueryShard shard : round) threads.execute(() -> runGuarded(shard));
                    }
                });
        return outcome();
    }

    private synchronized DeletionOutcome outcome() {
        var outcome = new DeletionOutcome(counts, scanned, null);
        return failures.isEmpty()
                ? outcome
                : new DeletionOutcome(counts, scanned, incomplete(outcome.events()));
    }

    private void runGuarded(QueryShard shard) {
        try {
            runOn(shard);
        } catch (RuntimeException | Error failure) {
            synchronized (this) {
                failures.put(shard.name(), failure);
            }
        }
    }

    private void runOn(QueryShard shard) {
        DeletionScan.Cursor cursor = DeletionScan.Cursor.START;
        while (true) {
            DeletionTarget.EntryWriter writer = target == null ? null : target.beforeSearch(shard);
            DeletionScan.Page page = find(shard, cursor);
            if (page == null) return;
            boolean complete = page.matches() == 0 && !page.busy();
            long count =
                    writer == null || page.matches() == 0
                            ? page.matches()
                            : writer.write(withWriteId(page.entry()), deadline);
            if (count > 0 || complete) add(page, count);
            if (complete) return;
            if (count > 0) {
                cursor = page.next();
            } else {
                cursor =
                        new DeletionScan.Cursor(
                                cursor.stream(),
                                cursor.afterSequence(),
                                page.next().lastSequence());
                pause(page.busy());
            }
        }
    }

    /** Returns null if the shard has no streams. */
    private DeletionScan.@Nullable Page find(QueryShard shard, DeletionScan.Cursor cursor) {
        var pages = new ArrayList<DeletionScan.Page>();
        new ShardCalls(() -> List.of(shard), false, deadline)
                .callAll(
                        new ShardRequest.FindDeletion(scope, target == null, cursor),
                        (_, response) -> pages.add(DeletionScan.Page.read(response)));
        return pages.isEmpty() ? null : pages.getFirst();
    }

    private static DeletionEntry withWriteId(DeleteEvents entry) {
        UUID id = UUID.randomUUID();
        ByteBuffer bytes =
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits());
        return new DeletionEntry(
                entry.toBuilder().setWriteId(ByteString.copyFrom(bytes.flip())).build());
    }

    private synchronized void add(DeletionScan.Page page, long count) {
        scanned += page.scanned();
        if (count > 0) counts.merge(page.next().stream(), count, Long::sum);
    }

    private void pause(boolean busy) {
        if (deadline.remainingMillis() < 2 * RETRY_DELAY.toMillis()) {
            throw new QueryException(
                    QueryException.Code.QUERY_TIMEOUT,
                    busy
                            ? "The files of earlier deletions are still being rewritten."
                            : "Other deletions kept changing the events.",
                    null);
        }
        try {
            Thread.sleep(RETRY_DELAY);
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            throw QueryBudget.cancelled();
        }
    }

    @GuardedBy("this")
    private QueryException incomplete(long events) {
        Throwable first = failures.firstEntry().getValue();
        QueryException.Code code =
                switch (first) {
                    case QueryException failed -> failed.code();
                    case LynseException _ -> QueryException.Code.SHARDS_UNAVAILABLE;
                    case Error error -> throw error;
                    default -> throw (RuntimeException) first;
                };
        String state =
                target == null
                        ? "The count is incomplete"
                        : "The deletion is incomplete: at least " + events + " events were deleted";
        return new QueryException(
                code,
                "%s, and these shards did not finish: %s. %s"
                        .formatted(state, String.join(", ", failures.keySet()), first.getMessage()),
                target == null
                        ? "Run the same query again."
                        : "Check the query with dry_run before you run it again. New events, a"
                                + " relative time range or a subsearch can make it select other"
                                + " events.",
                target == null ? ReasonCode.NONE : ReasonCode.INCOMPLETE_DELETION);
    }
}
