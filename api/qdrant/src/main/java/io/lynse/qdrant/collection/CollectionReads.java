package io.lynse.qdrant.collection;

import io.lynse.backend.Backend;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.filter.Condition;
import io.lynse.model.page.RowScope;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorSpace;
import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.CollectionExists;
import io.qdrant.client.grpc.Collections.CollectionExistsRequest;
import io.qdrant.client.grpc.Collections.CollectionExistsResponse;
import io.qdrant.client.grpc.Collections.CollectionInfo;
import io.qdrant.client.grpc.Collections.CollectionStatus;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.GetCollectionInfoRequest;
import io.qdrant.client.grpc.Collections.GetCollectionInfoResponse;
import io.qdrant.client.grpc.Collections.ListCollectionsResponse;
import io.qdrant.client.grpc.Collections.MultiVectorConfig;
import io.qdrant.client.grpc.Collections.OptimizerStatus;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.UpdateQueueInfo;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorParamsMap;
import io.qdrant.client.grpc.Collections.VectorsConfig;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lists and describes collections. */
public final class CollectionReads {
    /** A scan of this many payloads is cheap enough for a client that polls the status. */
    private static final long SCANNED_POINTS_MAX = 2_000;

    private final Backend backend;
    private final Schemas schemas;

    public CollectionReads(Backend backend, Schemas schemas) {
        this.backend = backend;
        this.schemas = schemas;
    }

    public ListCollectionsResponse list(Call call) {
        ListCollectionsResponse.Builder response = ListCollectionsResponse.newBuilder();
        if (backend.catalog().databaseExists(call.database())) {
            backend.catalog()
                    .listCollections(call.database())
                    .forEach(each ->
                            response.addCollectionsBuilder().setName(each.name().collection()));
        }
        return response.build();
    }

    public CollectionExistsResponse exists(CollectionExistsRequest request, Call call) {
        CollectionName name = Schemas.nameOrNull(request.getCollectionName(), call);
        boolean exists = name != null && schemas.exists(backend.catalog().resolve(name));
        return CollectionExistsResponse.newBuilder()
                .setResult(CollectionExists.newBuilder().setExists(exists))
                .build();
    }

    public GetCollectionInfoResponse describe(GetCollectionInfoRequest request, Call call) {
        Schema schema = schemas.load(request.getCollectionName(), call);
        long points = count(schema, null, call);
        CollectionPart progress = backend.reads().indexProgress(schema.name(), call.deadline());
        String problem = progress.indexProblem();
        var optimizer = OptimizerStatus.newBuilder().setOk(problem == null);
        if (problem != null) optimizer.setError(problem);
        CollectionInfo.Builder info =
                CollectionInfo.newBuilder()
                        .setStatus(status(progress))
                        .setOptimizerStatus(optimizer)
                        .setSegmentsCount(1)
                        .setUpdateQueue(UpdateQueueInfo.newBuilder().setLength(0))
                        .setPointsCount(points)
                        .setIndexedVectorsCount(Math.min(points, progress.indexedRows()))
                        .setConfig(config(schema));
        info.addAllWarnings(ConfigWarnings.of(info.getConfig()));
        boolean counts = !progress.lacksFieldIndexes() || points <= SCANNED_POINTS_MAX;
        schema.payloadIndexes()
                .forEach((path, index) -> {
                    Condition hasValue = PayloadIndexes.hasValue(path, index.getDataType());
                    long indexed = counts ? count(schema, hasValue, call) : 0;
                    info.putPayloadSchema(path, index.toBuilder().setPoints(indexed).build());
                });
        return GetCollectionInfoResponse.newBuilder().setResult(info).build();
    }

    private static CollectionStatus status(CollectionPart progress) {
        if (progress.indexProblem() != null) return CollectionStatus.Red;
        return progress.indexPhase() == CollectionPart.IndexPhase.BUILDING
                ? CollectionStatus.Yellow
                : CollectionStatus.Green;
    }

    private long count(Schema schema, @Nullable Condition where, Call call) {
        return backend.filters()
                .count(
                        schema.name(),
                        new RowScope(where, RowScope.Tombstones.EXCLUDE),
                        call.readCall());
    }

    private CollectionConfig config(Schema schema) {
        var settings = new Settings(backend.catalog().properties(schema.name()));
        CollectionConfig.Builder config = settings.config().toBuilder();
        int reshardedTo = backend.catalog().describeCollection(schema.name()).reshardedTo();
        if (reshardedTo > 0) config.getParamsBuilder().setShardNumber(reshardedTo);
        SortedMap<String, VectorParams> dense = denseVectors(schema, settings.dense());
        VectorsConfig.Builder vectors = config.getParamsBuilder().getVectorsConfigBuilder();
        if (dense.keySet().equals(Set.of(""))) {
            vectors.setParams(dense.firstEntry().getValue());
        } else {
            vectors.setParamsMap(VectorParamsMap.newBuilder().putAllMap(dense));
        }
        SortedMap<String, SparseVectorParams> sparse = settings.sparse();
        if (!sparse.isEmpty())
            config.getParamsBuilder().getSparseVectorsConfigBuilder().putAllMap(sparse);
        return config.build();
    }

    private static SortedMap<String, VectorParams> denseVectors(
            Schema schema, Map<String, VectorParams> stored) {
        var all = new TreeMap<String, VectorParams>();
        for (VectorSpace space : schema.vectors().values()) {
            VectorSpace single = space instanceof VectorSpace.Multi multi ? multi.row() : space;
            if (!(single instanceof VectorSpace.Dense dense)) continue;
            VectorParams.Builder params =
                    stored.getOrDefault(dense.name(), VectorParams.getDefaultInstance()).toBuilder()
                            .setSize(dense.size())
                            .setDistance(dense.distance());
            if (dense.datatype() != Datatype.Default) params.setDatatype(dense.datatype());
            if (space instanceof VectorSpace.Multi)
                params.setMultivectorConfig(MultiVectorConfig.getDefaultInstance());
            all.put(dense.name(), params.build());
        }
        return all;
    }
}
