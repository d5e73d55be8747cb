package io.lynse.engine.collection;

import io.lynse.engine.derived.lifecycle.DerivedIndexes;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.engine.filter.Filter;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.indexfiles.StoredIndexes;
import io.lynse.engine.row.CopiedRows;
import io.lynse.engine.row.RowCounts;
import io.lynse.engine.segment.SegmentSet;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.engine.vector.hnsw.GraphSpec;
import io.lynse.engine.vector.hnsw.merge.GraphMerges;
import io.lynse.engine.view.ReadView;
import io.lynse.error.IoErrors;
import io.lynse.error.LynseException;
import io.lynse.files.Closeables;
import io.lynse.files.FileTrees;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.change.RowChange;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.copy.UsedIds;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dataset.Erasure;
import io.lynse.storage.dataset.ScrubRateLimiter;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DirectoryReader;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * One collection on this node. A single thread applies entries in LSN order. Each entry is applied
 * once, because entries that the collection already contains are skipped. Reads run concurrently,
 * each on one {@link ReadView}, and never block.
 *
 * <p>An applied entry goes into the {@linkplain io.lynse.engine.memtable.Memtable memtable}, and
 * one volatile write publishes a view that includes it. {@link FlushCycle} flushes the memtable to
 * Lucene in the background.
 *
 * <p>After a Lucene or disk failure, memory and files may disagree. The collection then rejects
 * every request and reports the cause. The last commit and the log still contain all data, so
 * reopening the collection recovers it unless those files are corrupt.
 */
public final class Collection implements AutoCloseable {

    /** The time after opening in which searches wait for the graphs. */
    public static final Duration GRAPH_WAIT_MAX = Duration.ofSeconds(10);

    private static final Duration GRAPH_POLL_INTERVAL = Duration.ofMillis(10);

    /** The number of rows from which a collection can have a graph. */
    private static final int LARGE_ROWS_MIN = GraphSpec.ROWS_MIN;

    private final CollectionState state;
    private final CollectionFiles files;
    private final CommitCycle commits;
    private final CollectionIndex index;
    private final Deadline graphWait = Deadline.after(GRAPH_WAIT_MAX);
    private volatile boolean verified;

    private Collection(
            CollectionState state,
            CollectionFiles files,
            CommitCycle commits,
            CollectionIndex index,
            boolean verified) {
        this.state = state;
        this.files = files;
        this.commits = commits;
        this.index = index;
        this.verified = verified;
    }

    /**
     * Opens the collection's files, or creates an empty index.
     *
     * @param dimension the vector dimension, or 0 if no row was ever inserted
     * @param createdLsn the LSN of the entry that created the collection
     * @param flushedLsn the last flushed LSN according to the catalog. The files may contain later
     *     entries. If it is {@link Lsn#NONE}, the files need not exist yet.
     * @param requestedIndex the index that merges should build, or null for none
     * @param verifyOnOpenBytes the size up to which file checksums are verified before returning.
     *     For larger collections, the caller must call {@link #verify}.
     * @throws CollectionUnavailableException if the files are corrupt or missing
     */
    public static Collection open(
            Path path,
            CollectionId id,
            int dimension,
            ElementType elementType,
            Lsn createdLsn,
            Lsn flushedLsn,
            FlushScheduler flushScheduler,
            GraphRequest requestedIndex,
            IndexScheduler indexScheduler,
            long verifyOnOpenBytes) {
        return open(
                path,
                id,
                dimension,
                elementType,
                createdLsn,
                flushedLsn,
                flushScheduler,
                requestedIndex,
                indexScheduler,
                verifyOnOpenBytes,
                new PinnedCommits());
    }

    /** Opens a collection whose older commits may still be pinned. */
    static Collection open(
            Path path,
            CollectionId id,
            int dimension,
            ElementType elementType,
            Lsn createdLsn,
            Lsn flushedLsn,
            FlushScheduler flushScheduler,
            GraphRequest requestedIndex,
            IndexScheduler indexScheduler,
            long verifyOnOpenBytes,
            PinnedCommits pins) {
        CollectionFiles files = null;
        DirectoryReader reader = null;
        var opened = new AtomicReference<@Nullable Collection>();
        try {
            if (!flushedLsn.equals(Lsn.NONE) && !CollectionFiles.hasCommit(path)) {
                throw new IOException("the files are missing");
            }
            files =
                    CollectionFiles.open(
                            path,
                            elementType,
                            indexScheduler,
                            () -> indexScheduler.submit(() -> onMergeFinished(opened)),
                            pins);
            Lsn applied =
                    Collections.max(
                            List.of(files.initialCommit().flushedLsn(), createdLsn, flushedLsn));
            reader = files.read();
            boolean verifyOnOpen = files.bytes(reader) <= verifyOnOpenBytes;
            if (verifyOnOpen) FileChecksumVerifier.check(reader, () -> false);
            SegmentSet stored = SegmentSet.of(reader, dimension, elementType);
            FileChecksumVerifier.check(path, stored, files.initialCommit().counts());
            files.eraser().resume();
            var index = new CollectionIndex(files, indexScheduler, requestedIndex, stored.reader());
            var commits = new CommitState(files, applied);
            var state =
                    new CollectionState(
                            id,
                            elementType,
                            flushScheduler,
                            files,
                            commits,
                            index,
                            indexScheduler,
                            stored,
                            applied,
                            dimension);
            var collection =
                    new Collection(
                            state,
                            files,
                            new CommitCycle(state, files, commits),
                            index,
                            verifyOnOpen);
            opened.set(collection);
            // A graph may have been loaded before the listener could report it.
            state.run(() -> index.onReaderPublished(state.latest().reader()));
            return collection;
        } catch (IOException | RuntimeException cause) {
            throw openFailure(path, reader, files, cause);
        } catch (InternalError unreadable) {
            throw openFailure(path, reader, files, new MappedReadException(unreadable));
        } catch (Error cause) {
            // For example, out of memory. Release the files so that the next attempt can open them.
            Closeables.closeAfter(new IOException(cause), reader);
            Closeables.closeAfter(new IOException(cause), files);
            throw cause;
        }
    }

    private static CollectionUnavailableException openFailure(
            Path path,
            @Nullable DirectoryReader reader,
            @Nullable CollectionFiles files,
            Exception cause) {
        Closeables.closeAfter(cause, reader);
        Closeables.closeAfter(cause, files);
        return new CollectionUnavailableException(
                "cannot open the collection files in " + path + ": " + IoErrors.describe(cause),
                cause);
    }

    /**
     * Returns whether checksum verification of the opened files is still pending. The collection
     * serves requests in the meantime. Rows returned with their vectors are verified against their
     * hashes, but a search may miss a row whose vector is corrupt.
     */
    public boolean isVerifying() {
        return !verified;
    }

    /**
     * Verifies the file checksums if that was deferred at open. This can take a long time.
     * Corruption makes the collection unavailable. If a file cannot be opened, the verification
     * stays pending.
     */
    public void verify(ScrubRateLimiter rateLimiter) {
        if (verified) return;
        ScrubRateLimiter untilClosed = bytes -> failure() == null && rateLimiter.acquire(bytes);
        verified = scrub(CollectionScrub::ofFiles, untilClosed);
    }

    /**
     * Verifies the flushed files and rows at a limited rate. Corruption makes the collection
     * unavailable.
     *
     * @return false if the scrub was cancelled or found corruption
     */
    public boolean scrub(ScrubRateLimiter rateLimiter) {
        files.indexes().verify(rateLimiter::acquire);
        return scrub(CollectionScrub::ofFilesAndRows, rateLimiter);
    }

    /**
     * A pass can keep replaced files for hours, so it starts again after the rewrite of an erasure.
     */
    private boolean scrub(
            Function<ScrubRateLimiter, CollectionScrub> pass, ScrubRateLimiter rateLimiter) {
        SegmentEraser eraser = files.eraser();
        while (true) {
            int rewrites = eraser.completedRewrites();
            ScrubRateLimiter untilRewritten =
                    bytes -> eraser.completedRewrites() == rewrites && rateLimiter.acquire(bytes);
            if (state.scrub(pass.apply(untilRewritten))) return true;
            if (eraser.completedRewrites() == rewrites) return false;
        }
    }

    /**
     * Makes the collection unavailable because a read found corruption.
     *
     * @return the exception to throw to the reader
     */
    public LynseException reportCorruption(CorruptIndexException corruption) {
        return state.reportCorruption(corruption);
    }

    /** Like {@link #reportCorruption}, for any other failure of the files. */
    public LynseException reportFailure(IOException failure) {
        return state.reportCorruption(failure);
    }

    /**
     * Deletes the directory of a closed collection.
     *
     * @throws java.io.UncheckedIOException on an I/O error
     */
    public static void delete(Path path) {
        FileTrees.deleteUnchecked(path);
    }

    /**
     * Permanently rolls a closed collection back to an earlier commit.
     *
     * @param generation the generation of a pinned commit
     * @param logEnd the last committed entry in the log. If the requested commit is missing and the
     *     latest commit is ahead of this entry, the collection becomes unavailable, because it
     *     would skip the next writes.
     * @throws java.io.UncheckedIOException on an I/O error
     */
    public static void rollBack(Path path, long generation, Lsn logEnd) {
        try {
            CollectionFiles.keepOnly(path, generation, logEnd);
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot roll back to commit "
                            + generation
                            + " in "
                            + path
                            + ": "
                            + IoErrors.describe(failure),
                    failure);
        }
    }

    /**
     * Verifies all files and rows of a closed collection without modifying them.
     *
     * @param dimension the vector dimension, or 0 if no row was ever inserted
     * @param flushedLsn the last flushed LSN. If it is {@link Lsn#NONE}, the files need not exist.
     * @param cancelled stops the check when it returns true
     * @throws IOException if the collection cannot be opened or is corrupt. Corruption can also
     *     cause a RuntimeException.
     */
    public static void check(
            Path path,
            int dimension,
            ElementType elementType,
            Lsn flushedLsn,
            BooleanSupplier cancelled)
            throws IOException {
        if (CollectionFiles.hasCommit(path)) {
            CollectionFiles.check(path, dimension, elementType, cancelled);
        } else if (!flushedLsn.equals(Lsn.NONE)) throw new IOException("the files are missing");
    }

    public CollectionId id() {
        return state.id();
    }

    /** Returns whether the entry has already been applied to this collection. */
    public boolean hasApplied(Lsn lsn) {
        return lsn.compareTo(applied()) <= 0;
    }

    /** Returns the LSN of the last applied entry. */
    public Lsn applied() {
        return state.applied();
    }

    /** Returns the reason why the collection is unavailable, or null if it is available. */
    public @Nullable CollectionUnavailableException failure() {
        return state.failure();
    }

    /**
     * Writes a batch. Its dimension must match the collection's, unless it is the first batch.
     *
     * @return the ids of the rows, in row order
     * @throws LynseException InvalidArgument if the batch is rejected. Nothing is changed.
     * @throws CollectionUnavailableException if the collection is or becomes unavailable
     */
    public Ids write(Lsn lsn, RowBatch batch, long clock) {
        return state.write(lsn, batch, clock, Ids.NONE);
    }

    /** Writes a batch and then sets tombstones, as one entry. See {@link #write}. */
    public void writeAndDelete(Lsn lsn, RowBatch batch, long clock, Ids deleted) {
        state.write(lsn, batch, clock, deleted);
    }

    /** A read that decides how an entry is applied. */
    public interface Inspection<T> {
        T read(ReadView view) throws IOException;
    }

    /**
     * Reads the applied state on the apply thread.
     *
     * @throws CollectionUnavailableException if the collection is unavailable or the read fails
     */
    public <T> T inspect(Inspection<T> inspection) {
        return state.apply(applied(), () -> inspection.read(state.latest()));
    }

    /**
     * Sets or clears tombstones. Unknown ids are ignored. Throws the same exceptions as {@link
     * #write}.
     */
    public void setTombstones(Lsn lsn, Ids ids, boolean tombstone) {
        state.apply(
                lsn,
                () -> {
                    RowTable rows = state.rows();
                    if (rows != null) rows.setTombstones(ids, tombstone);
                    return true;
                });
    }

    /**
     * Attaches vectors to existing rows, with or without a tombstone. Each row keeps its vector,
     * fields, order stamp and tombstone. The caller must check a named batch against its field's
     * dimension.
     *
     * @param stored the element type of the named field; ignored for a sparse batch
     * @throws LynseException InvalidArgument if the batch fails {@link
     *     io.lynse.model.attachment.AttachmentRules}, an id does not exist, or a row already has a
     *     vector in the named field. Nothing is changed.
     * @throws CollectionUnavailableException if the collection is or becomes unavailable
     */
    public void attach(Lsn lsn, AttachmentBatch batch, ElementType stored) {
        state.attach(lsn, batch, stored);
    }

    /**
     * Sets the tombstones of those given rows whose current fields match a condition. Unknown ids
     * are ignored. The evaluation has no deadline, so every member gets the same result. Throws the
     * same exceptions as {@link #write}.
     *
     * @return the number of matching rows that had no tombstone before
     */
    public long deleteMatching(Lsn lsn, Ids ids, Condition where) {
        return state.apply(
                lsn,
                () -> {
                    Filter.StoredRowTest test = Filter.of(where).storedRowTest();
                    RowTable rows = state.rows();
                    return rows == null ? 0L : rows.deleteMatching(ids, test);
                });
    }

    /**
     * Replaces or patches the rows that meet the change's conditions. The evaluation has no
     * deadline, so every member gets the same result. The caller must check the dimensions of the
     * vectors.
     *
     * @param clock the clock value for the order stamps of new rows
     * @return the number of rows that met the conditions
     * @throws LynseException InvalidArgument if the change fails {@link
     *     io.lynse.model.change.RowChangeRules} or gives a row invalid fields. Nothing is changed.
     * @throws CollectionUnavailableException if the collection is or becomes unavailable
     */
    public long change(Lsn lsn, RowChange change, long clock) {
        return state.change(lsn, change, clock);
    }

    /**
     * Replaces rows by their state in another generation, including their order stamps and
     * tombstones. Rows that the copy lacks are permanently removed. The caller must check the
     * dimension and the element type.
     *
     * @throws CollectionUnavailableException if the collection is or becomes unavailable
     */
    public void copy(Lsn lsn, CopiedRows copies, UsedIds used) {
        state.copy(lsn, copies, used);
    }

    /**
     * Rewrites rows without some vectors. Each row keeps its order stamp and its tombstone. Unknown
     * ids are ignored.
     *
     * @throws CollectionUnavailableException if the collection is or becomes unavailable
     */
    public void purge(Lsn lsn, Ids ids, RemovedVectors removed) {
        state.purge(lsn, ids, removed.rowChanges());
    }

    /**
     * Drops the index files of removed vectors. New segments use no space for a removed main
     * vector, and cannot have its graph.
     */
    void omit(RemovedVectors removed) {
        storedIndexes().exclude(removed);
        if (removed.hasMain())
            ((CollectionCodec) files.writer().getConfig().getCodec()).omitZeroVectors();
    }

    /**
     * Permanently removes the tombstoned rows. Throws the same exceptions as {@link #write}.
     *
     * @return the number of rows removed
     */
    public long compact(Lsn lsn) {
        return state.apply(
                lsn,
                () -> {
                    RowTable rows = state.flushAll();
                    if (rows == null) return 0L;
                    long removed = Compaction.deleteTombstoned(files.writer(), rows.segments());
                    rows.onCompacted(removed);
                    if (removed > 0) state.segmentWriter().reopen(rows);
                    return removed;
                });
    }

    /** Starts to rewrite the segments that have removed or overwritten rows. */
    void erase(Lsn lsn) {
        state.apply(
                lsn,
                () -> {
                    state.flushAll();
                    files.eraser().start(lsn);
                    return true;
                });
    }

    Erasure.Phase erasurePhase() {
        return failure() == null ? files.eraser().phase() : Erasure.Phase.REWRITING;
    }

    /**
     * Sets the graphs to build. Searches stay exact until {@link #indexBuilt} completes. Does
     * nothing if the collection has failed, because the index is requested again when it is
     * reopened.
     */
    public void requestIndex(GraphRequest requestedIndex) {
        state.run(() -> {
            // Flush first, so that the build covers all rows.
            if (requestedIndex.hasLinks()) state.flushAll();
            state.flushCycle().hasGraph(requestedIndex.hasLinks());
            index.request(requestedIndex, state.latest().reader());
            files.writer().maybeMerge();
        });
    }

    /**
     * Waits until the deadline while the active memtable is large and the previous one is still
     * being flushed.
     */
    public void awaitFlushBacklog(Deadline deadline) throws InterruptedException {
        state.flushCycle().awaitBacklog(deadline);
    }

    /** Waits until the deadline while further entries would soon block the apply thread. */
    public void awaitMemtableRoom(Deadline deadline) throws InterruptedException {
        state.flushCycle().awaitRoom(deadline);
    }

    /** Resumes an index build that a shutdown interrupted. Call once, after log replay. */
    public void resumeIndex() {
        state.run(files.writer()::maybeMerge);
    }

    /** Verifies the derived files soon, because a read has failed unexpectedly. Does not block. */
    public void requestVerification() {
        files.indexes().requestVerification();
    }

    /** Returns the field, text and sparse indexes of the large segments. */
    public StoredIndexes storedIndexes() {
        return files.postings();
    }

    public DerivedIndexes derivedIndexes() {
        return files.indexes();
    }

    public IndexState indexState() {
        return index.state();
    }

    /** Returns the progress of all indexes for the live rows of one of this collection's views. */
    public IndexState indexProgress(ReadView view) {
        return index.progress(view);
    }

    /** Like {@link #indexProgress}, for the graphs alone. */
    public IndexState graphProgress(ReadView view) {
        return index.graphProgress(view);
    }

    /** Returns whether closing the collection would cancel a merge, or work on an index. */
    public boolean hasPendingIndexWork() {
        return index.hasPendingWork();
    }

    public boolean isLoadingGraph() {
        return index.isLoadingGraph();
    }

    /**
     * Waits while the graphs of a collection that has just been opened are being loaded. A search
     * in their files would take the disk and the CPU from the load, and has a lower recall. The
     * wait leaves half of the remaining time for such a search.
     */
    public void awaitGraphs(Deadline deadline) {
        if (graphWait.passed()) return;
        Deadline wait = deadline.atMost(Duration.ofNanos(deadline.remainingNanos() / 2));
        while (isLoadingGraph() && failure() == null && !wait.passed() && !graphWait.passed()) {
            if (Thread.currentThread().isInterrupted()) return;
            LockSupport.parkNanos(GRAPH_POLL_INTERVAL.toNanos());
        }
    }

    /** Returns the merge policy, to which searches report. */
    GraphMerges merges() {
        return files.merges();
    }

    /**
     * Returns the statistics of the indexes. Builds are counted since the collection was opened.
     */
    public IndexStats indexStats(ReadView view) {
        return index.stats(view);
    }

    /**
     * Returns a future that completes when the requested index is ready, its build fails, or the
     * collection is closed.
     */
    public CompletableFuture<IndexState> indexBuilt() {
        return index.built().thenCombine(codesBuilt(), IndexState::and);
    }

    /** Like {@link #indexBuilt}, but does not wait for a graph. */
    public CompletableFuture<IndexState> codesBuilt() {
        return index.codesBuilt(this::flush);
    }

    /** Publishes the result of a merge and starts the next merge if one is due. */
    private static void onMergeFinished(AtomicReference<@Nullable Collection> opened) {
        Collection collection = opened.get();
        if (collection == null) return;
        collection.state.flushCycle().refresh();
        collection.state.run(() -> {
            // A failed merge also changes the index state.
            collection.index.onReaderPublished(collection.state.latest().reader());
            collection.files.writer().maybeMerge();
        });
    }

    /** Returns the counts as of the last applied entry. Call only from the apply thread. */
    public RowCounts counts() {
        return state.counts();
    }

    /**
     * Returns a view that includes the last applied entry. Does not block. The caller must close
     * the view.
     *
     * @throws LynseException Unavailable if the collection has failed
     */
    public ReadView view() {
        return state.view();
    }

    /** Flushes all rows applied so far to Lucene. Reads and writes continue concurrently. */
    public void flush() {
        state.flushCycle().run();
    }

    /** Requests a background flush. */
    public void requestFlush() {
        state.flushCycle().requestFlush();
    }

    /**
     * Flushes and fsyncs all rows as the first phase of a commit. {@link #finishCommit} completes
     * it. Does nothing if the last commit is up to date.
     *
     * @param upTo the LSN that the commit covers. Every entry up to it must have been applied, to
     *     this or another collection.
     */
    public void prepareCommit(Lsn upTo) {
        commits.prepare(upTo);
    }

    public void finishCommit() {
        commits.finish();
    }

    /** Returns whether segments were merged or dropped since the last commit. */
    boolean hasReplacedSegments() {
        return commits.hasReplacedSegments();
    }

    /**
     * Protects the files of the last commit from deletion by later commits and merges. Returns null
     * if there is no commit or the collection has failed.
     */
    @Nullable LastCommit pinCommit() {
        return commits.pin();
    }

    void onUnpinned(long generation) {
        state.run(() -> files.onUnpinned(generation));
    }

    long commitGeneration() {
        return files.generation();
    }

    /** Returns whether closing would lose no entry and no finished merge. */
    boolean isCommitted() {
        return commits.isCommitted();
    }

    /**
     * Returns a retained view if the last commit has this generation and all rows, or else null.
     */
    @Nullable ReadView viewOfCommit(long generation) {
        return commits.viewOf(generation);
    }

    int dimension() {
        return state.latest().dimension();
    }

    /** Returns whether the collection would be slow to reopen. */
    boolean isLarge() {
        return state.latest().counts().rows() >= LARGE_ROWS_MIN;
    }

    /**
     * Returns whether a merge, an index or the verification is unfinished. An index with a problem
     * counts only during an attempt, because the problem may last.
     */
    boolean isIndexing() {
        try (ReadView view = view()) {
            if (isVerifying() || hasPendingIndexWork()) return true;
            CollectionStatus status = status(view);
            return !status.isSettled() && !status.hasProblem();
        } catch (IOException | RuntimeException | InternalError unavailable) {
            return false; // The next read or summary reports the failure.
        }
    }

    boolean hasIndexProblem() {
        try (ReadView view = view()) {
            return status(view).hasProblem();
        } catch (IOException | RuntimeException | InternalError unavailable) {
            return false; // The next read or summary reports the failure.
        }
    }

    /** Returns the status for one of this collection's views. */
    public CollectionStatus status(ReadView view) {
        boolean lacksFieldIndexes = storedIndexes().lacksDeclared();
        return new CollectionStatus(
                view.counts(), indexState(), indexProgress(view), lacksFieldIndexes);
    }

    /**
     * Returns the last LSN that the committed files cover, or {@link Lsn#NONE} if there is no
     * commit. Recovery needs the log from the next entry on.
     *
     * @param upTo an LSN up to which every entry has been applied
     */
    public Lsn flushedUpTo(Lsn upTo) {
        return commits.flushedUpTo(upTo);
    }

    /** Returns the LSN of the last durable commit, or {@link Lsn#NONE} if there is none. */
    public Lsn committed() {
        return commits.committedLsn();
    }

    /**
     * Closes the collection without committing. Reads in progress keep their views until they
     * finish.
     */
    @Override
    public void close() {
        state.close();
    }
}
