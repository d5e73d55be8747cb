package io.lynse.qdrant.query;

import io.lynse.backend.Backend;
import io.lynse.compute.TimeSlice;
import io.lynse.error.LynseException;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.limit.Limits;
import io.lynse.memory.RequestMemory;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WholeRow;
import io.lynse.qdrant.collection.Schemas;
import io.lynse.qdrant.model.BatchError;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.Computations;
import io.lynse.qdrant.model.PointIds;
import io.lynse.qdrant.model.PrefetchResult;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorData;
import io.lynse.qdrant.point.Projection;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points.BatchResult;
import io.qdrant.client.grpc.Points.DiscoverBatchPoints;
import io.qdrant.client.grpc.Points.DiscoverBatchResponse;
import io.qdrant.client.grpc.Points.DiscoverPoints;
import io.qdrant.client.grpc.Points.DiscoverResponse;
import io.qdrant.client.grpc.Points.GroupsResult;
import io.qdrant.client.grpc.Points.PointGroup;
import io.qdrant.client.grpc.Points.QueryBatchPoints;
import io.qdrant.client.grpc.Points.QueryBatchResponse;
import io.qdrant.client.grpc.Points.QueryGroupsResponse;
import io.qdrant.client.grpc.Points.QueryPointGroups;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.QueryResponse;
import io.qdrant.client.grpc.Points.RecommendBatchPoints;
import io.qdrant.client.grpc.Points.RecommendBatchResponse;
import io.qdrant.client.grpc.Points.RecommendGroupsResponse;
import io.qdrant.client.grpc.Points.RecommendPointGroups;
import io.qdrant.client.grpc.Points.RecommendPoints;
import io.qdrant.client.grpc.Points.RecommendResponse;
import io.qdrant.client.grpc.Points.RetrievedPoint;
import io.qdrant.client.grpc.Points.ScoredPoint;
import io.qdrant.client.grpc.Points.SearchBatchPoints;
import io.qdrant.client.grpc.Points.SearchBatchResponse;
import io.qdrant.client.grpc.Points.SearchGroupsResponse;
import io.qdrant.client.grpc.Points.SearchPointGroups;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.qdrant.client.grpc.Points.SearchResponse;
import io.qdrant.client.grpc.Points.WithLookup;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/** Serves the query, search, recommend and discover requests, with their batches and groups. */
public final class Queries {
    private final Backend backend;
    private final Limits limits;
    private final Schemas schemas;

    public Queries(Backend backend, Limits limits, Schemas schemas) {
        this.backend = backend;
        this.limits = limits;
        this.schemas = schemas;
    }

    public QueryResponse query(QueryPoints request, Call call) {
        return schemas.with(
                request.getCollectionName(),
                call,
                schema ->
                        QueryResponse.newBuilder()
                                .addAllResult(run(request, schema, call))
                                .build());
    }

    public SearchResponse search(SearchPoints request, Call call) {
        return schemas.with(
                request.getCollectionName(),
                call,
                schema ->
                        SearchResponse.newBuilder()
                                .addAllResult(run(OlderRequests.convert(request), schema, call))
                                .build());
    }

    public RecommendResponse recommend(RecommendPoints request, Call call) {
        return schemas.with(
                request.getCollectionName(),
                call,
                schema ->
                        RecommendResponse.newBuilder()
                                .addAllResult(run(OlderRequests.convert(request), schema, call))
                                .build());
    }

    public DiscoverResponse discover(DiscoverPoints request, Call call) {
        return schemas.with(
                request.getCollectionName(),
                call,
                schema ->
                        DiscoverResponse.newBuilder()
                                .addAllResult(run(OlderRequests.convert(request), schema, call))
                                .build());
    }

    public QueryBatchResponse queryBatch(QueryBatchPoints request, Call call) {
        if (BatchError.isRequested(request))
            return QueryBatchResponse.newBuilder()
                    .addAllResult(runSeparately(request, call))
                    .build();
        return QueryBatchResponse.newBuilder()
                .addAllResult(
                        runAll(
                                request.getCollectionName(),
                                request.getQueryPointsList(),
                                Function.identity(),
                                call))
                .build();
    }

    public SearchBatchResponse searchBatch(SearchBatchPoints request, Call call) {
        return SearchBatchResponse.newBuilder()
                .addAllResult(
                        runAll(
                                request.getCollectionName(),
                                request.getSearchPointsList(),
                                OlderRequests::convert,
                                call))
                .build();
    }

    public RecommendBatchResponse recommendBatch(RecommendBatchPoints request, Call call) {
        return RecommendBatchResponse.newBuilder()
                .addAllResult(
                        runAll(
                                request.getCollectionName(),
                                request.getRecommendPointsList(),
                                OlderRequests::convert,
                                call))
                .build();
    }

    public DiscoverBatchResponse discoverBatch(DiscoverBatchPoints request, Call call) {
        return DiscoverBatchResponse.newBuilder()
                .addAllResult(
                        runAll(
                                request.getCollectionName(),
                                request.getDiscoverPointsList(),
                                OlderRequests::convert,
                                call))
                .build();
    }

    public QueryGroupsResponse queryGroups(QueryPointGroups request, Call call) {
        return QueryGroupsResponse.newBuilder().setResult(groups(request, call)).build();
    }

    public SearchGroupsResponse searchGroups(SearchPointGroups request, Call call) {
        return SearchGroupsResponse.newBuilder()
                .setResult(groups(OlderRequests.convert(request), call))
                .build();
    }

    public RecommendGroupsResponse recommendGroups(RecommendPointGroups request, Call call) {
        return RecommendGroupsResponse.newBuilder()
                .setResult(groups(OlderRequests.convert(request), call))
                .build();
    }

    private <Q> List<BatchResult> runAll(
            String collection, List<Q> requests, Function<Q, QueryPoints> convert, Call call) {
        QueryLimits.require("searches in a batch", requests.size(), QueryLimits.BATCH_MAX);
        return schemas.with(
                collection,
                call,
                schema -> {
                    List<BatchResult> results = new ArrayList<>(requests.size());
                    // A small query never leaves the request's thread.
                    var slice = new TimeSlice(System::nanoTime);
                    for (Q request : requests) {
                        List<ScoredPoint> points = run(convert.apply(request), schema, call);
                        results.add(BatchResult.newBuilder().addAllResult(points).build());
                        slice.pauseIfExpired();
                    }
                    return results;
                });
    }

    /** Runs a batch in which an invalid query fails alone. A missing collection fails the batch. */
    private List<BatchResult> runSeparately(QueryBatchPoints batch, Call call) {
        QueryLimits.require(
                "searches in a batch", batch.getQueryPointsCount(), QueryLimits.BATCH_MAX);
        String collection = batch.getCollectionName();
        var reader = new PointReader(backend, schemas.load(collection, call), call);
        List<BatchResult> results = new ArrayList<>();
        var slice = new TimeSlice(System::nanoTime);
        var refreshed = new AtomicBoolean();
        for (QueryPoints request : batch.getQueryPointsList()) {
            reader.checkDeadline();
            var missing = new AtomicReference<@Nullable PointId>();
            try {
                List<ScoredPoint> points =
                        schemas.with(
                                collection,
                                call,
                                refreshed,
                                schema -> run(request, schema, call, missing::set));
                results.add(BatchResult.newBuilder().addAllResult(points).build());
            } catch (HttpRejection | LynseException failed) {
                BatchError error = BatchError.causedByQuery(failed, missing.get());
                if (error == null) throw failed;
                Schema _ = schemas.load(collection, call); // The collection may be what is missing.
                results.add(error.toResult());
                call.memory().countHeap(Hit.HEAP_BYTES + results.getLast().getSerializedSize());
            }
            slice.pauseIfExpired();
        }
        return results;
    }

    private List<ScoredPoint> run(QueryPoints request, Schema schema, Call call) {
        return run(request, schema, call, _ -> {});
    }

    private List<ScoredPoint> run(
            QueryPoints request, Schema schema, Call call, Consumer<PointId> onMissing) {
        Projection projection =
                Projection.of(request.getWithPayload(), request.getWithVectors(), schema, call);
        // The intermediate results are released before the next query of a batch.
        try (RequestMemory memory = call.memory().sibling()) {
            Call step = call.with(memory);
            Stage stage = Planner.plan(request, schema, lookup(step, onMissing));
            int offset = Planner.offset(request);
            boolean wantsFields =
                    projection.needsFields() && !projection.needsVectors() && offset == 0;
            PrefetchTrace trace =
                    PrefetchResult.isRequested(request) && request.getPrefetchCount() > 0
                            ? new PrefetchTrace()
                            : null;
            List<Hit> hits =
                    new StageRunner(backend, limits, schema, step).run(stage, wantsFields, trace);
            List<ScoredPoint> points =
                    new PointReader(backend, schema, call)
                            .scoredPoints(
                                    hits.subList(Math.min(offset, hits.size()), hits.size()),
                                    projection);
            return trace == null ? points : withPrefetchScores(points, trace, call);
        }
    }

    private static List<ScoredPoint> withPrefetchScores(
            List<ScoredPoint> points, PrefetchTrace trace, Call call) {
        List<ScoredPoint> traced = new ArrayList<>(points.size());
        Computations.forEach(
                call,
                points,
                point -> {
                    List<PrefetchResult> results = trace.resultsOf(point.getId());
                    traced.add(PrefetchResult.attach(point, results));
                    call.memory()
                            .countHeap(
                                    Hit.HEAP_BYTES * (1 + results.size())
                                            + traced.getLast()
                                                    .getUnknownFields()
                                                    .getSerializedSize());
                });
        return traced;
    }

    private GroupsResult groups(QueryPointGroups request, Call call) {
        return schemas.with(
                request.getCollectionName(), call, schema -> groups(request, schema, call));
    }

    private GroupsResult groups(QueryPointGroups request, Schema schema, Call call) {
        Projection projection =
                Projection.of(request.getWithPayload(), request.getWithVectors(), schema, call);
        Grouping grouping = Grouping.of(request);
        Stage stage = Planner.plan(OlderRequests.ungrouped(request), schema, lookup(call, _ -> {}));
        Map<Object, List<Hit>> groups =
                new GroupRunner(backend, limits, schema, call, grouping).run(stage);
        Map<Object, RetrievedPoint> related =
                request.hasWithLookup()
                        ? lookUp(request.getWithLookup(), groups.keySet(), call)
                        : Map.of();

        var points = new HashMap<PointId, ScoredPoint>();
        List<Hit> all = groups.values().stream().flatMap(List::stream).distinct().toList();
        for (ScoredPoint point :
                new PointReader(backend, schema, call).scoredPoints(all, projection))
            points.putIfAbsent(point.getId(), point);
        GroupsResult.Builder result = GroupsResult.newBuilder();
        var used = new HashSet<PointId>();
        Computations.forEach(
                call,
                List.copyOf(groups.entrySet()),
                entry -> {
                    Object key = entry.getKey();
                    PointGroup.Builder group = PointGroup.newBuilder().setId(Grouping.toId(key));
                    entry.getValue().stream()
                            .map(hit -> points.get(PointIds.toPointId(hit.id())))
                            .filter(Objects::nonNull)
                            .forEach(group::addHits);
                    // The response repeats a point for each of its groups.
                    for (ScoredPoint hit : group.getHitsList()) {
                        if (!used.add(hit.getId()))
                            call.memory().countHeap(hit.getSerializedSize());
                    }
                    RetrievedPoint lookup = related.get(key);
                    if (lookup != null) group.setLookup(lookup);
                    if (group.getHitsCount() > 0) result.addGroups(group);
                });
        return result.build();
    }

    /** Returns the points of another collection whose ids are the keys of groups. */
    private Map<Object, RetrievedPoint> lookUp(WithLookup request, Set<Object> keys, Call call) {
        Schema schema = schemas.loadReferenced(request.getCollection(), call);
        Projection projection =
                Projection.of(
                        Projection.payloadOrAll(request.getWithPayload()),
                        request.getWithVectors(),
                        schema,
                        call);
        var ids = new HashMap<Object, RowId>();
        for (Object key : keys) {
            RowId id = PointIds.ofPayloadValue(key, schema);
            if (id != null) ids.put(key, id);
        }
        var points = new HashMap<RowId, RetrievedPoint>();
        List<Hit> wanted = ids.values().stream().map(id -> new Hit(id, Hit.UNSCORED)).toList();
        new PointReader(backend, schema, call)
                .retrieve(
                        wanted,
                        projection,
                        (_, row) -> {
                            RetrievedPoint point = projection.point(row);
                            call.memory()
                                    .countHeap(Projection.heapBytes(point, point.getPayloadMap()));
                            points.put(row.id(), point);
                        });
        var byKey = new HashMap<Object, RetrievedPoint>();
        ids.forEach((key, id) -> {
            RetrievedPoint point = points.get(id);
            if (point != null) byKey.put(key, point);
        });
        return byKey;
    }

    private Planner.Lookup lookup(Call call, Consumer<PointId> onMissing) {
        return new Planner.Lookup() {
            @Override
            public void onMissingPoint(PointId id) {
                onMissing.accept(id);
            }

            @Override
            public Schema collection(String name) {
                return schemas.loadReferenced(name, call);
            }

            @Override
            public VectorData average(Examples examples) {
                try (RequestMemory memory = call.memory().sibling()) {
                    memory.countHeap(examples.averageBytes());
                    return Computations.run(call, examples::average);
                }
            }

            @Override
            public void countCopy(long bytes) {
                call.memory().countHeap(bytes);
            }

            @Override
            public List<WholeRow> points(Schema collection, List<RowId> ids, String vectorName) {
                return backend.reads()
                        .readWholeRows(
                                collection.name(),
                                Scorers.read(
                                        new WholeRowRequest.ById(Ids.of(ids)),
                                        collection.vectors().get(vectorName)),
                                call.readCall());
            }
        };
    }
}
