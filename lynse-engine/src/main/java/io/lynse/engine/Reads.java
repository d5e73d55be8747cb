package io.lynse.engine;

import io.lynse.engine.catalog.Catalog;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.filter.Filters;
import io.lynse.engine.filter.Scope;
import io.lynse.engine.index.hnsw.HnswIndex;
import io.lynse.engine.index.hnsw.IndexFigures;
import io.lynse.engine.memtable.Part;
import io.lynse.engine.memtable.View;
import io.lynse.engine.read.RowReader;
import io.lynse.engine.row.RowCounts;
import io.lynse.engine.search.BatchPlan;
import io.lynse.engine.search.ComputePool;
import io.lynse.engine.search.ScanCost;
import io.lynse.engine.search.Searcher;
import io.lynse.engine.search.SegmentCopies;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionInfo;
import io.lynse.model.CollectionStats;
import io.lynse.model.Condition;
import io.lynse.model.Deadline;
import io.lynse.model.Hits;
import io.lynse.model.Metric;
import io.lynse.model.Query;
import io.lynse.model.RowId;
import io.lynse.model.RowSelection;
import io.lynse.model.Rows;
import io.lynse.model.Vectors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.lucene.index.CorruptIndexException;
import org.jspecify.annotations.Nullable;

/** Implements the read operations of {@link Engine}, which documents their errors. Each read uses one {@link View} of one collection. */
final class Reads {

    /** Estimated heap bytes per character of a filter while it is parsed: the tokens and the syntax tree. */
    private static final long CONDITION_BYTES = 256;

    private final Supplier<Catalog> catalog;
    private final OpenCollections collections;
    private final Searcher searcher;
    private final SegmentCopies copies;
    private final ComputePool pool;
    private final Filters filters = new Filters();

    Reads(Supplier<Catalog> catalog, OpenCollections collections, Searcher searcher, SegmentCopies copies, ComputePool pool) {
        this.catalog = catalog;
        this.collections = collections;
        this.searcher = searcher;
        this.copies = copies;
        this.pool = pool;
    }

    Hits search(CollectionId id, Query query, RequestMemory memory, Deadline deadline) {
        return reading(id, (info, view) -> {
            float[][] one = {query.vector()};
            check(one[0], view.dimension());
            count(new BatchPlan(1, Math.min(query.options().k(), view.counts().live())), memory);
            return searcher.search(scope(view, query.options().where(), memory, deadline), metric(info, query.options()), collections.get(id).index(), one, query.options(), memory).getFirst();
        });
    }

    private static void count(BatchPlan batch, RequestMemory memory) {
        memory.countHeap(batch.answerBytes() + batch.scratchBytes());
    }

    /** A coordinator that merges results needs comparable scores from all groups, including one that has not applied a metric change yet. The metric of the request therefore takes precedence. */
    private static Metric metric(CollectionInfo info, Query.Options options) {
        return Objects.requireNonNullElse(options.metric(), info.metric());
    }

    List<Hits> batchSearch(CollectionId id, Vectors queries, Query.Options options, RequestMemory memory, Deadline deadline) {
        return reading(id, (info, view) -> {
            var batch = new BatchPlan(queries.count(), Math.min(options.k(), view.counts().live()));
            count(batch, memory);
            Scope scope = scope(view, options.where(), memory, deadline);
            var answers = new ArrayList<Hits>(queries.count());
            for (int from = 0; from < queries.count(); from += batch.blockQueries()) {
                if (deadline.passed()) throw late(from, queries.count());
                var block = new float[Math.min(batch.blockQueries(), queries.count() - from)][];
                for (int q = 0; q < block.length; q++) check(block[q] = queries.row(from + q), view.dimension());
                answers.addAll(searcher.search(scope, metric(info, options), collections.get(id).index(), block, options, memory));
            }
            memory.uncountHeap(batch.scratchBytes());
            return answers;
        });
    }

    Rows read(CollectionId id, RowSelection selection, boolean withVectors, boolean withFields, RequestMemory memory, Deadline deadline) {
        return reading(id, (info, view) -> {
            Scope scope = scope(view, selection instanceof RowSelection.Where(Condition condition) ? condition : null, memory, deadline);
            return computed(view, () -> new RowReader(scope).read(selection, withVectors, withFields, memory));
        });
    }

    private Scope scope(View view, @Nullable Condition where, RequestMemory memory, Deadline deadline) {
        if (where == null) return Scope.all(view);
        long read = CONDITION_BYTES * where.text().length();
        long selected = view.parts().stream().mapToLong(Part::size).sum() / Byte.SIZE; // one bit per row, held until the request ends
        memory.countHeap(read + selected);
        try {
            return computed(view, () -> filters.select(view, where, deadline));
        } finally {
            memory.uncountHeap(read);
        }
    }

    boolean hasRow(CollectionId id, RowId row) {
        return reading(id, (info, view) -> computed(view, () -> new RowReader(view).has(row)));
    }

    CollectionStats stats(CollectionId id, boolean withFieldNames) {
        return reading(id, (info, view) -> {
            RowCounts counts = view.counts();
            return new CollectionStats(
                    info,
                    counts.rows(),
                    counts.tombstones(),
                    counts.largestIntId(),
                    counts.rowsEver(),
                    counts.holdsTextIds(),
                    withFieldNames ? computed(view, () -> new RowReader(view).fieldNames()) : List.of(),
                    collections.folder(id).toString());
        });
    }

    ScanCost scanCost(CollectionId id) {
        return reading(id, (info, view) -> copies.cost(view));
    }

    IndexFigures indexFigures(CollectionId id) {
        return reading(id, (info, view) -> {
            Collection collection = collections.get(id);
            HnswIndex wanted = collection.index();
            long unlinked = wanted == null ? 0 : Searcher.unlinkedRows(view, wanted.graph().metric());
            return new IndexFigures(collection.indexState(), collection.indexBuilds(), unlinked);
        });
    }

    /** Aborts a batch after its deadline: the caller no longer waits, and other requests need the CPU. */
    private static LynseException late(int answered, int queries) {
        return new LynseException(new LynseError.DeadlineExceeded(answered + " of " + queries + " queries completed before the deadline; send fewer queries per request"));
    }

    private static void check(float[] query, int dimension) {
        if (dimension > 0 && query.length != dimension) {
            throw invalid("Dimension mismatch: expected " + dimension + ", got " + query.length);
        }
        for (float element : query) {
            if (!Float.isFinite(element)) throw invalid("a query vector has a component that is NaN or infinite");
        }
    }

    private interface Reading<T> {
        T from(CollectionInfo info, View view);
    }

    private <T> T reading(CollectionId id, Reading<T> reading) {
        CollectionInfo info = catalog.get().byId(id).orElseThrow(() -> new LynseException(new LynseError.NotFound("collection", id.toString())));
        Collection collection = collections.toRead(id);
        View view = collection.view();
        try {
            return reading.from(info, view);
        } catch (UncheckedIOException failed) {
            throw failed.getCause() instanceof CorruptIndexException damage ? collection.damaged(damage) : failed;
        } finally {
            release(view);
        }
    }

    /** Runs a read on a pool thread and waits for the result. */
    private <T> T computed(View view, View.Reading<T> task) {
        List<Callable<T>> tasks = List.of(() -> view.reading(task));
        return pool.all(tasks).getFirst();
    }

    private static void release(View view) {
        try {
            view.close();
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot close the files of a view: " + failure.getMessage(), failure);
        }
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("vector", reason));
    }
}
