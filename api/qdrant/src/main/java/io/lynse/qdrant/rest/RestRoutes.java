package io.lynse.qdrant.rest;

import com.google.protobuf.Message;

import io.qdrant.client.grpc.Collections.ChangeAliases;
import io.qdrant.client.grpc.Collections.CollectionClusterInfoRequest;
import io.qdrant.client.grpc.Collections.CollectionExistsRequest;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.DeleteCollection;
import io.qdrant.client.grpc.Collections.GetCollectionInfoRequest;
import io.qdrant.client.grpc.Collections.ListAliasesRequest;
import io.qdrant.client.grpc.Collections.ListCollectionAliasesRequest;
import io.qdrant.client.grpc.Collections.ListCollectionsRequest;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.Points.ClearPayloadPoints;
import io.qdrant.client.grpc.Points.CountPoints;
import io.qdrant.client.grpc.Points.CreateFieldIndexCollection;
import io.qdrant.client.grpc.Points.CreateVectorNameRequest;
import io.qdrant.client.grpc.Points.DeleteFieldIndexCollection;
import io.qdrant.client.grpc.Points.DeletePayloadPoints;
import io.qdrant.client.grpc.Points.DeletePointVectors;
import io.qdrant.client.grpc.Points.DeletePoints;
import io.qdrant.client.grpc.Points.DeleteVectorNameRequest;
import io.qdrant.client.grpc.Points.DiscoverBatchPoints;
import io.qdrant.client.grpc.Points.DiscoverPoints;
import io.qdrant.client.grpc.Points.FacetCounts;
import io.qdrant.client.grpc.Points.GetPoints;
import io.qdrant.client.grpc.Points.QueryBatchPoints;
import io.qdrant.client.grpc.Points.QueryPointGroups;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.RecommendBatchPoints;
import io.qdrant.client.grpc.Points.RecommendPointGroups;
import io.qdrant.client.grpc.Points.RecommendPoints;
import io.qdrant.client.grpc.Points.ScrollPoints;
import io.qdrant.client.grpc.Points.SearchBatchPoints;
import io.qdrant.client.grpc.Points.SearchMatrixPoints;
import io.qdrant.client.grpc.Points.SearchPointGroups;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.qdrant.client.grpc.Points.SetPayloadPoints;
import io.qdrant.client.grpc.Points.UpdateBatchPoints;
import io.qdrant.client.grpc.Points.UpdatePointVectors;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.qdrant.client.grpc.QdrantOuterClass;

import java.util.List;
import java.util.stream.Stream;

/** The table of Qdrant's REST routes, except for those that are a {@link RestEndpoint}. */
public final class RestRoutes {
    private static final String COLLECTION = "/collections/{collection_name}";
    private static final String POINTS = COLLECTION + "/points";
    private static final List<RestRoute> ALL = Stream.concat(served().stream(), refused()).toList();

    private RestRoutes() {}

    /** Returns all routes. No request matches more than one of them. */
    public static List<RestRoute> all() {
        return ALL;
    }

    private static List<RestRoute> served() {
        return List.of(
                route(
                        "GET",
                        "/",
                        "Qdrant/HealthCheck",
                        QdrantOuterClass.HealthCheckRequest.getDefaultInstance()),
                route(
                        "GET",
                        "/collections",
                        "Collections/List",
                        ListCollectionsRequest.getDefaultInstance()),
                route(
                        "GET",
                        COLLECTION,
                        "Collections/Get",
                        GetCollectionInfoRequest.getDefaultInstance()),
                route(
                        "PUT",
                        COLLECTION,
                        "Collections/Create",
                        CreateCollection.getDefaultInstance()),
                route(
                        "PATCH",
                        COLLECTION,
                        "Collections/Update",
                        UpdateCollection.getDefaultInstance()),
                route(
                        "DELETE",
                        COLLECTION,
                        "Collections/Delete",
                        DeleteCollection.getDefaultInstance()),
                route(
                        "GET",
                        COLLECTION + "/exists",
                        "Collections/CollectionExists",
                        CollectionExistsRequest.getDefaultInstance()),
                route(
                        "GET",
                        COLLECTION + "/cluster",
                        "Collections/CollectionClusterInfo",
                        CollectionClusterInfoRequest.getDefaultInstance()),
                route(
                        "POST",
                        "/collections/aliases",
                        "Collections/UpdateAliases",
                        ChangeAliases.getDefaultInstance()),
                route(
                        "GET",
                        COLLECTION + "/aliases",
                        "Collections/ListCollectionAliases",
                        ListCollectionAliasesRequest.getDefaultInstance()),
                route(
                        "GET",
                        "/aliases",
                        "Collections/ListAliases",
                        ListAliasesRequest.getDefaultInstance()),
                route(
                        "PUT",
                        COLLECTION + "/index",
                        "Points/CreateFieldIndex",
                        CreateFieldIndexCollection.getDefaultInstance()),
                route(
                        "DELETE",
                        COLLECTION + "/index/{field_name}",
                        "Points/DeleteFieldIndex",
                        DeleteFieldIndexCollection.getDefaultInstance()),
                route(
                        "PUT",
                        COLLECTION + "/vectors/{vector_name}",
                        "Points/CreateVectorName",
                        CreateVectorNameRequest.getDefaultInstance()),
                route(
                        "DELETE",
                        COLLECTION + "/vectors/{vector_name}",
                        "Points/DeleteVectorName",
                        DeleteVectorNameRequest.getDefaultInstance()),
                route("PUT", POINTS, "Points/Upsert", UpsertPoints.getDefaultInstance()),
                route("POST", POINTS, "Points/Get", GetPoints.getDefaultInstance()),
                route("GET", POINTS + "/{id}", "Points/Get", GetPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/delete",
                        "Points/Delete",
                        DeletePoints.getDefaultInstance()),
                route(
                        "PUT",
                        POINTS + "/vectors",
                        "Points/UpdateVectors",
                        UpdatePointVectors.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/vectors/delete",
                        "Points/DeleteVectors",
                        DeletePointVectors.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/payload",
                        "Points/SetPayload",
                        SetPayloadPoints.getDefaultInstance()),
                route(
                        "PUT",
                        POINTS + "/payload",
                        "Points/OverwritePayload",
                        SetPayloadPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/payload/delete",
                        "Points/DeletePayload",
                        DeletePayloadPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/payload/clear",
                        "Points/ClearPayload",
                        ClearPayloadPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/batch",
                        "Points/UpdateBatch",
                        UpdateBatchPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/scroll",
                        "Points/Scroll",
                        ScrollPoints.getDefaultInstance()),
                route("POST", POINTS + "/count", "Points/Count", CountPoints.getDefaultInstance()),
                route(
                        "POST",
                        COLLECTION + "/facet",
                        "Points/Facet",
                        FacetCounts.getDefaultInstance()),
                route("POST", POINTS + "/query", "Points/Query", QueryPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/query/batch",
                        "Points/QueryBatch",
                        QueryBatchPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/query/groups",
                        "Points/QueryGroups",
                        QueryPointGroups.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/search",
                        "Points/Search",
                        SearchPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/search/batch",
                        "Points/SearchBatch",
                        SearchBatchPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/search/groups",
                        "Points/SearchGroups",
                        SearchPointGroups.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/search/matrix/pairs",
                        "Points/SearchMatrixPairs",
                        SearchMatrixPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/search/matrix/offsets",
                        "Points/SearchMatrixOffsets",
                        SearchMatrixPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/recommend",
                        "Points/Recommend",
                        RecommendPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/recommend/batch",
                        "Points/RecommendBatch",
                        RecommendBatchPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/recommend/groups",
                        "Points/RecommendGroups",
                        RecommendPointGroups.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/discover",
                        "Points/Discover",
                        DiscoverPoints.getDefaultInstance()),
                route(
                        "POST",
                        POINTS + "/discover/batch",
                        "Points/DiscoverBatch",
                        DiscoverBatchPoints.getDefaultInstance()));
    }

    private static Stream<RestRoute> refused() {
        return Stream.of(
                        refuse(
                                "shard keys",
                                "GET ~/shards",
                                "PUT ~/shards",
                                "POST ~/shards/delete"),
                        refuse("Qdrant's cluster operations", "POST ~/cluster"),
                        refuse(
                                "snapshots of the whole storage or of a shard; snapshot each"
                                        + " collection",
                                "GET /snapshots",
                                "POST /snapshots",
                                "GET /snapshots/{snapshot_name}",
                                "DELETE /snapshots/{snapshot_name}",
                                "GET ~/shards/{shard_id}/snapshot",
                                "GET ~/shards/{shard_id}/snapshots",
                                "POST ~/shards/{shard_id}/snapshots",
                                "POST ~/shards/{shard_id}/snapshots/upload",
                                "PUT ~/shards/{shard_id}/snapshots/recover",
                                "GET ~/shards/{shard_id}/snapshots/{snapshot_name}",
                                "DELETE ~/shards/{shard_id}/snapshots/{snapshot_name}"),
                        refuse(
                                "Qdrant's dashboard; use /console/ on the HTTP port",
                                "GET /dashboard"),
                        refuse("memory reports of a collection", "GET ~/memory"),
                        refuse("quotas", "GET /quotas", "PUT /quotas"),
                        refuse("write locks", "GET /locks", "POST /locks"),
                        refuse("optimization reports", "GET ~/optimizations"))
                .flatMap(routes -> routes);
    }

    private static RestRoute route(
            String method, String path, String operation, Message prototype) {
        return RestRoute.served(method, path, "qdrant." + operation, prototype);
    }

    /** Each route is a method and a path, in which {@code ~} stands for a collection's path. */
    private static Stream<RestRoute> refuse(String feature, String... routes) {
        return Stream.of(routes)
                .map(route -> route.replace("~", COLLECTION).split(" ", 2))
                .map(parts -> RestRoute.refused(parts[0], parts[1], feature));
    }
}
