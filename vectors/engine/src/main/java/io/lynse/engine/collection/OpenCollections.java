package io.lynse.engine.collection;

import io.lynse.engine.catalog.BlobCompanion;
import io.lynse.engine.catalog.CatalogImage;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.collection.CollectionSlot.Closed;
import io.lynse.engine.collection.CollectionSlot.Open;
import io.lynse.engine.vector.hnsw.HnswIndex;
import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.files.Shortage;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.model.search.Query;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dataset.CommitPin;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.Erasure;
import io.lynse.storage.dataset.RowChecksum;
import io.lynse.storage.dataset.ScrubRateLimiter;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.StorageOpenException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The collections of one replica, by id. Each is open, closed or failed ({@link CollectionSlot}).
 * Collections are added and removed on the apply thread, and any thread may use them.
 *
 * <p>Access to rows needs a {@link CollectionLease}, which opens a closed collection. Everything
 * else uses the {@link CollectionSummary} of a closed collection.
 */
public final class OpenCollections implements DatasetFiles, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OpenCollections.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    /** A replay opens each uncommitted collection. This many take about a second. */
    private static final int SLOW_REPLAY_COLLECTIONS = 100;

    /** A full disk discards a request for a checkpoint. */
    private static final Duration COMMIT_RETRY = Duration.ofSeconds(30);

    private static final Duration INDEX_RETRY_PAUSE = Duration.ofSeconds(10);

    private record Dropped(Lsn created, Lsn lsn, Path directory) {}

    private final Path root;
    private final CollectionEnvironment environment;
    private final SummaryFile summaryFile;
    private final ReopenQueue reopenQueue;

    /** Collections with an index problem may return indefinitely, and must not delay other work. */
    private final ReopenQueue retryQueue;

    private final SlotEvents events = new SlotEvents();
    private final Consumer<CollectionId> onAssignment = this::onAssignment;
    private final Map<CollectionId, CollectionSlot> slots = new ConcurrentHashMap<>();

    /** The open and the failed collections. Probes and checkpoints visit no others. */
    private final Set<CollectionSlot> active = ConcurrentHashMap.newKeySet();

    private final Set<CollectionSlot> unsaved = ConcurrentHashMap.newKeySet();
    private final ConcurrentLinkedQueue<Dropped> dropped = new ConcurrentLinkedQueue<>();
    private volatile Deadline nextCommitRequest = Deadline.after(Duration.ZERO);
    private final LongAdder openings = new LongAdder();
    private volatile Lsn erasureLsn = Lsn.NONE;
    private volatile boolean started;
    private volatile boolean closed;

    public OpenCollections(CollectionEnvironment environment) {
        this.environment = environment;
        root = environment.root();
        summaryFile = new SummaryFile(root);
        reopenQueue = new ReopenQueue(environment.limit(), Duration.ZERO);
        retryQueue = new ReopenQueue(environment.limit(), INDEX_RETRY_PAUSE);
        environment.declarations().addListener(onAssignment);
    }

    public Path directory(CollectionId id) {
        return environment.directory(id);
    }

    /**
     * Adds the collections of the catalog on disk, and opens those without a valid summary.
     *
     * @param flushed the LSNs up to which the files contain all entries. The files of a collection
     *     without one need not exist.
     */
    public void load(CatalogImage catalog, Map<CollectionId, Lsn> flushed) {
        var records = catalog.storedRecords();
        boolean usesSummaries = environment.limit().usesSummaries(records.size());
        deleteOrphans(catalog);
        if (!usesSummaries) delete(root.resolve(SummaryFile.NAME));
        Map<CollectionId, CollectionSummary> saved = usesSummaries ? summaryFile.read() : Map.of();
        for (CollectionRecord record : records) {
            CollectionId id = record.info().id();
            CollectionSlot slot = add(record, flushed.getOrDefault(id, Lsn.NONE));
            if (saved.get(id) instanceof CollectionSummary summary && slot.adopt(summary)) continue;
            makeRoom();
            slot.open();
        }
        saveSummaries();
    }

    /** Starts the background work, after log replay. */
    public void start() {
        started = true;
        allOpen().forEach(environment::startBackgroundWork);
        reopenQueue.start();
        retryQueue.start();
    }

    /** Adds an empty collection. */
    public void create(CollectionRecord record) {
        makeRoom();
        CollectionSlot slot = add(record, Lsn.NONE);
        slot.touch();
        slot.open();
    }

    private CollectionSlot add(CollectionRecord record, Lsn flushedLsn) {
        var slot = new CollectionSlot(events, environment, record, flushedLsn);
        slots.put(slot.id(), slot);
        return slot;
    }

    /** No checkpoint runs during a start, so waiting for one would be useless. */
    private void makeRoom() {
        if (started) environment.limit().awaitRoom();
        else environment.limit().evict();
    }

    private CollectionSlot slot(CollectionId id) {
        CollectionSlot slot = slots.get(id);
        if (slot == null) throw events.absenceOf(id);
        return slot;
    }

    private CollectionSlot slotForRequest(CollectionId id) {
        CollectionSlot slot = slot(id);
        if (slot.state() instanceof Closed) makeRoom();
        slot.touch();
        return slot;
    }

    /**
     * Leases a collection for reading. The collection has every acknowledged write.
     *
     * @throws LynseException NotFound, or Unavailable with the reason
     */
    public CollectionLease lease(CollectionId id) {
        CollectionSlot slot = slotForRequest(id);
        CollectionLease lease = slot.leaseIfOpen();
        if (lease == null) lease = slot.lease();
        if (!slot.awaitsReplay()) return lease;
        lease.close();
        throw slot.unavailable();
    }

    /**
     * Leases a collection on the apply thread.
     *
     * @throws LynseException NotFound, or Unavailable with a {@link CollectionUnavailableException}
     *     as its cause
     */
    public CollectionLease leaseForEntry(CollectionId id) {
        CollectionSlot slot = slotForRequest(id);
        CollectionLease lease = slot.leaseIfOpen();
        return lease != null ? lease : slot.leaseForEntry();
    }

    @Override
    public void prepareWrite(CollectionId id) {
        if (slots.get(id) instanceof CollectionSlot slot && slot.state() instanceof Closed) {
            makeRoom();
            slot.touch();
            if (!slot.openIfClosed()) throw slot.unavailable();
        }
    }

    /** See {@link Collection#awaitMemtableRoom}. A missing or closed collection has room. */
    public void awaitMemtableRoom(CollectionId id, Deadline deadline) throws InterruptedException {
        if (slots.get(id) instanceof CollectionSlot slot
                && slot.state() instanceof Open(Collection collection))
            collection.awaitMemtableRoom(deadline);
    }

    /** See {@link Collection#awaitGraphs}. */
    public void awaitGraphs(CollectionId id, Deadline deadline) {
        if (slot(id).state() instanceof Open(Collection collection))
            collection.awaitGraphs(deadline);
    }

    /** See {@link io.lynse.engine.vector.hnsw.merge.GraphMerges#recordSearches}. */
    public void recordSearches(
            CollectionId id,
            HnswIndex index,
            Query.Options options,
            int queries,
            DoubleSupplier selectivity) {
        if (slot(id).state() instanceof Open(Collection collection))
            collection.merges().recordSearches(index, options, queries, selectivity);
    }

    /**
     * Reads an open collection, or the status and checksum of a closed one. This neither opens the
     * collection nor counts as a use. Throws the same errors as {@link #lease}.
     */
    public <T> T peek(
            CollectionId id,
            Function<Collection, T> ifOpen,
            BiFunction<CollectionStatus, RowChecksum, T> ifClosed) {
        CollectionSlot slot = slot(id);
        while (true) {
            CollectionSlot.State state = slot.state();
            if (state instanceof Closed(var summary))
                return ifClosed.apply(summary.status(), summary.checksum());
            try (CollectionLease lease = slot.leaseIfOpen()) {
                if (!(state instanceof Open) || slot.awaitsReplay()) throw slot.unavailable();
                if (lease != null) return ifOpen.apply(lease.collection());
            }
        }
    }

    /**
     * Returns the {@link StoredSize} of a collection and its blobs, or empty if the collection is
     * missing or unavailable. This neither opens the collection nor counts as a use.
     */
    public OptionalLong storedBytes(CollectionId id) {
        try {
            CollectionSlot blobs =
                    BlobCompanion.isOwnerId(id) ? slots.get(BlobCompanion.idFor(id)) : null;
            return OptionalLong.of(
                    slot(id).storedBytes() + (blobs == null ? 0 : blobs.storedBytes()));
        } catch (LynseException | IOException | DirectoryIteratorException unavailable) {
            return OptionalLong.empty();
        }
    }

    /** Returns whether a collection is closed and its files contain an entry. */
    public boolean isClosedAfter(CollectionId id, Lsn lsn) {
        return slots.get(id) instanceof CollectionSlot slot
                && slot.state() instanceof Closed
                && lsn.compareTo(slot.appliedLsn()) <= 0;
    }

    /** Returns the last entry that may have changed the rows. Closing does not affect it. */
    public Lsn changedLsn(CollectionId id) {
        return slot(id).changedLsn();
    }

    /** Returns the ids of the open and the failed collections. */
    public List<CollectionId> activeIds() {
        return active.stream().map(CollectionSlot::id).toList();
    }

    /** Returns how often a collection has been opened or created. */
    public long openings() {
        return openings.sum();
    }

    /** Returns the open collections without leases, so a committed one may close at any time. */
    public List<Collection> allOpen() {
        var open = new ArrayList<Collection>();
        for (CollectionSlot slot : active) {
            if (slot.state() instanceof Open(Collection collection)) open.add(collection);
        }
        return open;
    }

    /** Applies a change of the collection's index declarations. */
    public void declareIndexes(CollectionRecord record) {
        update(record, collection -> environment.declareIndexes(collection, record));
    }

    /** Requests the index that the collection's catalog record specifies. */
    public void requestIndex(CollectionRecord record) {
        update(
                record,
                collection -> collection.requestIndex(CollectionEnvironment.graphsOf(record)));
    }

    /** Releases the indexes of removed vectors, or their files once the rows are purged. */
    public void onVectorsRemoved(CollectionRecord record) {
        if (RemovedVectors.unpurged(record.properties()).isEmpty())
            environment.indexing().requestCheckpoint();
        declareIndexes(record);
        requestIndex(record);
        update(record, collection -> collection.omit(record.removedVectors()));
    }

    private void update(CollectionRecord record, Consumer<Collection> change) {
        slotForRequest(record.info().id()).update(record, change);
    }

    private void onAssignment(CollectionId id) {
        if (slots.get(id) instanceof CollectionSlot slot) slot.onAssignment();
    }

    @Override
    public void markUnavailable(
            CollectionId id, Lsn flushedLsn, CollectionUnavailableException failure) {
        slot(id).fail(flushedLsn, failure);
    }

    public boolean anyFailed() {
        return active.stream().anyMatch(slot -> slot.failure() != null);
    }

    /** Returns whether any collection is unavailable because of a {@link Shortage}. */
    public boolean anyFailedOnShortage() {
        return active.stream().anyMatch(slot -> Shortage.anyIsCauseOf(slot.failure()));
    }

    /**
     * Reopens the collections that failed because of a {@link Shortage}, as a restart would. The
     * caller must then replay the entries that their files lack, and call {@link #finishReplay}.
     *
     * @param applied the last applied entry
     * @return the LSN up to which all reopened collections are complete
     */
    public Lsn reopenAfterShortage(CatalogImage catalog, Lsn applied) {
        Lsn lowest = applied;
        for (CollectionRecord record : catalog.storedRecords()) {
            CollectionSlot slot = slot(record.info().id());
            if (!Shortage.anyIsCauseOf(slot.failure())) continue;
            slot.reopenForReplay(record);
            Lsn complete =
                    new StoredCollection(slot.id(), record.created()).covered(slot.appliedLsn());
            lowest = Collections.min(List.of(lowest, complete));
            log.atInfo()
                    .addKeyValue("collection", slot.id())
                    .addKeyValue("folded_lsn", complete)
                    .log("reopened collection after a lack of disk space or file descriptors");
        }
        return lowest;
    }

    /** Makes the reopened collections readable, or unavailable if the replay has failed. */
    public void finishReplay(@Nullable Throwable failure) {
        active.forEach(slot -> slot.finishReplay(failure));
    }

    /**
     * Closes a dropped collection and its blob companion. {@link #deleteDroppedDirectories} deletes
     * its directory once the catalog on disk includes the drop.
     */
    public void drop(CollectionRecord record, Lsn lsn) {
        CollectionId id = record.info().id();
        // Record this first, so that an erasure never overlooks the files.
        dropped.add(new Dropped(record.created(), lsn, directory(id)));
        if (slots.remove(id) instanceof CollectionSlot slot) slot.remove();
        CollectionRecord companion = record.blobCompanion();
        if (companion != null) drop(companion, lsn);
    }

    @Override
    public void deleteDroppedDirectories(Lsn persisted, List<Lsn> retained) {
        for (Dropped candidate : List.copyOf(dropped)) {
            boolean isRetained =
                    retained.stream()
                            .anyMatch(lsn ->
                                    candidate.created.compareTo(lsn) <= 0
                                            && lsn.compareTo(candidate.lsn) < 0);
            if (isRetained || candidate.lsn.compareTo(persisted) > 0) continue;
            delete(candidate.directory);
            dropped.remove(candidate);
        }
    }

    /**
     * Starts an erasure. An unavailable collection receives the entry when it is reopened.
     *
     * @param record null if only the log and dropped collections can have the rows
     */
    public void erase(Lsn lsn, @Nullable CollectionRecord record) {
        if (record != null) {
            eraseIfAvailable(lsn, record.info().id());
            eraseIfAvailable(lsn, BlobCompanion.idFor(record.info().id()));
        }
        resumeErasure(lsn);
        environment.indexing().requestCheckpoint();
    }

    private void eraseIfAvailable(Lsn lsn, CollectionId id) {
        if (!slots.containsKey(id) || isClosedAfter(id, lsn)) return;
        try (CollectionLease lease = leaseForEntry(id)) {
            Collection collection = lease.collection();
            if (collection.hasApplied(lsn)) return;
            // The tombstones of a companion have the keys of deleted blobs.
            if (BlobCompanion.isCompanionId(id)) collection.compact(collection.applied());
            collection.erase(lsn);
        } catch (CollectionUnavailableException | LynseException failure) {
            // The log keeps the entry of a failed collection, and the erasure stays incomplete.
            if (unavailableReason(id) == null) throw failure;
        }
    }

    /** Makes {@link #erasure} report on the entries up to the LSN. */
    public void resumeErasure(Lsn lsn) {
        if (lsn.compareTo(erasureLsn) > 0) erasureLsn = lsn;
    }

    @Override
    public Erasure erasure() {
        Lsn upTo = erasureLsn;
        if (upTo.equals(Lsn.NONE)) return Erasure.NONE;
        var phases = EnumSet.of(Erasure.Phase.DONE);
        // A collection with an unfinished erasure neither closes nor has a valid summary.
        for (CollectionSlot slot : active) phases.add(slot.erasurePhase());
        // These checks are last, because a collection can leave the set concurrently.
        if (closed) phases.add(Erasure.Phase.REWRITING);
        if (hasDroppedDirectories()) phases.add(Erasure.Phase.RETAINED);
        return new Erasure(upTo, Collections.min(phases));
    }

    @Override
    public boolean hasReplacedFiles() {
        return allOpen().stream().anyMatch(Collection::hasReplacedSegments);
    }

    @Override
    public boolean hasSlowReplay() {
        return allOpen().stream()
                        .filter(each -> each.failure() == null && !each.isCommitted())
                        .count()
                >= SLOW_REPLAY_COLLECTIONS;
    }

    @Override
    public boolean hasDroppedDirectories() {
        return !dropped.isEmpty();
    }

    /**
     * Deletes the directories of collections that are not in the catalog on disk. A crash can leave
     * them behind after a drop or a create. The reserved collection belongs to another dataset.
     */
    private void deleteOrphans(CatalogImage persisted) {
        if (Files.notExists(root)) return;
        Set<String> known =
                persisted.storedRecords().stream()
                        .map(record -> record.info().id().toString())
                        .collect(Collectors.toSet());
        try (Stream<Path> directories = Files.list(root)) {
            directories
                    .filter(directory -> !directory.equals(directory(StoredCollection.RESERVED_ID)))
                    .filter(directory -> !known.contains(directory.getFileName().toString()))
                    .filter(directory -> !directory.endsWith(SummaryFile.NAME))
                    .forEach(OpenCollections::delete);
        } catch (IOException failure) {
            throw new StorageOpenException(
                    "cannot list " + root + ": " + IoErrors.describe(failure, root), failure);
        }
    }

    @Override
    public @Nullable String unavailableReason(CollectionId id) {
        return reasonIf(slots.get(id), _ -> true);
    }

    /**
     * Like {@link #unavailableReason}, but returns null if the files are intact and the collection
     * only lacks disk space, file descriptors, memory or a permission.
     */
    public @Nullable String corruptionReason(CollectionId id) {
        return reasonIf(
                slots.get(id),
                cause ->
                        !Shortage.anyIsCauseOf(cause)
                                && !isJvmError(cause)
                                && !IoErrors.isPermissionDenied(cause));
    }

    /**
     * Returns the reason for a collection that is unavailable until the process restarts, or null
     * if there is none.
     */
    public @Nullable String restartRequiredReason() {
        return firstReason(OpenCollections::isJvmError);
    }

    /** Returns the reason for a collection whose files the process may not access, or null. */
    public @Nullable String permissionFailure() {
        return firstReason(IoErrors::isPermissionDenied);
    }

    private @Nullable String firstReason(Predicate<CollectionUnavailableException> matches) {
        for (CollectionSlot slot : active) {
            if (reasonIf(slot, matches) instanceof String reason) return reason;
        }
        return null;
    }

    private static @Nullable String reasonIf(
            @Nullable CollectionSlot slot, Predicate<CollectionUnavailableException> matches) {
        return slot != null
                        && slot.failure() instanceof CollectionUnavailableException cause
                        && matches.test(cause)
                ? slot.describe(cause)
                : null;
    }

    /**
     * Returns whether the cause is a JVM error such as out of memory, which leaves the files
     * intact.
     */
    private static boolean isJvmError(CollectionUnavailableException cause) {
        return cause.getCause() instanceof Error;
    }

    /** Returns the collections whose checksums this process has yet to verify. */
    public List<CollectionId> verifying() {
        return slots.values().stream()
                .filter(CollectionSlot::isUnverified)
                .map(slot -> BlobCompanion.ownerOf(slot.id()))
                .distinct()
                .toList();
    }

    /**
     * Verifies all collections. Each closed one is opened and closed again, which counts as no use.
     *
     * @return false if the scrub was cancelled or found corruption
     */
    public boolean scrub(ScrubRateLimiter rateLimiter) {
        boolean intact = true;
        var openFirst = new LinkedHashSet<>(active);
        openFirst.addAll(slots.values());
        for (CollectionSlot slot : openFirst) {
            if (slot.state() instanceof CollectionSlot.Failed) continue;
            boolean wasClosed = slot.state() instanceof Closed;
            if (wasClosed && !rateLimiter.acquire(0)) return false;
            // A rate in bytes does not limit the CPU time that opening small collections takes.
            var pacer = new VerificationPacer(() -> wasClosed);
            long lastUse = slot.candidate().lastUse();
            try (CollectionLease lease = slot.lease()) {
                if (lease.collection().scrub(rateLimiter)) slot.recomputeSummary();
                else intact = false;
            } catch (LynseException unavailable) {
                intact &= slot.state() instanceof CollectionSlot.Absent;
            }
            if (wasClosed && slot.candidate().lastUse() == lastUse && !slot.isIndexing())
                slot.tryClose();
            pacer.acquire(0);
        }
        return intact;
    }

    @Override
    public Lsn flushedLsn(CollectionId id, Lsn applied) {
        return slots.get(id) instanceof CollectionSlot slot ? slot.flushedLsn(applied) : Lsn.NONE;
    }

    @Override
    public Lsn appliedLsn(CollectionId id) {
        return slots.get(id) instanceof CollectionSlot slot ? slot.appliedLsn() : Lsn.NONE;
    }

    @Override
    public Lsn committedLsn(CollectionId id) {
        return slots.get(id) instanceof CollectionSlot slot ? slot.committedLsn() : Lsn.NONE;
    }

    @Override
    public void prepareCommits(Lsn applied) {
        nextCommitRequest = Deadline.after(COMMIT_RETRY);
        for (Collection collection : allOpen()) collection.prepareCommit(applied);
    }

    @Override
    public void finishCommits() {
        for (Collection collection : allOpen()) collection.finishCommit();
        saveSummaries();
        nextCommitRequest = Deadline.after(Duration.ZERO);
    }

    private void saveSummaries() {
        if (!environment.limit().usesSummaries(slots.size())) return;
        active.forEach(CollectionSlot::refreshSummary);
        boolean rewrite = summaryFile.needsRewrite(slots.size());
        for (CollectionSlot slot : active) rewrite |= slot.discardSummaryIfFailed();
        var summaries = new HashMap<CollectionId, CollectionSummary>();
        for (CollectionSlot slot : rewrite ? slots.values() : unsaved) {
            unsaved.remove(slot);
            if (slot.summary() instanceof CollectionSummary summary)
                summaries.put(slot.id(), summary);
        }
        summaryFile.write(summaries, rewrite);
    }

    @Override
    public @Nullable Lsn pinCommit(
            CollectionId id, Lsn applied, Map<CollectionId, CommitPin> pins) {
        CollectionSlot slot = slots.get(id);
        if (slot == null) return null;
        if (slot.pinCommit() instanceof CommitPin pin) pins.put(id, pin);
        Lsn flushed = slot.flushedLsn(applied);
        return slot.state() instanceof CollectionSlot.Absent ? null : flushed;
    }

    @Override
    public void close() {
        closed = true; // Set this first, so that a concurrent lookup does not report NotFound.
        environment.declarations().removeListener(onAssignment);
        reopenQueue.close();
        retryQueue.close();
        environment.verifications().close();
        slots.values().forEach(CollectionSlot::remove);
        slots.clear();
        environment.indexing().close();
    }

    private static void delete(Path directory) {
        try {
            Collection.delete(directory);
        } catch (RuntimeException failure) {
            log.atWarn()
                    .addKeyValue("path", directory)
                    .setCause(failure)
                    .log(
                            "failed to delete the directory of a dropped collection; the next"
                                    + " startup will retry");
        }
    }

    private final class SlotEvents implements CollectionSlot.Owner {
        @Override
        public void beforeTransition(CollectionSlot slot) {
            // An erasure or a checkpoint must find each collection that has received an entry.
            active.add(slot);
        }

        @Override
        public void onTransition(CollectionSlot slot, CollectionSlot.State state) {
            if (!(state instanceof Open)) environment.limit().onClosed(slot);
            switch (state) {
                case Open(Collection collection) -> {
                    openings.increment();
                    if (started && !slot.awaitsReplay())
                        environment.startBackgroundWork(collection);
                    environment.limit().onOpened(slot);
                }
                case Closed(var summary) -> {
                    active.remove(slot);
                    if (summary.status().hasProblem()) retryQueue.add(slot);
                    else if (!summary.status().isSettled()) reopenQueue.add(slot);
                }
                case CollectionSlot.Failed _ -> {}
                case CollectionSlot.Absent _ -> {
                    active.remove(slot);
                    unsaved.remove(slot);
                }
            }
        }

        @Override
        public void onSummaryChanged(CollectionSlot slot) {
            unsaved.add(slot);
        }

        @Override
        public void requestReopen(CollectionSlot slot) {
            reopenQueue.add(slot);
        }

        @Override
        public void requestCommit() {
            if (!started || !nextCommitRequest.passed()) return;
            nextCommitRequest = Deadline.after(COMMIT_RETRY);
            environment.indexing().requestCheckpoint();
        }

        @Override
        public LynseException absenceOf(CollectionId id) {
            return new LynseException(
                    closed
                            ? new LynseError.Unavailable(
                                    "the node is stopping, or its data is being replaced",
                                    RETRY_AFTER)
                            : new LynseError.NotFound("collection", id.toString()));
        }
    }
}
