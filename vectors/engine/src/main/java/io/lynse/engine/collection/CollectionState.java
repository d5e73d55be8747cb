package io.lynse.engine.collection;

import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.memtable.Layers;
import io.lynse.engine.memtable.Memtable;
import io.lynse.engine.row.CopiedRows;
import io.lynse.engine.row.RowCounts;
import io.lynse.engine.segment.SegmentSet;
import io.lynse.engine.vector.hnsw.SegmentGraph;
import io.lynse.engine.view.ReadView;
import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.files.Shortage;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.AttachmentRules;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.RowChangeRules;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.copy.UsedIds;
import io.lynse.model.row.BatchRules;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.storage.dataset.CollectionUnavailableException;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.store.AlreadyClosedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The mutable state of a collection: its rows, the published view and any failure. One lock guards
 * all changes. The view and the failure are read without the lock.
 */
final class CollectionState implements FlushCycle.Owner {

    private static final Logger log = LoggerFactory.getLogger(CollectionState.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    private final CollectionId id;
    private final ElementType elementType;
    private final FlushScheduler flushScheduler;
    private final ReentrantLock lock = new ReentrantLock();
    private final CollectionFiles files;
    private final CommitState commits;
    private final SegmentWriter segmentWriter;
    private final FlushCycle flushCycle;
    private final CollectionIndex index;
    private final IndexScheduler indexScheduler;

    private int dimension;
    private Layers published;
    private @Nullable RowTable table; // Null until the first row is written.
    private boolean closed;
    private volatile ReadView view;
    private volatile @Nullable CollectionUnavailableException failure;

    CollectionState(
            CollectionId id,
            ElementType elementType,
            FlushScheduler flushScheduler,
            CollectionFiles files,
            CommitState commits,
            CollectionIndex index,
            IndexScheduler indexScheduler,
            SegmentSet stored,
            Lsn applied,
            int dimension) {
        this.id = id;
        this.elementType = elementType;
        this.flushScheduler = flushScheduler;
        this.files = files;
        this.commits = commits;
        this.index = index;
        this.indexScheduler = indexScheduler;
        segmentWriter = new SegmentWriter(files, flushScheduler.thresholds());
        flushCycle = new FlushCycle(this, lock, segmentWriter, flushScheduler);
        flushCycle.hasGraph(index.requested().hasLinks());
        published = Layers.of(stored);
        view = new ReadView(published, files.initialCommit().counts(), applied, dimension);
        this.dimension = dimension;
        if (dimension > 0) {
            table =
                    new RowTable(
                            dimension,
                            elementType,
                            flushScheduler.chunks(),
                            published,
                            view.counts());
            publish(applied);
        }
    }

    CollectionId id() {
        return id;
    }

    FlushCycle flushCycle() {
        return flushCycle;
    }

    SegmentWriter segmentWriter() {
        return segmentWriter;
    }

    /** Returns the LSN of the published view. */
    Lsn applied() {
        return view.lsn();
    }

    @Nullable CollectionUnavailableException failure() {
        return failure;
    }

    RowCounts counts() {
        return table == null ? view.counts() : table.counts();
    }

    /** Returns the current view without retaining it. */
    ReadView latest() {
        return view;
    }

    /**
     * Returns the current view, retained for the caller.
     *
     * @throws LynseException Unavailable if the collection has failed
     */
    ReadView view() {
        while (true) {
            CollectionUnavailableException cause = failure;
            if (cause != null) throw unavailable(cause);
            ReadView current = view;
            // Retaining fails if a newer view was published concurrently.
            if (current.retain()) return current;
        }
    }

    /** See {@link Collection#writeAndDelete}. */
    Ids write(Lsn lsn, RowBatch batch, long clock, Ids deleted) {
        assert lsn.compareTo(applied()) > 0 : "entry " + lsn + " is already applied";
        long bytes = RowTable.estimateBytes(batch, elementType);
        flushScheduler.awaitCapacity(bytes);
        return apply(
                lsn,
                () -> {
                    if (batch.count() == 0) return batch.ids() == null ? Ids.NONE : batch.ids();
                    BatchRules.check(batch, elementType);
                    RowTable rows = tableFor(batch.vectors().dimension());
                    Ids written =
                            bypassesMemtable(bytes, rows.keptAttachmentBytes(batch))
                                    ? segmentWriter.writeThrough(flushAll(rows), batch, clock)
                                    : rows.write(batch, clock);
                    rows.setTombstones(deleted, true);
                    return written;
                });
    }

    /** Returns the table. If there is none, creates one with the given dimension. */
    private RowTable tableFor(int rowDimension) {
        if (table != null) return table;
        dimension = rowDimension;
        var created =
                new RowTable(
                        dimension, elementType, flushScheduler.chunks(), published, view.counts());
        table = created;
        publish(); // Publish the new table's layers.
        return created;
    }

    /** See {@link Collection#change}. */
    long change(Lsn lsn, RowChange change, long clock) {
        assert lsn.compareTo(applied()) > 0 : "entry " + lsn + " is already applied";
        long bytes = RowChangePlan.estimateBytes(change, view.dimension(), elementType);
        flushScheduler.awaitCapacity(bytes);
        return apply(
                lsn,
                () -> {
                    RowChangeRules.check(change, elementType);
                    var planner = new RowChangePlan.Planner(change);
                    if (change.ids().size() == 0) return 0L;
                    // A change that cannot insert a row must not set the dimension.
                    int inserted = change.insertedDimension();
                    RowTable rows = inserted == 0 ? table : tableFor(inserted);
                    if (rows == null) return 0L;
                    RowChangePlan plan = planner.plan(rows);
                    if (plan.matchedRows() == 0) return 0L;
                    if (plan.count() > 0 && bypassesMemtable(bytes, plan.copiedBytes())) {
                        segmentWriter.changeThrough(flushAll(rows), plan, clock);
                    } else {
                        rows.change(plan, clock);
                    }
                    rows.setTombstones(plan.deleted(), true);
                    return (long) plan.matchedRows();
                });
    }

    /** See {@link Collection#copy}. */
    void copy(Lsn lsn, CopiedRows copies, UsedIds used) {
        long bytes =
                Memtable.estimateBytes(
                        (int) copies.existing().count(),
                        copies.dimension(),
                        elementType,
                        copies.contentBytes());
        flushScheduler.awaitCapacity(bytes);
        apply(
                lsn,
                () -> {
                    RowTable rows = copies.dimension() == 0 ? table : tableFor(copies.dimension());
                    if (rows == null) return false;
                    boolean direct = bypassesMemtable(bytes, 0);
                    // The flush can release the lock, so it must precede all changes.
                    if (direct || rows.needsFlushFor(copies)) {
                        segmentWriter.copyAfterFlush(flushAll(rows), copies, direct);
                    } else {
                        rows.copy(copies);
                    }
                    rows.inherit(used);
                    return true;
                });
    }

    /** See {@link Collection#purge}. */
    void purge(Lsn lsn, Ids ids, VectorChanges removal) {
        long bytes = Memtable.estimateBytes(ids.size(), view.dimension(), elementType, 0);
        flushScheduler.awaitCapacity(bytes);
        apply(
                lsn,
                () -> {
                    RowTable rows = table;
                    if (rows == null) return false;
                    if (bypassesMemtable(bytes, rows.contentBytes(ids))) {
                        segmentWriter.purgeThrough(flushAll(rows), ids, removal);
                    } else {
                        rows.purge(ids, removal);
                    }
                    return true;
                });
    }

    /** See {@link Collection#attach}. */
    void attach(Lsn lsn, AttachmentBatch batch, ElementType stored) {
        Ids ids = batch.ids();
        long bytes =
                Memtable.estimateBytes(
                        ids.size(),
                        view.dimension(),
                        elementType,
                        EncodedAttachments.addedBytes(batch, stored));
        flushScheduler.awaitCapacity(bytes);
        apply(
                lsn,
                () -> {
                    AttachmentRules.check(batch, stored);
                    if (ids.size() == 0) return false;
                    RowTable rows = table;
                    if (rows == null) throw RowTable.unknownId(ids.get(0));
                    if (bypassesMemtable(bytes, rows.validate(batch))) {
                        segmentWriter.attachThrough(flushAll(rows), batch, stored);
                    } else {
                        rows.attach(batch, stored);
                    }
                    return true;
                });
    }

    /**
     * Returns whether a batch must go directly to Lucene. The size of the stored data that a batch
     * copies is known only under the lock, where a write cannot wait for the budget. That part may
     * exceed the budget by at most one memtable.
     *
     * @param admittedBytes the size for which the batch has waited
     * @param copiedBytes the size of the stored fields and attachments that the batch copies
     */
    private boolean bypassesMemtable(long admittedBytes, long copiedBytes) {
        long copied = Memtable.estimateBytes(0, dimension, elementType, copiedBytes);
        return flushScheduler.budget().isTooLarge(admittedBytes + copied)
                || copied > flushScheduler.thresholds().bytes();
    }

    interface Change<T> {
        T run() throws IOException;
    }

    /**
     * Applies one entry and publishes the result.
     *
     * @throws LynseException if the entry is rejected
     * @throws CollectionUnavailableException if the collection is or becomes unavailable
     */
    <T> T apply(Lsn lsn, Change<T> change) {
        lock.lock();
        try {
            flushCycle.awaitCapacity();
            if (failure != null) throw failure;
            T result = change.run();
            publish(lsn);
            flushCycle.onEntryApplied();
            return result;
        } catch (LynseException rejected) {
            publish(lsn);
            throw rejected;
        } catch (IOException | RuntimeException cause) {
            throw markFailed(cause);
        } catch (InternalError unreadable) {
            throw markFailed(new MappedReadException(unreadable));
        } catch (Error cause) {
            // For example, out of memory. The entry may be partially applied, so no checkpoint may
            // include these rows.
            markFailed(cause);
            throw cause;
        } finally {
            lock.unlock();
        }
    }

    /**
     * See {@link Collection#scrub}. Holds neither the lock nor a view, because a view would keep
     * the memtable in memory.
     */
    boolean scrub(CollectionScrub scrub) {
        DirectoryReader reader;
        int rowDimension;
        try (ReadView now = view()) {
            reader = now.reader();
            rowDimension = now.dimension();
            reader.incRef();
        } catch (LynseException | IOException unavailable) {
            return false;
        }
        try {
            // A pass can take hours, and must not keep a replaced graph in memory.
            if (reader.leaves().stream().anyMatch(leaf -> SegmentGraph.existsIn(leaf.reader()))) {
                DirectoryReader shared = reader;
                reader = files.readDetached(shared);
                releaseReader(shared);
            }
            return scrub.run(reader, rowDimension, elementType);
        } catch (CorruptIndexException corruption) {
            run(() -> {
                throw corruption;
            });
            return false;
        } catch (IOException | AlreadyClosedException unreadable) {
            if (failure == null) {
                log.atWarn()
                        .addKeyValue("collection", id)
                        .setCause(unreadable)
                        .log("scrub could not read all files; the next pass will retry");
            }
            return false;
        } catch (InternalError unreadable) {
            run(() -> {
                throw new MappedReadException(unreadable);
            });
            return false;
        } catch (RuntimeException decodeFailure) { // Decoding corrupt data can throw any exception.
            run(() -> {
                throw decodeFailure;
            });
            return false;
        } finally {
            releaseReader(reader);
        }
    }

    private void releaseReader(DirectoryReader reader) {
        try {
            reader.decRef();
        } catch (IOException cause) {
            run(() -> {
                throw cause;
            });
        }
    }

    interface Step {
        void run() throws IOException;
    }

    /** Runs a step under the lock. Does nothing if the collection has failed or is closed. */
    void run(Step step) {
        lock.lock();
        try {
            if (failure == null) step.run();
        } catch (IOException | RuntimeException cause) {
            markFailed(cause);
        } catch (InternalError unreadable) {
            markFailed(new MappedReadException(unreadable));
        } catch (Error cause) {
            markFailed(cause);
            throw cause;
        } finally {
            lock.unlock();
        }
    }

    <T> T withLock(Supplier<T> supplier) {
        lock.lock();
        try {
            return supplier.get();
        } finally {
            lock.unlock();
        }
    }

    /** Flushes all applied rows to Lucene and returns the table. Requires the lock. */
    @Nullable RowTable flushAll() {
        assert lock.isHeldByCurrentThread();
        flushCycle.run();
        if (failure != null) throw failure;
        assert table == null || table.isFlushed() : "rows remain after a flush";
        return table;
    }

    private RowTable flushAll(RowTable rows) {
        flushAll();
        return rows;
    }

    void close() {
        lock.lock();
        try {
            if (closed) return;
            closed = true;
            if (failure == null) {
                failure =
                        new CollectionUnavailableException(
                                "the collection is closed", new IllegalStateException("closed"));
            }
            index.close();
            flushCycle.end();
            published.release();
            files.close();
        } catch (IOException cause) {
            log.atWarn()
                    .addKeyValue("collection", id)
                    .setCause(cause)
                    .log("failed to close collection cleanly");
        } finally {
            lock.unlock();
        }
    }

    /**
     * Fails the collection because a read found corruption.
     *
     * @return the exception to throw to the reader
     */
    LynseException reportCorruption(IOException corruption) {
        lock.lock();
        try {
            CollectionUnavailableException known = failure;
            return unavailable(known != null ? known : markFailed(corruption));
        } finally {
            lock.unlock();
        }
    }

    @Override
    public @Nullable RowTable rows() {
        return table;
    }

    @Override
    public boolean isOpen() {
        return failure == null;
    }

    @Override
    public void publish() {
        publish(applied());
    }

    @Override
    public void fail(Throwable cause) {
        markFailed(
                cause instanceof InternalError unreadable
                        ? new MappedReadException(unreadable)
                        : cause);
    }

    /** Publishes the applied state with a single volatile write. */
    private void publish(Lsn lsn) {
        assert lsn.compareTo(applied()) >= 0 : "entry " + lsn + " follows " + applied();
        Layers now = table == null ? published : table.layers();
        Layers before = published;
        view = new ReadView(now, counts(), lsn, dimension);
        published = now;
        if (now == before) return;
        // A flush, a merge or a compaction must neither lose nor duplicate a row.
        assert table == null || !table.isFlushed() || now.segments().has(counts()) : counts();
        if (now.segments() != before.segments())
            onSegmentsPublished(before.segments().reader(), now.segments().reader());
        release(before);
    }

    private void onSegmentsPublished(DirectoryReader before, DirectoryReader now) {
        boolean graphBuilt = index.onReaderPublished(now);
        if (!graphBuilt && segmentNames(now).containsAll(segmentNames(before))) return;
        commits.onSegmentsReplaced(Math.max(0, before.maxDoc() - now.maxDoc()));
        // A graph that is not committed would have to be built again after a crash.
        if (graphBuilt
                || files.eraser().awaitsCommit(now)
                || commits.wouldFreeMostSpace(now.maxDoc(), (long) dimension * Float.BYTES))
            indexScheduler.requestCheckpoint();
    }

    private static Set<String> segmentNames(DirectoryReader reader) {
        return reader.leaves().stream()
                .map(leaf -> ((SegmentReader) leaf.reader()).getSegmentName())
                .collect(Collectors.toSet());
    }

    private void release(Layers layers) {
        try {
            layers.release();
        } catch (IOException cause) {
            markFailed(cause);
        }
    }

    private CollectionUnavailableException markFailed(Throwable cause) {
        if (cause instanceof CollectionUnavailableException known) return known;
        var reason =
                new CollectionUnavailableException(
                        "collection "
                                + id
                                + " is unavailable on this node: cannot use its files in "
                                + files.path()
                                + ": "
                                + IoErrors.describe(cause)
                                + (Shortage.anyIsCauseOf(cause)
                                        ? "; it will be reopened when "
                                                + Shortage.endCondition(cause)
                                        : "; restart the node to reopen it"),
                        cause);
        failure = reason;
        flushCycle.releaseBudget();
        log.atError()
                .addKeyValue("collection", id)
                .addKeyValue("path", files.path())
                .setCause(cause)
                .log("collection unavailable");
        return reason;
    }

    private static LynseException unavailable(CollectionUnavailableException cause) {
        return new LynseException(
                new LynseError.Unavailable(String.valueOf(cause.getMessage()), RETRY_AFTER), cause);
    }
}
