package io.lynse.engine;

import io.lynse.engine.catalog.Catalog;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.filter.FilterCache;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.index.hnsw.HnswIndex;
import io.lynse.engine.index.hnsw.IndexStats;
import io.lynse.engine.memtable.ReadView;
import io.lynse.engine.memtable.ViewPart;
import io.lynse.engine.read.RowReader;
import io.lynse.engine.row.RowCounts;
import io.lynse.engine.search.BatchPlan;
import io.lynse.engine.search.ComputePool;
import io.lynse.engine.search.QuantizedVectorCache;
import io.lynse.engine.search.ScanCost;
import io.lynse.engine.search.Searcher;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionInfo;
import io.lynse.model.CollectionStats;
import io.lynse.model.Condition;
import io.lynse.model.Deadline;
import io.lynse.model.Hits;
import io.lynse.model.Query;
import io.lynse.model.RowId;
import io.lynse.model.RowSelection;
import io.lynse.model.Rows;
import io.lynse.model.Vectors;
import io.lynse.model.index.Metric;

import org.apache.lucene.index.CorruptIndexException;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * Implements the read operations of {@link Engine}, which documents their errors. Each read uses
 * one {@link ReadView} of one collection.
 */
final class CollectionReader {

    /**
     * Estimated heap bytes per character of a filter while it is parsed: the tokens and the syntax
     * tree.
     */
    private static final long CONDITION_BYTES_PER_CHAR = 256;

    private final Supplier<Catalog> catalog;
    private final OpenCollections collections;
    private final Searcher searcher;
    private final QuantizedVectorCache quantizedVectors;
    private final ComputePool pool;
    private final FilterCache filters = new FilterCache();

    CollectionReader(
            Supplier<Catalog> catalog,
            OpenCollections collections,
            Searcher searcher,
            QuantizedVectorCache quantizedVectors,
            ComputePool pool) {
        this.catalog = catalog;
        this.collections = collections;
        this.searcher = searcher;
        this.quantizedVectors = quantizedVectors;
        this.pool = pool;
    }

    Hits search(CollectionId id, Query query, RequestMemory memory, Deadline deadline) {
        return withView(
                id,
                (info, view) -> {
                    float[][] one = {query.vector()};
                    validateQuery(one[0], view.dimension());
                    reserveMemory(
                            new BatchPlan(1, Math.min(query.options().k(), view.counts().live())),
                            memory);
                    return searcher.search(
                                    scope(view, query.options().where(), memory, deadline),
                                    metric(info, query.options()),
                                    collections.get(id).index(),
                                    one,
                                    query.options(),
                                    memory)
                            .getFirst();
                });
    }

    private static void reserveMemory(BatchPlan batch, RequestMemory memory) {
        memory.countHeap(batch.resultBytes() + batch.scratchBytes());
    }

    /**
     * A coordinator that merges results needs comparable scores from all groups, including one that
     * has not applied a metric change yet. The metric of the request therefore takes precedence.
     */
    private static Metric metric(CollectionInfo info, Query.Options options) {
        return Objects.requireNonNullElse(options.metric(), info.metric());
    }

    List<Hits> batchSearch(
            CollectionId id,
            Vectors queries,
            Query.Options options,
            RequestMemory memory,
            Deadline deadline) {
        return withView(
                id,
                (info, view) -> {
                    var batch =
                            new BatchPlan(
                                    queries.count(), Math.min(options.k(), view.counts().live()));
                    reserveMemory(batch, memory);
                    FilteredRows scope = scope(view, options.where(), memory, deadline);
                    var results = new ArrayList<Hits>(queries.count());
                    for (int from = 0; from < queries.count(); from += batch.blockQueries()) {
                        if (deadline.passed()) throw deadlineExceeded(from, queries.count());
                        var block =
                                new float[Math.min(batch.blockQueries(), queries.count() - from)][];
                        for (int q = 0; q < block.length; q++) {
                            validateQuery(block[q] = queries.row(from + q), view.dimension());
                        }
                        results.addAll(
                                searcher.search(
                                        scope,
                                        metric(info, options),
                                        collections.get(id).index(),
                                        block,
                                        options,
                                        memory));
                    }
                    memory.uncountHeap(batch.scratchBytes());
                    return results;
                });
    }

    Rows read(
            CollectionId id,
            RowSelection selection,
            boolean withVectors,
            boolean withFields,
            RequestMemory memory,
            Deadline deadline) {
        return withView(
                id,
                (info, view) -> {
                    FilteredRows scope =
                            scope(
                                    view,
                                    selection instanceof RowSelection.Where(Condition condition)
                                            ? condition
                                            : null,
                                    memory,
                                    deadline);
                    return runOnPool(
                            view,
                            () ->
                                    new RowReader(scope)
                                            .read(selection, withVectors, withFields, memory));
                });
    }

    private FilteredRows scope(
            ReadView view, @Nullable Condition where, RequestMemory memory, Deadline deadline) {
        if (where == null) return FilteredRows.all(view);
        long parseBytes = CONDITION_BYTES_PER_CHAR * where.text().length();
        // One bit per row, held until the request ends.
        long bitsetBytes = view.parts().stream().mapToLong(ViewPart::size).sum() / Byte.SIZE;
        memory.countHeap(parseBytes + bitsetBytes);
        try {
            return runOnPool(view, () -> filters.select(view, where, deadline));
        } finally {
            memory.uncountHeap(parseBytes);
        }
    }

    boolean hasRow(CollectionId id, RowId row) {
        return withView(
                id, (info, view) -> runOnPool(view, () -> new RowReader(view).contains(row)));
    }

    CollectionStats stats(CollectionId id, boolean withFieldNames) {
        return withView(
                id,
                (info, view) -> {
                    RowCounts counts = view.counts();
                    return new CollectionStats(
                            info,
                            counts.rows(),
                            counts.tombstones(),
                            counts.largestIntId(),
                            counts.rowsEver(),
                            counts.everHadStringIds(),
                            withFieldNames
                                    ? runOnPool(view, () -> new RowReader(view).fieldNames())
                                    : List.of(),
                            collections.directory(id).toString());
                });
    }

    ScanCost scanCost(CollectionId id) {
        return withView(id, (info, view) -> quantizedVectors.cost(view));
    }

    IndexStats indexStats(CollectionId id) {
        return withView(
                id,
                (info, view) -> {
                    Collection collection = collections.get(id);
                    HnswIndex wanted = collection.index();
                    long unlinked =
                            wanted == null
                                    ? 0
                                    : Searcher.unlinkedRows(view, wanted.graph().metric());
                    return new IndexStats(
                            collection.indexState(), collection.indexBuilds(), unlinked);
                });
    }

    /**
     * Aborts a batch after its deadline: the caller no longer waits, and other requests need the
     * CPU.
     */
    private static LynseException deadlineExceeded(int completed, int queries) {
        return new LynseException(
                new LynseError.DeadlineExceeded(
                        completed
                                + " of "
                                + queries
                                + " queries completed before the deadline; send fewer queries per"
                                + " request"));
    }

    private static void validateQuery(float[] query, int dimension) {
        if (dimension > 0 && query.length != dimension) {
            throw invalid("Dimension mismatch: expected " + dimension + ", got " + query.length);
        }
        for (float element : query) {
            if (!Float.isFinite(element)) {
                throw invalid("a query vector has a component that is NaN or infinite");
            }
        }
    }

    private interface ViewFunction<T> {
        T apply(CollectionInfo info, ReadView view);
    }

    private <T> T withView(CollectionId id, ViewFunction<T> function) {
        CollectionInfo info =
                catalog.get()
                        .byId(id)
                        .orElseThrow(
                                () ->
                                        new LynseException(
                                                new LynseError.NotFound(
                                                        "collection", id.toString())));
        Collection collection = collections.getForRead(id);
        ReadView view = collection.view();
        try {
            return function.apply(info, view);
        } catch (UncheckedIOException failed) {
            throw failed.getCause() instanceof CorruptIndexException corruption
                    ? collection.reportCorruption(corruption)
                    : failed;
        } finally {
            release(view);
        }
    }

    /** Runs a read on a pool thread and waits for the result. */
    private <T> T runOnPool(ReadView view, ReadView.ReadTask<T> task) {
        List<Callable<T>> tasks = List.of(() -> view.runRetained(task));
        return pool.invokeAll(tasks).getFirst();
    }

    private static void release(ReadView view) {
        try {
            view.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot close the files of a view: " + failure.getMessage(), failure);
        }
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("vector", reason));
    }
}
