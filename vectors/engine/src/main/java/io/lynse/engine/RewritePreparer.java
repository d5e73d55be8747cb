package io.lynse.engine;

import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.CollectionLease;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.RowFinder;
import io.lynse.engine.view.ViewPart;
import io.lynse.model.change.ChangeStep;
import io.lynse.model.change.RowChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * Moves the waits of an update from the apply thread, which all collections share, to the thread of
 * its request. A small entry can rewrite many large rows, so it would otherwise wait there for a
 * flush and for disk reads. It does not use the compute pool, because a write must not wait for
 * queries. Thread-safe.
 */
public final class RewritePreparer {
    private static final Logger log = LoggerFactory.getLogger(RewritePreparer.class);

    /** Fewer rows delay other writes too little to be worth reading twice. */
    public static final int ROWS_MIN = 32;

    private final OpenCollections collections;

    RewritePreparer(OpenCollections collections) {
        this.collections = collections;
    }

    /** See {@link Engine#prepareChange}. */
    void prepare(CollectionId id, RowChange change, Deadline deadline) {
        Ids ids = patchedIds(change);
        if (ids.size() < ROWS_MIN) return;
        Deadline limit = deadline.atMost(Duration.ofNanos(deadline.remainingNanos() / 2));
        try (CollectionLease lease = collections.lease(id)) {
            Collection collection = lease.collection();
            try (ReadView view = collection.view()) {
                prefetch(view, ids, limit);
            }
            collection.awaitFlushBacklog(limit);
        } catch (IOException | RuntimeException | InternalError failure) {
            // Applying the entry reports a missing collection or an unreadable row.
            log.atDebug()
                    .addKeyValue("collection", id)
                    .setCause(failure)
                    .log("failed to prefetch the rows of an update");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static Ids patchedIds(RowChange change) {
        return switch (change) {
            case RowChange.Replace _ -> Ids.NONE;
            case RowChange.Patch patch -> patch.ids();
            case RowChange.Sequence sequence ->
                    sequence.ids()
                            .pick(
                                    IntStream.range(0, sequence.steps().size())
                                            .filter(i ->
                                                    sequence.steps().get(i).kind()
                                                            == ChangeStep.Kind.PATCH)
                                            .toArray());
        };
    }

    /**
     * Reads the rows into the page cache. Multivectors are omitted, because they need much heap.
     */
    private static void prefetch(ReadView view, Ids ids, Deadline limit) throws IOException {
        var finder = new RowFinder(view);
        PartRows[] parts = view.parts().stream().map(ViewPart::rows).toArray(PartRows[]::new);
        for (int i = 0; i < ids.size() && !limit.passed(); i++) {
            if (finder.find(ids.get(i))) parts[finder.part()].verifiedVector(finder.row());
            if (i % ROWS_MIN == ROWS_MIN - 1) releaseCarrier();
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // A virtual thread is not preempted.
    private static void releaseCarrier() {
        if (Thread.currentThread().isVirtual()) Thread.yield();
    }
}
