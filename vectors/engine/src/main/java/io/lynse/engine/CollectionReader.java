package io.lynse.engine;

import io.lynse.engine.blob.BlobReader;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.filter.ValueReader;
import io.lynse.engine.indexcache.SegmentIndexCache;
import io.lynse.engine.named.NamedVectorSearcher;
import io.lynse.engine.read.RowReader;
import io.lynse.engine.row.RowCounts;
import io.lynse.engine.search.ApproximateIndex;
import io.lynse.engine.search.ApproximateIndexes;
import io.lynse.engine.search.BatchPlan;
import io.lynse.engine.search.ScanCost;
import io.lynse.engine.search.Searcher;
import io.lynse.engine.sparse.SparseSearcher;
import io.lynse.engine.text.TextSearcher;
import io.lynse.engine.vector.hnsw.HnswIndex;
import io.lynse.engine.vector.quantized.VectorQuantizer;
import io.lynse.engine.view.ReadView;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseStatistics;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.BlobLimits;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.index.Metric;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WholeRow;
import io.lynse.model.search.Hits;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.Query;
import io.lynse.model.search.ValueCount;
import io.lynse.model.search.ValueOrder;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Implements the read operations of {@link Engine}, which documents their errors. Each read uses
 * one {@link ReadView} of one collection.
 */
final class CollectionReader {

    private final ViewRunner views;
    private final OpenCollections collections;
    private final Searcher searcher;
    private final ApproximateIndexes approximateIndexes;
    private final VectorQuantizer quantizedVectors;
    private final SegmentIndexCache indexes;
    private final NamedVectorSearcher namedVectors;
    private final SparseSearcher sparse;
    private final TextSearcher text;

    CollectionReader(ViewRunner views, OpenCollections collections, EngineResources resources) {
        this.views = views;
        this.collections = collections;
        this.searcher = resources.searcher;
        this.approximateIndexes = resources.approximateIndexes;
        this.quantizedVectors = resources.quantizedVectors;
        this.indexes = resources.segmentIndexes;
        this.namedVectors = resources.namedVectors;
        this.sparse = new SparseSearcher(indexes);
        this.text = new TextSearcher(indexes);
    }

    Hits search(CollectionId id, Query query, RequestMemory memory, Deadline deadline) {
        return views.withView(
                id,
                (info, view) -> {
                    views.record(id).removedVectors().requireMain();
                    float[][] one = {query.vector()};
                    validateQuery(one[0], view.dimension());
                    collections.awaitGraphs(id, deadline);
                    var plan =
                            new BatchPlan(1, Math.min(query.options().k(), view.counts().live()));
                    reserveMemory(plan, memory);
                    FilteredRows scope =
                            views.scope(view, query.options().where(), memory, deadline);
                    recordSearches(id, mainGraph(id), scope, query.options(), 1);
                    Hits hits =
                            searcher.search(
                                            scope,
                                            metric(info, query.options()),
                                            index(info, query.options()),
                                            one,
                                            query.options(),
                                            memory,
                                            deadline)
                                    .getFirst();
                    memory.uncountHeap(plan.scratchBytes());
                    return hits;
                });
    }

    Hits searchVectorField(
            CollectionId id, String name, Query query, RequestMemory memory, Deadline deadline) {
        VectorField field = views.record(id).vectorField(name);
        if (field == null) {
            throw new LynseException(
                    LynseError.invalid(
                            "vector_field",
                            "Invalid argument: vector field '" + name + "' does not exist"));
        }
        validateQuery(query.vector(), field.dimension());
        return views.withView(
                id,
                (info, view) -> {
                    collections.awaitGraphs(id, deadline);
                    var plan =
                            new BatchPlan(1, Math.min(query.options().k(), view.counts().live()));
                    reserveMemory(plan, memory);
                    FilteredRows scope =
                            views.scope(view, query.options().where(), memory, deadline);
                    HnswIndex graph = HnswIndex.of(field.indexMode(), field.parameters());
                    recordSearches(id, graph, scope, query.options(), 1);
                    Hits hits = namedVectors.search(scope, field, query, memory, deadline);
                    memory.uncountHeap(plan.scratchBytes());
                    return hits;
                });
    }

    Hits searchSparse(
            CollectionId id,
            @Nullable String field,
            SparseVector query,
            Query.Options options,
            RequestMemory memory,
            Deadline deadline) {
        return views.withView(
                id,
                (_, view) -> {
                    FilteredRows rows = views.scope(view, options.where(), memory, deadline);
                    views.record(id).removedVectors().requireSparse(field);
                    return views.run(
                            view,
                            sparse.isShort(rows, field, query, options.k()),
                            memory,
                            deadline,
                            () -> sparse.search(rows, field, query, options, memory, deadline));
                });
    }

    SparseStatistics sparseStatistics(
            CollectionId id,
            @Nullable String field,
            SparseVector query,
            @Nullable Condition corpus,
            RequestMemory memory,
            Deadline deadline) {
        return views.withView(
                id,
                (_, view) -> {
                    FilteredRows rows = views.scope(view, corpus, memory, deadline);
                    return views.run(
                            view,
                            sparse.isShort(rows, field, query, 0),
                            memory,
                            deadline,
                            () -> sparse.statistics(rows, field, query, memory, deadline));
                });
    }

    TextStatistics textStatistics(
            CollectionId id, TextQuery query, RequestMemory memory, Deadline deadline) {
        return views.readMatching(
                id,
                query.corpus(),
                memory,
                deadline,
                rows -> text.statistics(rows, query, memory, deadline));
    }

    Hits searchText(
            CollectionId id,
            TextQuery query,
            @Nullable TextStatistics global,
            RequestMemory memory,
            Deadline deadline) {
        boolean countsOtherRows = query.where() != null && query.corpus() == null;
        TextStatistics statistics =
                global == null && countsOtherRows
                        ? textStatistics(id, query, memory, deadline)
                        : global;
        return views.readMatching(
                id,
                query.where(),
                memory,
                deadline,
                rows -> text.search(rows, query, statistics, memory, deadline));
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

    private @Nullable ApproximateIndex index(CollectionInfo info, Query.Options options) {
        CollectionRecord record = views.record(info.id());
        return approximateIndexes.select(
                record.info().indexMode(),
                record.indexParameters(),
                metric(info, options),
                options);
    }

    private @Nullable HnswIndex mainGraph(CollectionId id) {
        CollectionRecord record = views.record(id);
        return HnswIndex.of(record.info().indexMode(), record.indexParameters());
    }

    /** Reports the searches that use a graph, because a merge can make them faster. */
    private void recordSearches(
            CollectionId id,
            @Nullable HnswIndex index,
            FilteredRows scope,
            Query.Options options,
            int queries) {
        if (index == null || options.k() == 0 || !options.allowsApproximation()) return;
        if (options.metric() == null || options.metric() == index.graph().metric())
            collections.recordSearches(id, index, options, queries, scope::selectivity);
    }

    List<Hits> batchSearch(
            CollectionId id,
            Vectors queries,
            Query.Options options,
            RequestMemory memory,
            Deadline deadline) {
        return views.withView(
                id,
                (info, view) -> {
                    views.record(id).removedVectors().requireMain();
                    collections.awaitGraphs(id, deadline);
                    var batch =
                            new BatchPlan(
                                    queries.count(), Math.min(options.k(), view.counts().live()));
                    reserveMemory(batch, memory);
                    FilteredRows scope = views.scope(view, options.where(), memory, deadline);
                    var results = new ArrayList<Hits>(queries.count());
                    for (int from = 0; from < queries.count(); from += batch.blockQueries()) {
                        if (deadline.passed()) throw deadlineExceeded(from, queries.count());
                        var block =
                                new float[Math.min(batch.blockQueries(), queries.count() - from)][];
                        for (int q = 0; q < block.length; q++) {
                            block[q] = queries.row(from + q);
                            validateQuery(block[q], view.dimension());
                        }
                        recordSearches(id, mainGraph(id), scope, options, block.length);
                        results.addAll(
                                searcher.search(
                                        scope,
                                        metric(info, options),
                                        index(info, options),
                                        block,
                                        options,
                                        memory,
                                        deadline));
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
        Condition where = selection instanceof RowSelection.Where(Condition filter) ? filter : null;
        return withRows(
                id, where, memory, deadline, rows -> rows.read(selection, withVectors, withFields));
    }

    RowPage readPage(
            CollectionId id, PageRequest request, RequestMemory memory, Deadline deadline) {
        return withRows(
                id, request.scope().where(), memory, deadline, rows -> rows.readPage(request));
    }

    List<WholeRow> readWholeRows(
            CollectionId id, WholeRowRequest request, RequestMemory memory, Deadline deadline) {
        return withRows(id, request.where(), memory, deadline, rows -> rows.readWholeRows(request));
    }

    long count(CollectionId id, RowScope scope, RequestMemory memory, Deadline deadline) {
        if (scope.isWriteCheck() && scope.where() instanceof Condition where) {
            var _ = views.parseForWrite(where, memory, deadline);
            return 0;
        }
        return withRows(
                id, scope.where(), memory, deadline, rows -> rows.count(scope.tombstones()));
    }

    private <T> T withRows(
            CollectionId id,
            @Nullable Condition where,
            RequestMemory memory,
            Deadline deadline,
            Function<RowReader, T> read) {
        return views.withView(
                id, (_, view) -> read.apply(rowReader(view, where, memory, deadline)));
    }

    private RowReader rowReader(
            ReadView view, @Nullable Condition where, RequestMemory memory, Deadline deadline) {
        return new RowReader(
                views.scope(view, where, memory, deadline),
                indexes,
                memory,
                deadline,
                views.runner(view, memory, deadline));
    }

    /** Returns a reader for a caller that has no memory budget and no deadline. */
    private RowReader unlimitedRowReader(ReadView view) {
        return rowReader(view, null, RequestMemory.unbounded(), ViewRunner.defaultDeadline());
    }

    List<ValueCount> facet(
            CollectionId id,
            String path,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            Deadline deadline) {
        return views.readMatching(
                id,
                where,
                memory,
                deadline,
                rows -> new ValueReader(rows, indexes, memory, deadline).facet(path, limit));
    }

    List<OrderedId> orderBy(
            CollectionId id,
            ValueOrder order,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            Deadline deadline) {
        return views.readMatching(
                id,
                where,
                memory,
                deadline,
                rows -> new ValueReader(rows, indexes, memory, deadline).orderBy(order, limit));
    }

    Optional<ByteBuffer> readBlob(
            CollectionId id, String key, BlobRange range, RequestMemory memory) {
        BlobLimits.checkedKey(key);
        return withBlobs(id, view -> BlobReader.read(view, key, range, memory), Optional.empty());
    }

    List<String> listBlobKeys(CollectionId id, @Nullable String after, int limit) {
        return withBlobs(id, view -> BlobReader.keys(view, after, limit), List.of());
    }

    List<VectorField> vectorFields(CollectionId id) {
        return views.record(id).vectorFields();
    }

    private <T> T withBlobs(CollectionId id, Collection.Inspection<T> function, T withoutBlobs) {
        CollectionRecord companion = views.blobsOf(id);
        if (companion == null) return withoutBlobs;
        return views.withView(
                companion.info(), (info, view) -> views.runOnPool(view, () -> function.read(view)));
    }

    boolean hasRow(CollectionId id, RowId row) {
        return views.withView(id, (_, view) -> unlimitedRowReader(view).contains(row));
    }

    CollectionStats stats(CollectionId id, boolean withFieldNames) {
        return stats(views.record(id), withFieldNames);
    }

    CollectionStats stats(CollectionRecord record, boolean withFieldNames) {
        if (!withFieldNames) return stats(record.info(), views.counts(record.info()), List.of());
        return views.withView(
                record.info(),
                (info, view) -> stats(info, view.counts(), unlimitedRowReader(view).fieldNames()));
    }

    private CollectionStats stats(CollectionInfo info, RowCounts counts, List<String> fieldNames) {
        return new CollectionStats(
                info,
                counts.rows(),
                counts.tombstones(),
                counts.largestIntId(),
                counts.rowsEver(),
                counts.everHadStringIds(),
                fieldNames,
                collections.directory(info.id()).toString());
    }

    List<String> fieldNames(CollectionId id, RequestMemory memory, Deadline deadline) {
        return withRows(id, null, memory, deadline, RowReader::fieldNames);
    }

    ScanCost scanCost(CollectionId id) {
        return views.withView(id, (info, view) -> ScanCost.of(view, quantizedVectors));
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

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("vector", reason));
    }
}
