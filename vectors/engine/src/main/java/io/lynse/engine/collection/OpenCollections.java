package io.lynse.engine.collection;

import io.lynse.engine.catalog.BlobCompanion;
import io.lynse.engine.catalog.CatalogImage;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.derived.files.IndexDeclarations;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.engine.vector.hnsw.merge.IndexScheduler;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.files.Shortage;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dataset.CommitPin;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.Erasure;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.resource.TaskGroup;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The collections of this node, by id. Each has a directory named after its id, so client input
 * never becomes a path. A collection that cannot be opened is recorded with its error and does not
 * affect the others. Collections are added and removed on the apply thread, and any thread may look
 * them up.
 */
public final class OpenCollections implements DatasetFiles, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(OpenCollections.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);
    private static final Duration VERIFICATION_RETRY = Duration.ofMinutes(1);

    private record FailedCollection(CollectionUnavailableException cause, Lsn flushedLsn) {}

    private record Dropped(Lsn created, Lsn lsn, Path directory) {}

    private final Path root;
    private final FlushScheduler flushScheduler;
    private final IndexScheduler indexScheduler;
    private final IndexDeclarations declarations;
    private final Consumer<CollectionId> onAssignment = this::declareAgain;
    private final Map<CollectionId, CollectionRecord> declaringRecords = new ConcurrentHashMap<>();
    private final long verifyOnOpenBytes;
    private final Map<CollectionId, Collection> open = new ConcurrentHashMap<>();
    private final Map<CollectionId, FailedCollection> failed = new ConcurrentHashMap<>();
    // Reopened collections that have not replayed the log yet.
    private final Map<CollectionId, Lsn> awaitingReplay = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Dropped> dropped = new ConcurrentLinkedQueue<>();
    private volatile Lsn erasureLsn = Lsn.NONE;
    private volatile boolean closed;

    public OpenCollections(
            Path root,
            FlushScheduler flushScheduler,
            IndexScheduler indexScheduler,
            IndexDeclarations declarations,
            long verifyOnOpenBytes) {
        this.declarations = declarations;
        this.root = root;
        this.verifyOnOpenBytes = verifyOnOpenBytes;
        this.flushScheduler = flushScheduler;
        this.indexScheduler = indexScheduler;
        declarations.addListener(onAssignment);
    }

    public Path directory(CollectionId id) {
        return root.resolve(id.toString());
    }

    /**
     * @param flushedLsn the LSN up to which the files contain all entries. If it is {@link
     *     Lsn#NONE}, the files need not exist.
     */
    public void open(CollectionRecord record, Lsn flushedLsn) {
        CollectionId id = record.info().id();
        try {
            add(
                    record,
                    Collection.open(
                            directory(id),
                            id,
                            record.info().dimension(),
                            record.info().elementType(),
                            record.created(),
                            flushedLsn,
                            flushScheduler,
                            graphsOf(record),
                            indexScheduler,
                            verifyOnOpenBytes));
        } catch (CollectionUnavailableException cause) {
            markUnavailable(id, flushedLsn, cause);
        }
    }

    /**
     * Declares the indexes first, so that the collection is never reported as ready without them.
     */
    private synchronized void add(CollectionRecord record, Collection collection) {
        collection.storedIndexes().declare(declarations.keys(record));
        collection.omit(record.removedVectors());
        declaringRecords.put(record.info().id(), record);
        open.put(record.info().id(), collection);
    }

    /** Applies a change of the collection's index declarations. */
    public synchronized void declareIndexes(CollectionRecord record) {
        declaringRecords.put(record.info().id(), record);
        declareAgain(record.info().id());
    }

    /** Releases the indexes of removed vectors, or their files once the rows are purged. */
    public void onVectorsRemoved(CollectionRecord record) {
        if (RemovedVectors.unpurged(record.properties()).isEmpty())
            indexScheduler.requestCheckpoint();
        declareIndexes(record);
        requestIndex(record);
        Collection found = open.get(record.info().id());
        if (found != null) found.omit(record.removedVectors());
    }

    private synchronized void declareAgain(CollectionId id) {
        Collection found = open.get(id);
        CollectionRecord record = declaringRecords.get(id);
        if (found != null && record != null)
            found.storedIndexes().declare(declarations.keys(record));
    }

    @Override
    public void markUnavailable(
            CollectionId id, Lsn flushedLsn, CollectionUnavailableException failure) {
        // Record this first, so that a concurrent lookup does not report NotFound.
        failed.put(id, new FailedCollection(failure, flushedLsn));
        Collection previous = open.remove(id);
        if (previous != null) previous.close();
        log.atError()
                .addKeyValue("collection", id)
                .addKeyValue("path", directory(id))
                .setCause(failure)
                .log("collection unavailable");
    }

    /** Returns whether any collection is unavailable because of a {@link Shortage}. */
    public boolean anyFailedOnShortage() {
        return open.values().stream().anyMatch(found -> Shortage.anyIsCauseOf(found.failure()))
                || failed.values().stream().anyMatch(found -> Shortage.anyIsCauseOf(found.cause));
    }

    /**
     * Reopens the collections that failed because of a {@link Shortage}, as a restart would. The
     * caller must then replay the entries that their files lack.
     *
     * @param applied the last applied entry
     * @return the LSN up to which all reopened collections are complete
     */
    public Lsn reopenAfterShortage(CatalogImage catalog, Lsn applied) {
        Lsn lowest = applied;
        for (CollectionRecord record : catalog.storedRecords()) {
            CollectionId id = record.info().id();
            Collection previous = open.get(id);
            FailedCollection unavailable = failed.get(id);
            if (!Shortage.anyIsCauseOf(
                    previous != null
                            ? previous.failure()
                            : unavailable != null ? unavailable.cause : null)) {
                continue;
            }
            Lsn flushedLsn = flushedLsn(id, applied);
            if (previous != null) previous.close();
            awaitingReplay.put(id, flushedLsn);
            open(record, flushedLsn);
            if (open.containsKey(id)) failed.remove(id);
            lowest =
                    Collections.min(
                            List.of(
                                    lowest,
                                    new StoredCollection(id, record.created())
                                            .covered(appliedLsn(id))));
            log.atInfo()
                    .addKeyValue("collection", id)
                    .addKeyValue("folded_lsn", flushedLsn)
                    .log("reopened collection after a lack of disk space or file descriptors");
        }
        return lowest;
    }

    /**
     * Makes the reopened collections unavailable because log replay failed. Their state is
     * incomplete, so it must not be read or committed.
     */
    public void onReplayFailed(Throwable cause) {
        awaitingReplay.forEach(
                (id, flushedLsn) -> {
                    if (open.containsKey(id)) {
                        markUnavailable(
                                id,
                                flushedLsn,
                                new CollectionUnavailableException(
                                        "its files end at LSN "
                                                + flushedLsn
                                                + " and the later log entries cannot be read: "
                                                + cause.getMessage(),
                                        cause));
                    }
                });
        awaitingReplay.clear();
    }

    /** Makes the reopened collections readable after log replay has finished. */
    public void onReplayFinished() {
        awaitingReplay.clear();
    }

    /**
     * Returns a collection for reading. It never returns one that lacks acknowledged writes.
     *
     * @throws LynseException the same errors as {@link #get}
     */
    public Collection getForRead(CollectionId id) {
        Collection found = get(id); // Look it up first, because it may be reopened concurrently.
        if (awaitingReplay.containsKey(id)) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "collection " + id + " is being reopened", RETRY_AFTER));
        }
        return found;
    }

    /** Requests the index that the collection's catalog record specifies. */
    public void requestIndex(CollectionRecord record) {
        Collection found = open.get(record.info().id());
        if (found != null) {
            found.requestIndex(graphsOf(record));
        }
    }

    /**
     * Closes a dropped collection and its blob companion. {@link #deleteDroppedDirectories} deletes
     * its directory once the catalog on disk includes the drop.
     */
    public void drop(CollectionRecord record, Lsn lsn) {
        CollectionId id = record.info().id();
        // Record this first, so that an erasure never overlooks the files.
        dropped.add(new Dropped(record.created(), lsn, directory(id)));
        Collection previous = open.remove(id);
        if (previous != null) previous.close();
        failed.remove(id);
        declaringRecords.remove(id);
        CollectionRecord companion = record.blobCompanion();
        if (companion != null) drop(companion, lsn);
    }

    @Override
    public void deleteDroppedDirectories(Lsn persisted, List<Lsn> retained) {
        for (Dropped candidate : List.copyOf(dropped)) {
            boolean isRetained =
                    retained.stream()
                            .anyMatch(
                                    lsn ->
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
        indexScheduler.requestCheckpoint();
    }

    private void eraseIfAvailable(Lsn lsn, CollectionId id) {
        Collection collection = open.get(id);
        if (collection == null || collection.hasApplied(lsn)) return;
        try {
            // The tombstones of a companion have the keys of deleted blobs.
            if (BlobCompanion.isCompanionId(id)) collection.compact(collection.applied());
            collection.erase(lsn);
        } catch (CollectionUnavailableException alreadyReported) {
            // The log keeps the entry, and the erasure stays incomplete.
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
        for (Collection each : open.values()) phases.add(each.erasurePhase());
        // These checks are last, because a collection can leave the map concurrently.
        if (closed || !failed.isEmpty()) phases.add(Erasure.Phase.REWRITING);
        if (hasDroppedDirectories()) phases.add(Erasure.Phase.RETAINED);
        return new Erasure(upTo, Collections.min(phases));
    }

    @Override
    public boolean hasReplacedFiles() {
        return all().stream().anyMatch(Collection::hasReplacedSegments);
    }

    @Override
    public boolean hasDroppedDirectories() {
        return !dropped.isEmpty();
    }

    /**
     * Deletes the directories of collections that are not in the catalog on disk. A crash can leave
     * them behind after a drop or a create. The reserved collection belongs to another dataset.
     */
    public void deleteOrphans(CatalogImage persisted) {
        if (!Files.isDirectory(root)) return;
        Set<String> known =
                persisted.storedRecords().stream()
                        .map(record -> record.info().id().toString())
                        .collect(Collectors.toSet());
        try (Stream<Path> directories = Files.list(root)) {
            directories
                    .filter(directory -> !directory.equals(directory(StoredCollection.RESERVED_ID)))
                    .filter(directory -> !known.contains(directory.getFileName().toString()))
                    .forEach(OpenCollections::delete);
        } catch (IOException failure) {
            throw new StorageOpenException("cannot list " + root + ": " + failure, failure);
        }
    }

    /**
     * @throws LynseException NotFound, or Unavailable with the reason
     */
    public Collection get(CollectionId id) {
        Collection found = open.get(id);
        if (found != null) return found;
        FailedCollection unavailable = failed.get(id);
        if (unavailable == null && closed) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "the node is stopping, or its data is being replaced", RETRY_AFTER));
        }
        if (unavailable == null) {
            throw new LynseException(new LynseError.NotFound("collection", id.toString()));
        }
        throw new LynseException(
                new LynseError.Unavailable(reason(id, unavailable), RETRY_AFTER),
                unavailable.cause);
    }

    /**
     * Returns an open collection, even if it has failed. Returns null if it was never opened, was
     * marked unavailable or was dropped.
     */
    @Nullable Collection find(CollectionId id) {
        return open.get(id);
    }

    @Override
    public @Nullable String unavailableReason(CollectionId id) {
        Collection found = open.get(id);
        if (found != null) return found.failure() == null ? null : found.failure().getMessage();
        FailedCollection failure = failed.get(id);
        return failure == null ? null : reason(id, failure);
    }

    /**
     * Like {@link #unavailableReason}, but returns null if the files are intact and the collection
     * only lacks disk space, file descriptors or memory.
     */
    public @Nullable String corruptionReason(CollectionId id) {
        Collection found = open.get(id);
        FailedCollection unavailable = failed.get(id);
        CollectionUnavailableException cause =
                found != null ? found.failure() : unavailable != null ? unavailable.cause : null;
        return Shortage.anyIsCauseOf(cause) || isJvmError(cause) ? null : unavailableReason(id);
    }

    /**
     * Returns the reason for a collection that is unavailable until the process restarts, or null
     * if there is none.
     */
    public @Nullable String restartRequiredReason() {
        for (Collection each : open.values()) {
            if (isJvmError(each.failure())) return unavailableReason(each.id());
        }
        return failed.entrySet().stream()
                .filter(each -> isJvmError(each.getValue().cause))
                .findFirst()
                .map(each -> reason(each.getKey(), each.getValue()))
                .orElse(null);
    }

    /**
     * Returns whether the cause is a JVM error such as out of memory, which leaves the files
     * intact.
     */
    private static boolean isJvmError(@Nullable CollectionUnavailableException cause) {
        return cause != null && cause.getCause() instanceof Error;
    }

    public List<Collection> all() {
        return List.copyOf(open.values());
    }

    /** Returns the collections whose checksums are still being verified. */
    public List<CollectionId> verifying() {
        return open.values().stream()
                .filter(Collection::isVerifying)
                .map(each -> BlobCompanion.ownerOf(each.id()))
                .distinct()
                .toList();
    }

    /**
     * Verifies the checksums of the large collections in the background, one at a time.
     *
     * @param isReadLoadHigh slows the verification down while it returns true
     */
    public void verify(TaskGroup tasks, BooleanSupplier isReadLoadHigh) {
        for (Collection collection : open.values()) {
            if (collection.isVerifying())
                tasks.execute(() -> verify(collection, tasks, isReadLoadHigh));
        }
    }

    private static void verify(
            Collection collection, TaskGroup tasks, BooleanSupplier isReadLoadHigh) {
        collection.verify(new VerificationPacer(isReadLoadHigh));
        // A file could not be opened, for example at the limit of file descriptors.
        if (collection.isVerifying() && collection.failure() == null)
            tasks.schedule(() -> verify(collection, tasks, isReadLoadHigh), VERIFICATION_RETRY);
    }

    @Override
    public Lsn flushedLsn(CollectionId id, Lsn applied) {
        Collection found = open.get(id);
        if (found != null) return found.flushedUpTo(applied);
        FailedCollection failure = failed.get(id);
        return failure == null ? Lsn.NONE : failure.flushedLsn;
    }

    @Override
    public Lsn appliedLsn(CollectionId id) {
        Collection found = open.get(id);
        return found != null ? found.applied() : flushedLsn(id, Lsn.NONE);
    }

    @Override
    public Lsn committedLsn(CollectionId id) {
        Collection found = open.get(id);
        return found == null ? Lsn.NONE : found.committed();
    }

    @Override
    public void prepareCommits(Lsn applied) {
        for (Collection collection : all()) collection.prepareCommit(applied);
    }

    @Override
    public void finishCommits() {
        for (Collection collection : all()) collection.finishCommit();
    }

    @Override
    public @Nullable Lsn pinCommit(
            CollectionId id, Lsn applied, Map<CollectionId, CommitPin> pins) {
        Collection collection = find(id);
        if (collection == null) {
            return unavailableReason(id) == null ? null : flushedLsn(id, applied);
        }
        CommitPin pin = collection.pinCommit();
        if (pin != null) {
            pins.put(id, pin);
        } else if (find(id) == null) return null;
        return collection.flushedUpTo(applied);
    }

    @Override
    public void close() {
        closed = true; // Set this first, so that a concurrent lookup does not report NotFound.
        declarations.removeListener(onAssignment);
        open.values().forEach(Collection::close);
        open.clear();
        indexScheduler.close();
    }

    private static String reason(CollectionId id, FailedCollection failure) {
        String remedy =
                Shortage.anyIsCauseOf(failure.cause)
                        ? "; it will be reopened when " + Shortage.endCondition(failure.cause)
                        : isJvmError(failure.cause)
                                ? "; restart the node to reopen it"
                                : "; its files were left unchanged and other collections are still"
                                        + " served. A member of a shard group is rebuilt from an"
                                        + " intact member. On a standalone node, restore the data"
                                        + " directory from a backup, or drop the collection";
        return "collection "
                + id
                + " is unavailable on this node: "
                + failure.cause.getMessage()
                + remedy;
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

    private static GraphRequest graphsOf(CollectionRecord record) {
        return GraphRequest.of(
                record.info().indexMode(), record.indexParameters(), record.vectorFields());
    }
}
