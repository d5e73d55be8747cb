package io.lynse.shard.grpc.control;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.engine.Engine;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Lists the collections whose vector index this member is still building or loading, for its
 * probes. Another thread computes the list, because a probe must not wait for the engine.
 * Thread-safe.
 */
final class ColdIndexes {
    private static final Duration MAX_AGE = Duration.ofMillis(250);
    private static final long WAIT_MILLIS = 20;
    private static final int COLLECTIONS_MAX = 4_096;

    private final Engine engine;
    private volatile List<Long> known = List.of();

    @GuardedBy("this")
    private CompletableFuture<?> refresh = CompletableFuture.completedFuture(null);

    @GuardedBy("this")
    private Deadline expiry = Deadline.after(Duration.ZERO);

    ColdIndexes(Engine engine) {
        this.engine = engine;
    }

    /** Returns the ids of the collections, or an older list if the engine is slow. */
    CompletableFuture<List<Long>> collectionIds() {
        if (engine.largestCollectionId() == 0) return CompletableFuture.completedFuture(List.of());
        return refreshIfDue()
                .handle((_, _) -> known)
                .completeOnTimeout(known, WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized CompletableFuture<?> refreshIfDue() {
        if (!refresh.isDone() || !expiry.passed()) return CompletableFuture.completedFuture(null);
        expiry = Deadline.after(MAX_AGE);
        refresh = CompletableFuture.runAsync(() -> known = find(), Thread::startVirtualThread);
        return refresh;
    }

    /**
     * A closed collection builds and loads nothing. The order keeps the digest of a probe stable.
     */
    private List<Long> find() {
        return engine.health().openCollections().stream()
                .filter(this::isCold)
                .sorted(Comparator.comparingLong(CollectionId::value))
                .limit(COLLECTIONS_MAX)
                .map(CollectionId::value)
                .toList();
    }

    private boolean isCold(CollectionId collection) {
        try {
            return engine.catalog().byId(collection).isPresent()
                    && engine.indexes().isCold(collection);
        } catch (LynseException droppedOrCorrupt) {
            return true;
        }
    }
}
