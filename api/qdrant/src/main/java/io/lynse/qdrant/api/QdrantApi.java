package io.lynse.qdrant.api;

import static io.lynse.http.routetable.Access.ADMIN;
import static io.lynse.http.routetable.Access.READ;
import static io.lynse.http.routetable.Access.WRITE;
import static io.lynse.http.routetable.Trait.COUNTS_AS_WRITE;
import static io.lynse.http.routetable.Trait.LEADER_ONLY;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;

import io.lynse.backend.Backend;
import io.lynse.backend.status.CollectionInventory;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Trait;
import io.lynse.model.version.ProductVersion;
import io.lynse.qdrant.collection.Aliases;
import io.lynse.qdrant.collection.CollectionChanges;
import io.lynse.qdrant.collection.CollectionReads;
import io.lynse.qdrant.collection.EmbeddingModels;
import io.lynse.qdrant.collection.PayloadIndexes;
import io.lynse.qdrant.collection.Schemas;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.point.PointReads;
import io.lynse.qdrant.point.PointWrites;
import io.lynse.qdrant.query.Matrices;
import io.lynse.qdrant.query.Queries;
import io.lynse.qdrant.service.ClusterInfo;
import io.lynse.qdrant.snapshot.Snapshots;
import io.lynse.qdrant.strict.StrictMode;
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
import io.qdrant.client.grpc.QdrantOuterClass.HealthCheckReply;
import io.qdrant.client.grpc.QdrantOuterClass.HealthCheckRequest;
import io.qdrant.client.grpc.SnapshotsService.CreateSnapshotRequest;
import io.qdrant.client.grpc.SnapshotsService.DeleteSnapshotRequest;
import io.qdrant.client.grpc.SnapshotsService.ListSnapshotsRequest;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/** The operations of Qdrant's API, each with its required access and its handler. */
public final class QdrantApi {
    /**
     * The version that clients compare with their own. They warn beyond a difference of one minor
     * version, so this one suits 1.19 to 1.21.
     */
    public static final String API_VERSION = "1.20.0";

    private final Map<String, Operation> operations = new LinkedHashMap<>();
    private final Operation recordModel;
    private final StrictMode strictMode;

    public QdrantApi(Backend backend, RouteContext context) {
        this(backend, context, false);
    }

    /**
     * @param requiresConditions whether to refuse a write whose filter has no condition
     */
    public QdrantApi(Backend backend, RouteContext context, boolean requiresConditions) {
        var schemas = new Schemas(backend);
        strictMode = new StrictMode(backend, schemas);
        recordModel =
                new Operation(
                        "lynse/RecordEmbeddingModel",
                        WRITE,
                        Set.of(LEADER_ONLY),
                        Struct.getDefaultInstance(),
                        (request, call) ->
                                EmbeddingModels.record(backend.catalog(), (Struct) request, call));
        HealthCheckReply version =
                HealthCheckReply.newBuilder()
                        .setTitle("Lynse " + ProductVersion.number() + ", Qdrant-compatible API")
                        .setVersion(API_VERSION)
                        .build();
        add(
                "Qdrant/HealthCheck",
                Access.PUBLIC,
                HealthCheckRequest.getDefaultInstance(),
                (_, _) -> version,
                Trait.EVERY_NODE);
        addCollections(backend, context, schemas);
        addPoints(backend, context, schemas, requiresConditions);
        addQueries(new Queries(backend, context.limits(), schemas));
        var matrices = new Matrices(backend, schemas);
        SearchMatrixPoints matrix = SearchMatrixPoints.getDefaultInstance();
        add("Points/SearchMatrixPairs", READ, matrix, matrices::pairs);
        add("Points/SearchMatrixOffsets", READ, matrix, matrices::offsets);

        refuse(
                "shard keys",
                "Collections/CreateShardKey",
                "Collections/DeleteShardKey",
                "Collections/ListShardKeys");
        refuse(
                "Qdrant's cluster operations; use `lynse status`",
                "Collections/UpdateCollectionClusterSetup");
        refuse(
                "snapshots of the whole storage; snapshot each collection, or use Lynse's backups",
                "Snapshots/CreateFull",
                "Snapshots/ListFull",
                "Snapshots/DeleteFull");
    }

    /** Adds the operation that describes a collection's shards. It is never forwarded. */
    public QdrantApi withClusterInfo(Backend backend, CollectionInventory inventory) {
        add(
                "Collections/CollectionClusterInfo",
                READ,
                CollectionClusterInfoRequest.getDefaultInstance(),
                new ClusterInfo(new Schemas(backend), inventory)::describe,
                Trait.BEYOND_POINTS);
        return this;
    }

    /** Adds the operations on snapshots, which reach the leader themselves. */
    public QdrantApi withSnapshots(Snapshots snapshots) {
        add(
                "Snapshots/Create",
                ADMIN,
                CreateSnapshotRequest.getDefaultInstance(),
                snapshots::create);
        add(
                "Snapshots/List",
                READ,
                ListSnapshotsRequest.getDefaultInstance(),
                snapshots::list,
                Trait.BEYOND_POINTS);
        add(
                "Snapshots/Delete",
                ADMIN,
                DeleteSnapshotRequest.getDefaultInstance(),
                snapshots::delete);
        return this;
    }

    public List<Operation> operations() {
        return List.copyOf(operations.values());
    }

    /** Returns the operation with a full gRPC method name, or null if there is none. */
    public @Nullable Operation operation(String name) {
        return operations.get(name);
    }

    /** Returns the operation that records an embedding model. Neither port serves it. */
    public Operation recordModel() {
        return recordModel;
    }

    private void addCollections(Backend backend, RouteContext context, Schemas schemas) {
        var reads = new CollectionReads(backend, schemas);
        add(
                "Collections/List",
                READ,
                ListCollectionsRequest.getDefaultInstance(),
                (_, call) -> reads.list(call));
        add(
                "Collections/CollectionExists",
                Access.ANY,
                CollectionExistsRequest.getDefaultInstance(),
                reads::exists);
        add(
                "Collections/Get",
                READ,
                GetCollectionInfoRequest.getDefaultInstance(),
                reads::describe);

        var changes = new CollectionChanges(backend, context, schemas);
        add(
                "Collections/Create",
                ADMIN,
                CreateCollection.getDefaultInstance(),
                changes::create,
                LEADER_ONLY);
        add(
                "Collections/Update",
                ADMIN,
                UpdateCollection.getDefaultInstance(),
                changes::update,
                LEADER_ONLY);
        add(
                "Collections/Delete",
                ADMIN,
                DeleteCollection.getDefaultInstance(),
                changes::delete,
                LEADER_ONLY);
        add(
                "Points/CreateVectorName",
                ADMIN,
                CreateVectorNameRequest.getDefaultInstance(),
                changes::createVector,
                LEADER_ONLY);
        add(
                "Points/DeleteVectorName",
                ADMIN,
                DeleteVectorNameRequest.getDefaultInstance(),
                changes::deleteVector,
                LEADER_ONLY);

        var indexes = new PayloadIndexes(backend, context, schemas);
        add(
                "Points/CreateFieldIndex",
                WRITE,
                CreateFieldIndexCollection.getDefaultInstance(),
                indexes::create,
                LEADER_ONLY,
                Trait.BEYOND_POINTS);
        add(
                "Points/DeleteFieldIndex",
                WRITE,
                DeleteFieldIndexCollection.getDefaultInstance(),
                indexes::delete,
                LEADER_ONLY,
                Trait.BEYOND_POINTS);

        var aliases = new Aliases(backend, context, schemas);
        add(
                "Collections/ListAliases",
                READ,
                ListAliasesRequest.getDefaultInstance(),
                (_, call) -> aliases.list(call));
        add(
                "Collections/ListCollectionAliases",
                READ,
                ListCollectionAliasesRequest.getDefaultInstance(),
                aliases::listOf);
        add(
                "Collections/UpdateAliases",
                ADMIN,
                ChangeAliases.getDefaultInstance(),
                aliases::change,
                LEADER_ONLY);
    }

    private void addPoints(
            Backend backend, RouteContext context, Schemas schemas, boolean requiresConditions) {
        var reads = new PointReads(backend, context.limits(), schemas);
        add("Points/Get", READ, GetPoints.getDefaultInstance(), reads::retrieve);
        add("Points/Scroll", READ, ScrollPoints.getDefaultInstance(), reads::scroll);
        add("Points/Count", READ, CountPoints.getDefaultInstance(), reads::count);
        add("Points/Facet", READ, FacetCounts.getDefaultInstance(), reads::facet);

        var writes = new PointWrites(backend, context.limits(), schemas, requiresConditions);
        add(
                "Points/Upsert",
                WRITE,
                UpsertPoints.getDefaultInstance(),
                writes::upsert,
                COUNTS_AS_WRITE);
        add(
                "Points/Delete",
                WRITE,
                DeletePoints.getDefaultInstance(),
                writes::delete,
                COUNTS_AS_WRITE);
        add(
                "Points/UpdateVectors",
                WRITE,
                UpdatePointVectors.getDefaultInstance(),
                writes::updateVectors,
                COUNTS_AS_WRITE);
        add(
                "Points/DeleteVectors",
                WRITE,
                DeletePointVectors.getDefaultInstance(),
                writes::deleteVectors,
                COUNTS_AS_WRITE);
        add(
                "Points/SetPayload",
                WRITE,
                SetPayloadPoints.getDefaultInstance(),
                writes::setPayload,
                COUNTS_AS_WRITE);
        add(
                "Points/OverwritePayload",
                WRITE,
                SetPayloadPoints.getDefaultInstance(),
                writes::overwritePayload,
                COUNTS_AS_WRITE);
        add(
                "Points/DeletePayload",
                WRITE,
                DeletePayloadPoints.getDefaultInstance(),
                writes::deletePayload,
                COUNTS_AS_WRITE);
        add(
                "Points/ClearPayload",
                WRITE,
                ClearPayloadPoints.getDefaultInstance(),
                writes::clearPayload,
                COUNTS_AS_WRITE);
        add(
                "Points/UpdateBatch",
                WRITE,
                UpdateBatchPoints.getDefaultInstance(),
                writes::batch,
                COUNTS_AS_WRITE);
    }

    private void addQueries(Queries queries) {
        add("Points/Query", READ, QueryPoints.getDefaultInstance(), queries::query);
        add("Points/QueryBatch", READ, QueryBatchPoints.getDefaultInstance(), queries::queryBatch);
        add(
                "Points/QueryGroups",
                READ,
                QueryPointGroups.getDefaultInstance(),
                queries::queryGroups);
        add("Points/Search", READ, SearchPoints.getDefaultInstance(), queries::search);
        add(
                "Points/SearchBatch",
                READ,
                SearchBatchPoints.getDefaultInstance(),
                queries::searchBatch);
        add(
                "Points/SearchGroups",
                READ,
                SearchPointGroups.getDefaultInstance(),
                queries::searchGroups);
        add("Points/Recommend", READ, RecommendPoints.getDefaultInstance(), queries::recommend);
        add(
                "Points/RecommendBatch",
                READ,
                RecommendBatchPoints.getDefaultInstance(),
                queries::recommendBatch);
        add(
                "Points/RecommendGroups",
                READ,
                RecommendPointGroups.getDefaultInstance(),
                queries::recommendGroups);
        add("Points/Discover", READ, DiscoverPoints.getDefaultInstance(), queries::discover);
        add(
                "Points/DiscoverBatch",
                READ,
                DiscoverBatchPoints.getDefaultInstance(),
                queries::discoverBatch);
    }

    @SuppressWarnings("unchecked") // the transports decode each request with the prototype
    private <Q extends Message> void add(
            String method,
            Access access,
            Q prototype,
            BiFunction<Q, Call, Message> handler,
            Trait... traits) {
        BiFunction<Message, Call, Message> checked =
                (request, call) -> {
                    ShardKeys.refuse(request);
                    return strictMode.run(
                            request, call, allowed -> handler.apply((Q) allowed, call));
                };
        String name = "qdrant." + method;
        operations.put(name, new Operation(name, access, Set.of(traits), prototype, checked));
    }

    /** A refusal depends on neither the request nor its collection, so it skips their checks. */
    private void refuse(String feature, String... methods) {
        for (String method : methods) {
            String name = "qdrant." + method;
            operations.put(
                    name,
                    new Operation(
                            name,
                            Access.ANY,
                            Set.of(),
                            Empty.getDefaultInstance(),
                            (_, _) -> {
                                throw QdrantErrors.unsupported(feature);
                            }));
        }
    }
}
