package io.lynse.qdrant.collection;

import io.lynse.backend.Backend;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.route.RouteContext;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexMode;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.Completed;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorSpace;
import io.qdrant.client.grpc.Collections.CollectionOperationResponse;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.DeleteCollection;
import io.qdrant.client.grpc.Collections.Modifier;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorParamsDiff;
import io.qdrant.client.grpc.Collections.VectorsConfigDiff;
import io.qdrant.client.grpc.Points.CreateVectorNameRequest;
import io.qdrant.client.grpc.Points.DeleteVectorNameRequest;
import io.qdrant.client.grpc.Points.DenseVectorCreationConfig;
import io.qdrant.client.grpc.Points.PointsOperationResponse;
import io.qdrant.client.grpc.Points.SparseVectorCreationConfig;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Creates, updates and drops collections, and adds and removes their vectors. */
public final class CollectionChanges {
    private final Backend backend;
    private final RouteContext context;
    private final Schemas schemas;

    public CollectionChanges(Backend backend, RouteContext context, Schemas schemas) {
        this.backend = backend;
        this.context = context;
        this.schemas = schemas;
    }

    public CollectionOperationResponse create(CreateCollection request, Call call) {
        CollectionName name = Schemas.nameOrNull(request.getCollectionName(), call);
        if (name == null) {
            throw QdrantErrors.invalidCollectionName(
                    "must have 1 to 255 characters, without < > : \" / \\ | ? *, control characters"
                            + " or surrounding whitespace, and cannot be '.' or '..'");
        }
        int formatLevel = backend.catalog().enabledFormatLevel();
        CollectionDefinition definition =
                Definitions.of(request, Math.max(0, request.getShardNumber()), formatLevel);
        if (!backend.catalog().databaseExists(call.database())) {
            backend.catalog().createDatabase(call.database(), false, call.deadline());
        }
        try {
            create(name, definition, call);
        } catch (LynseException failed) {
            if (!(failed.error() instanceof LynseError.InvalidArgument(String field, _, _))
                    || !field.equals("shards")) throw failed;
            // Qdrant allows more shards than nodes. Such a collection gets the default width.
            create(name, Definitions.of(request, 0, formatLevel), call);
        }
        context.audit("create_collection", name);
        return result(true);
    }

    private void create(CollectionName name, CollectionDefinition definition, Call call) {
        try {
            backend.catalog().createCollection(name, definition, call.deadline());
        } catch (LynseException failed) {
            if (!(failed.error() instanceof LynseError.AlreadyExists)) throw failed;
            if (!backend.catalog().resolve(name).equals(name)) {
                throw QdrantErrors.wrongInput(
                        "Can't create collection with name "
                                + name.collection()
                                + ". Alias with the same name already exists");
            }
            throw QdrantErrors.alreadyExists(
                    "Collection `" + name.collection() + "` already exists!");
        }
    }

    /** Drops a collection. The result is false if no collection has the name, as for an alias. */
    public CollectionOperationResponse delete(DeleteCollection request, Call call) {
        CollectionName name = Schemas.nameOrNull(request.getCollectionName(), call);
        if (name == null || !schemas.exists(name)) return result(false);
        backend.catalog().dropCollection(name, call.deadline());
        context.audit("drop_collection", name);
        return result(true);
    }

    public CollectionOperationResponse update(UpdateCollection request, Call call) {
        Schema schema = loadOwn(request.getCollectionName(), call);
        Settings settings = settings(schema);
        var changed = new TreeMap<String, String>();
        changed.put(Settings.CONFIG, Settings.encode(Configs.updated(settings.config(), request)));
        VectorsConfigDiff vectors = request.getVectorsConfig();
        Map<String, VectorParamsDiff> diffs =
                vectors.hasParams()
                        ? Map.of("", vectors.getParams())
                        : vectors.getParamsMap().getMapMap();
        diffs.forEach((name, diff) ->
                changed.put(
                        Settings.DENSE + name,
                        Settings.encode(Configs.updated(existing(settings.dense(), name), diff))));
        request.getSparseVectorsConfig()
                .getMapMap()
                .forEach((name, diff) ->
                        changed.put(
                                Settings.SPARSE + settings.sparseField(name),
                                Settings.encode(
                                        Configs.updated(
                                                name, existing(settings.sparse(), name), diff))));
        backend.catalog().updateProperties(schema.name(), changed, List.of(), call.deadline());
        context.audit("update_collection", schema.name());
        // The indexes depend only on the request and the stored settings, so a retry completes
        // them.
        updateIndexes(schema, request, diffs, call);
        return result(true);
    }

    private void updateIndexes(
            Schema schema,
            UpdateCollection request,
            Map<String, VectorParamsDiff> diffs,
            Call call) {
        Settings settings = settings(schema);
        int formatLevel = backend.catalog().enabledFormatLevel();
        settings.dense()
                .forEach((name, params) -> {
                    if (!(schema.vectors().get(name) instanceof VectorSpace.Dense dense)) return;
                    var diff = diffs.getOrDefault(name, VectorParamsDiff.getDefaultInstance());
                    var named = DenseIndex.namedBy(request, diff, params);
                    changeIndex(
                            schema.name(),
                            dense,
                            index -> index.updated(named, settings.config(), params, formatLevel),
                            call);
                });
    }

    private void changeIndex(
            CollectionName name,
            VectorSpace.Dense vector,
            UnaryOperator<DenseIndex> change,
            Call call) {
        if (vector.field() == null) {
            IndexMode mode = backend.catalog().describeCollection(name).indexMode();
            if (mode == null) return;
            var before = new DenseIndex(mode, backend.catalog().indexParameters(name));
            DenseIndex after = change.apply(before);
            if (after.equals(before)) return;
            backend.maintenance()
                    .requestIndex(name, after.mode(), after.parameters(), call.deadline());
            return;
        }
        for (VectorField field : backend.vectorFields().listVectorFields(name)) {
            if (!field.name().equals(vector.field())) continue;
            var before = new DenseIndex(field.indexMode(), field.parameters());
            DenseIndex after = change.apply(before);
            if (after.equals(before)) return;
            backend.vectorFields()
                    .setVectorFieldIndex(
                            name, field.name(), after.mode(), after.parameters(), call.deadline());
        }
    }

    /** Adds a dense or sparse vector. Has no effect if the same definition exists. */
    public PointsOperationResponse createVector(CreateVectorNameRequest request, Call call) {
        Schema schema = loadOwn(request.getCollectionName(), call);
        String name = request.getVectorName();
        Map<String, String> added =
                switch (request.getVectorConfigCase()) {
                    case DENSE_CONFIG -> addDense(schema, name, request.getDenseConfig(), call);
                    case SPARSE_CONFIG -> addSparse(schema, name, request.getSparseConfig());
                    case VECTORCONFIG_NOT_SET ->
                            throw QdrantErrors.wrongInput(
                                    "the vector needs a dense or a sparse configuration");
                };
        if (!added.isEmpty()) {
            backend.catalog().updateProperties(schema.name(), added, List.of(), call.deadline());
            context.audit("create_vector_field", schema.name());
        }
        return Completed.RESPONSE;
    }

    private Map<String, String> addDense(
            Schema schema, String name, DenseVectorCreationConfig config, Call call) {
        VectorParams.Builder builder =
                VectorParams.newBuilder()
                        .setSize(config.getSize())
                        .setDistanceValue(config.getDistanceValue());
        if (config.hasDatatype()) builder.setDatatypeValue(config.getDatatypeValue());
        if (config.hasMultivectorConfig())
            builder.setMultivectorConfig(config.getMultivectorConfig());
        VectorParams params = builder.build();
        Definitions.checkDense(name, params);
        return switch (schema.vectors().get(name)) {
            case null -> {
                VectorField field =
                        Definitions.field(
                                settings(schema).denseField(name),
                                params,
                                settings(schema).config(),
                                backend.catalog().enabledFormatLevel());
                // The property follows the field, so an interrupted request can be repeated.
                backend.vectorFields().createVectorField(schema.name(), field, call.deadline());
                yield Map.of(Settings.DENSE + name, Settings.encode(params));
            }
            case VectorSpace.Dense dense
                    when !params.hasMultivectorConfig() && matches(dense, params) ->
                    Map.of();
            case VectorSpace.Multi multi
                    when params.hasMultivectorConfig() && matches(multi.row(), params) ->
                    Map.of();
            case VectorSpace _ -> throw otherDefinition(name);
        };
    }

    private static boolean matches(VectorSpace.Dense dense, VectorParams params) {
        return dense.size() == params.getSize()
                && dense.distance() == params.getDistance()
                && explicit(dense.datatype()) == explicit(params.getDatatype());
    }

    private static Datatype explicit(Datatype type) {
        return type == Datatype.Default ? Datatype.Float32 : type;
    }

    private Map<String, String> addSparse(
            Schema schema, String name, SparseVectorCreationConfig config) {
        SparseVectorParams.Builder params = SparseVectorParams.newBuilder();
        if (config.hasModifier()) params.setModifierValue(config.getModifierValue());
        if (config.hasDatatype())
            params.getIndexBuilder().setDatatypeValue(config.getDatatypeValue());
        Definitions.checkSparse(name, params.build());
        return switch (schema.vectors().get(name)) {
            case null ->
                    Map.of(
                            Settings.SPARSE + settings(schema).sparseField(name),
                            Settings.encode(params.build()));
            case VectorSpace.Sparse sparse
                    when sparse.idf() == (config.getModifier() == Modifier.Idf) ->
                    Map.of();
            case VectorSpace _ -> throw otherDefinition(name);
        };
    }

    /** Removes a vector from all points. As in Qdrant, an unknown name has no effect. */
    public PointsOperationResponse deleteVector(DeleteVectorNameRequest request, Call call) {
        // gRPC cannot distinguish the unnamed vector from a name that the client has omitted.
        if (request.getVectorName().isEmpty())
            throw QdrantErrors.wrongInput(
                    "vector_name is empty. To remove the unnamed vector, call the native"
                            + " API's /remove_vector_field with the field_name `default`");
        Schema schema = loadOwn(request.getCollectionName(), call);
        VectorSpace space = schema.vectors().get(request.getVectorName());
        if (space == null) return Completed.RESPONSE;
        RemovedVectors removed =
                switch (space) {
                    case VectorSpace.Sparse sparse -> RemovedVectors.sparse(sparse.field());
                    case VectorSpace.Multi multi -> RemovedVectors.field(multi.field());
                    case VectorSpace.Dense dense ->
                            dense.field() instanceof String field
                                    ? RemovedVectors.field(field)
                                    : RemovedVectors.main();
                };
        var obsolete = new ArrayList<>(removed.obsoleteProperties());
        if (!(space instanceof VectorSpace.Sparse)) obsolete.add(Settings.DENSE + space.name());
        backend.catalog()
                .updateProperties(
                        schema.name(), removed.removal().set().values(), obsolete, call.deadline());
        context.audit("remove_vector_field", schema.name());
        return Completed.RESPONSE;
    }

    private Settings settings(Schema schema) {
        return new Settings(backend.catalog().properties(schema.name()));
    }

    private Schema loadOwn(String collection, Call call) {
        Schema schema = schemas.load(collection, call);
        if (schema.isNative())
            throw QdrantErrors.unsupported(
                    "changing the settings of a collection that was created through the native"
                            + " API");
        return schema;
    }

    private static <T> T existing(Map<String, T> vectors, String name) {
        T params = vectors.get(name);
        if (params == null)
            throw QdrantErrors.wrongInput("Not existing vector name error: " + name);
        return params;
    }

    private static HttpRejection otherDefinition(String name) {
        return QdrantErrors.wrongInput(
                "Vector `" + name + "` already exists with a different configuration");
    }

    static CollectionOperationResponse result(boolean changed) {
        return CollectionOperationResponse.newBuilder().setResult(changed).build();
    }
}
