package io.lynse.engine;

import io.lynse.compute.ComputePool;
import io.lynse.engine.catalog.CatalogImage;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.CollectionLease;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.derived.container.IndexUnavailableException;
import io.lynse.engine.filter.Filter;
import io.lynse.engine.filter.FilterCache;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.read.RowReader;
import io.lynse.engine.row.RowCounts;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.ViewPart;
import io.lynse.engine.warmup.ReadLoad;
import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;

import org.apache.lucene.index.CorruptIndexException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs reads on one retained view of a collection, and evaluates their filters. Thread-safe. */
final class ViewRunner {

    private static final Logger log = LoggerFactory.getLogger(ViewRunner.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);
    private static final int RETRIES_PER_SEGMENT = 4;

    private final Supplier<CatalogImage> catalog;
    private final OpenCollections collections;
    private final ComputePool pool;
    private final FilterCache filters;
    private final ReadLoad readLoad;

    ViewRunner(
            Supplier<CatalogImage> catalog,
            OpenCollections collections,
            EngineResources resources) {
        this.catalog = catalog;
        this.collections = collections;
        this.pool = resources.searchPool;
        this.filters = resources.filters;
        this.readLoad = resources.readLoad;
    }

    FilteredRows scope(
            ReadView view, @Nullable Condition where, RequestMemory memory, Deadline deadline) {
        if (where == null) return FilteredRows.all(view);
        long parseBytes = Filter.parseBytes(where);
        // One bit per row, held until the request ends.
        long bitsetBytes = view.parts().stream().mapToLong(ViewPart::size).sum() / Byte.SIZE;
        memory.countHeap(parseBytes + bitsetBytes);
        try {
            FilteredRows known = knownRows(view, where, memory, deadline);
            if (known != null) return known;
            return runOnPool(view, memory, deadline, () -> filters.select(view, where, deadline));
        } finally {
            memory.uncountHeap(parseBytes);
        }
    }

    /** Avoids two context switches if the matches of a filter need no evaluation. */
    private @Nullable FilteredRows knownRows(
            ReadView view, Condition where, RequestMemory memory, Deadline deadline) {
        // A failed attempt would put its steps into the profile twice.
        if (deadline.control().profile() != null || !FilterCache.mayBeKnown(view, where))
            return null;
        ReadView.ReadTask<Optional<FilteredRows>> task =
                () -> Optional.ofNullable(filters.selectIfKnown(view, where, deadline));
        return pool.invokeShort(memory, deadline, () -> view.runRetained(task)).orElse(null);
    }

    /** Parses and checks the filter of a new write on the pool. */
    Filter parseForWrite(Condition where, RequestMemory memory, Deadline deadline) {
        long parseBytes = Filter.parseBytes(where);
        memory.countHeap(parseBytes);
        try {
            return pool.invoke(memory, deadline, () -> Filter.forWrite(where));
        } finally {
            memory.uncountHeap(parseBytes);
        }
    }

    interface RowsFunction<T> {
        T apply(FilteredRows rows) throws IOException;
    }

    /** Evaluates a filter and passes its rows to a function, both on the pool. */
    <T> T readMatching(
            CollectionId id,
            @Nullable Condition where,
            RequestMemory memory,
            Deadline deadline,
            RowsFunction<T> function) {
        return withView(
                id,
                (info, view) -> {
                    FilteredRows rows = scope(view, where, memory, deadline);
                    return runOnPool(view, memory, deadline, () -> function.apply(rows));
                });
    }

    interface ViewFunction<T> {
        T apply(CollectionInfo info, ReadView view);
    }

    <T> T withView(CollectionId id, ViewFunction<T> function) {
        return withView(record(id).info(), function);
    }

    /**
     * Returns the record of a collection for a client's read. Every such read calls this method.
     *
     * @throws LynseException NotFound, or Sealed if the generation accepts no reads
     */
    CollectionRecord record(CollectionId id) {
        CollectionRecord record = storedRecord(id);
        if (!record.access().acceptsReads()) throw new LynseException(new LynseError.Sealed(id));
        return record;
    }

    /** Like {@link #record}, whatever the access is. */
    CollectionRecord storedRecord(CollectionId id) {
        CollectionRecord record = catalog.get().record(id);
        if (record == null)
            throw new LynseException(new LynseError.NotFound("collection", id.toString()));
        return record;
    }

    /** Returns the hidden collection with the blobs of an id, or null if it never had any. */
    @Nullable CollectionRecord blobsOf(CollectionId id) {
        return id.equals(SavedObjectChange.COLLECTION)
                ? catalog.get().savedObjects()
                : record(id).blobCompanion();
    }

    <T> T withView(CollectionInfo info, ViewFunction<T> function) {
        try (CollectionLease lease = collections.lease(info.id())) {
            return withView(lease.collection(), info, function);
        }
    }

    /** Returns the counts without opening the collection. */
    RowCounts counts(CollectionInfo info) {
        return collections.peek(
                info.id(),
                open -> withView(open, info, (_, view) -> view.counts()),
                (status, _) -> status.counts());
    }

    private <T> T withView(Collection collection, CollectionInfo info, ViewFunction<T> function) {
        ReadView view = collection.view();
        long startNanos = System.nanoTime();
        try {
            return applyWithRetries(function, info, view);
        } catch (UncheckedIOException failed) {
            throw failed.getCause() instanceof CorruptIndexException corruption
                    ? collection.reportCorruption(corruption)
                    : failed;
        } catch (InternalError unreadable) {
            throw reportUnreadable(collection, unreadable);
        } catch (IllegalStateException | IndexOutOfBoundsException unexpected) {
            // The pool wraps the errors of its threads.
            if (unexpected.getCause() instanceof InternalError unreadable)
                throw reportUnreadable(collection, unreadable);
            // A mapped index file may have become corrupt.
            collection.requestVerification();
            throw unexpected;
        } finally {
            readLoad.record(System.nanoTime() - startNanos);
            release(view);
        }
    }

    /**
     * Repeats a read that lost an index. The next attempt scans that segment, or uses the rebuilt
     * index.
     */
    private static <T> T applyWithRetries(
            ViewFunction<T> function, CollectionInfo info, ReadView view) {
        for (int attempt = 1; ; attempt++) {
            try {
                return function.apply(info, view);
            } catch (IndexUnavailableException lost) {
                if (attempt > RETRIES_PER_SEGMENT * view.segments().size())
                    throw new LynseException(
                            new LynseError.Unavailable(
                                    "the index files of collection "
                                            + info.id()
                                            + " were replaced repeatedly during the read; retry the"
                                            + " request. If the error persists, check the node's"
                                            + " disk",
                                    RETRY_AFTER),
                            lost);
            }
        }
    }

    /**
     * Converts the JVM's report of a failed read of a mapped file. Tomcat would treat it as fatal,
     * and send no response.
     */
    static LynseException reportUnreadable(Collection collection, InternalError cause) {
        log.atWarn()
                .addKeyValue("collection", collection.id())
                .setCause(cause)
                .log("failed to read a memory-mapped file");
        collection.requestVerification();
        return new LynseException(
                new LynseError.Unavailable(
                        "cannot read a file of collection "
                                + collection.id()
                                + "; retry the request. If the error persists, check the node's"
                                + " disk",
                        RETRY_AFTER),
                cause);
    }

    /** Runs a read on a pool thread and waits for the result. */
    <T> T runOnPool(
            ReadView view, RequestMemory memory, Deadline deadline, ReadView.ReadTask<T> task) {
        return pool.invoke(memory, deadline, () -> view.runRetained(task));
    }

    /** Runs a read whose caller has no deadline. */
    <T> T runOnPool(ReadView view, ReadView.ReadTask<T> task) {
        return runOnPool(view, RequestMemory.unbounded(), defaultDeadline(), task);
    }

    static Deadline defaultDeadline() {
        return Deadline.after(DEFAULT_TIMEOUT);
    }

    /**
     * Runs a read on the pool. A short one starts on the calling thread, and must be repeatable.
     */
    <T> T run(
            ReadView view,
            boolean isShort,
            RequestMemory memory,
            Deadline deadline,
            ReadView.ReadTask<T> task) {
        // Only the pool checks the deadline.
        return isShort && !deadline.passed()
                ? pool.invokeShort(memory, deadline, () -> view.runRetained(task))
                : runOnPool(view, memory, deadline, task);
    }

    /** Returns a runner that starts short steps on the calling thread. */
    RowReader.Runner runner(ReadView view, RequestMemory memory, Deadline deadline) {
        return new RowReader.Runner() {
            @Override
            public <T> T run(boolean isShort, ReadView.ReadTask<T> step) {
                return ViewRunner.this.run(view, isShort, memory, deadline, step);
            }
        };
    }

    private static void release(ReadView view) {
        try {
            view.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot close the files of a view: " + IoErrors.describe(failure), failure);
        }
    }
}
