package io.lynse.coordinator.write;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * Generates integer ids, with one {@link IdBlock} per collection. Ids left in a block when the
 * process exits are never used.
 *
 * <p>Writes with explicit ids do not update the metadata, so a generated id can collide with one
 * that a client chose. The group then rejects the row, and {@link #invalidate} makes the next block
 * start above all stored ids.
 */
public final class IdBlocks {

    /**
     * Maximum wait for a collection's lock. It is longer than the wait for a restarting group.
     * Without it, queued requests would each wait in turn for unavailable metadata.
     */
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final MetadataAuthority authority;
    private final Map<CollectionId, CollectionAllocator> collections = new ConcurrentHashMap<>();

    IdBlocks(MetadataAuthority authority) {
        this.authority = authority;
    }

    /**
     * Finds the lowest id above all stored rows of a collection. Called on first use and after a
     * collision.
     */
    @FunctionalInterface
    public interface FirstFreeIdLookup {
        long find();
    }

    /**
     * Takes {@code count} consecutive ids (at least 1).
     *
     * @param collection the collection's origin. A block remains valid after a resharding.
     */
    Ids.Range take(
            CollectionId collection, int count, FirstFreeIdLookup firstFreeId, Deadline deadline) {
        CollectionAllocator blocks =
                collections.computeIfAbsent(collection, CollectionAllocator::new);
        evictDroppedCollections();
        return blocks.take(count, firstFreeId, deadline);
    }

    /**
     * Evicts dropped collections, for which there is no notification. Evicting a collection that is
     * newer than the local image is safe: it only wastes the rest of a block, because the metadata
     * never allocates an id twice.
     */
    private void evictDroppedCollections() {
        Collection<CollectionImage> declared = authority.image().collections().values();
        if (collections.size() <= declared.size()) return;
        collections
                .keySet()
                .retainAll(
                        declared.stream().map(CollectionImage::origin).collect(Collectors.toSet()));
    }

    void invalidate(CollectionId collection) {
        collections.remove(collection);
    }

    private final class CollectionAllocator {

        private final ReentrantLock lock = new ReentrantLock();
        private final CollectionId collection;
        private final IdBlock block = new IdBlock();
        // The last Unavailable error, in a cluster with a topology. Requests that were queued
        // behind the failed one share its error, instead of each waiting for its own timeout.
        private volatile @Nullable LynseException lastFailure;

        CollectionAllocator(CollectionId collection) {
            this.collection = collection;
        }

        private boolean tryLock(Deadline deadline) {
            try {
                return lock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        @SuppressWarnings("ReferenceEquality") // every failure is a new instance
        Ids.Range take(int count, FirstFreeIdLookup firstFreeId, Deadline deadline) {
            LynseException failureBefore = lastFailure;
            if (!tryLock(deadline.atMost(LOCK_TIMEOUT))) {
                throw new LynseException(
                        new LynseError.Unavailable(
                                "timed out generating ids for collection "
                                        + collection
                                        + ": earlier requests are still waiting for the cluster"
                                        + " metadata or a shard group",
                                RETRY_AFTER));
            }
            try {
                LynseException failure = lastFailure;
                if (failure != null && failure != failureBefore) {
                    throw new LynseException(failure.error(), failure);
                }
                return takeLocked(count, firstFreeId, deadline);
            } finally {
                lock.unlock();
            }
        }

        /** Allocates in the current generation, because the metadata rejects a replaced one. */
        private MetadataAuthority.Accepted allocate(long count, long atLeast, Deadline deadline) {
            CollectionId generation = generationIn(authority.image());
            while (true) {
                try {
                    return authority.propose(
                            new Command.AllocateIds(generation, count, atLeast), deadline);
                } catch (LynseException failed) {
                    if (!(failed.error() instanceof LynseError.NotFound)) throw failed;
                    CollectionId current = generationIn(authority.confirmedImage(deadline));
                    if (current.value() <= generation.value()) throw failed;
                    generation = current;
                }
            }
        }

        private CollectionId generationIn(ClusterImage image) {
            return image.collectionByOrigin(collection).map(CollectionImage::id).orElse(collection);
        }

        private Ids.Range takeLocked(int count, FirstFreeIdLookup firstFreeId, Deadline deadline) {
            try {
                while (true) {
                    switch (block.take(count)) {
                        case IdBlock.Next.Taken(Ids.Range ids) -> {
                            return ids;
                        }
                        case IdBlock.Next.NeedsFirstFreeId() ->
                                block.setFirstFreeId(WritePreparation.step(firstFreeId::find));
                        case IdBlock.Next.NeedsAllocation(long missing, long atLeast) -> {
                            var accepted =
                                    WritePreparation.step(
                                            () -> allocate(missing, atLeast, deadline));
                            var granted =
                                    (MetadataRecord.IdsAllocated) accepted.records().getFirst();
                            block.onAllocated(granted.first(), granted.count());
                        }
                    }
                }
            } catch (LynseException failed) {
                if (failed.error() instanceof LynseError.Unavailable
                        && authority.image().topology() != null) {
                    lastFailure = failed;
                }
                throw failed;
            }
        }
    }
}
