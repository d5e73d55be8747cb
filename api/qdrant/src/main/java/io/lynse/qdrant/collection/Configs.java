package io.lynse.qdrant.collection;

import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.CollectionParams;
import io.qdrant.client.grpc.Collections.CollectionParamsDiff;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.HnswConfigDiff;
import io.qdrant.client.grpc.Collections.Memory;
import io.qdrant.client.grpc.Collections.OptimizersConfigDiff;
import io.qdrant.client.grpc.Collections.QuantizationConfig;
import io.qdrant.client.grpc.Collections.QuantizationConfigDiff;
import io.qdrant.client.grpc.Collections.ShardingMethod;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorParamsDiff;
import io.qdrant.client.grpc.Collections.WalConfigDiff;

import org.jspecify.annotations.Nullable;

/**
 * Validates and merges the collection-wide settings. Except for strict mode and the settings of
 * {@link DenseIndex}, they are only stored and reported. Those that would change results are
 * refused.
 */
@SuppressWarnings("deprecation") // clients still send and read on_disk and on_disk_payload
final class Configs {
    /** Qdrant's defaults, since clients require these keys. */
    static final CollectionConfig DEFAULTS =
            CollectionConfig.newBuilder()
                    .setParams(
                            CollectionParams.newBuilder()
                                    .setShardNumber(1)
                                    .setReplicationFactor(1)
                                    .setWriteConsistencyFactor(1)
                                    .setOnDiskPayload(true))
                    .setHnswConfig(
                            HnswConfigDiff.newBuilder()
                                    .setM(16)
                                    .setEfConstruct(100)
                                    .setFullScanThreshold(10_000)
                                    .setMaxIndexingThreads(0)
                                    .setOnDisk(false))
                    .setOptimizerConfig(
                            OptimizersConfigDiff.newBuilder()
                                    .setDeletedThreshold(0.2)
                                    .setVacuumMinVectorNumber(1000)
                                    .setDefaultSegmentNumber(0)
                                    .setIndexingThreshold(10_000)
                                    .setFlushIntervalSec(5))
                    .setWalConfig(
                            WalConfigDiff.newBuilder()
                                    .setWalCapacityMb(32)
                                    .setWalSegmentsAhead(0)
                                    .setWalRetainClosed(1))
                    .build();

    private Configs() {}

    static CollectionConfig created(CreateCollection request) {
        if (request.getShardingMethod() == ShardingMethod.Custom)
            throw QdrantErrors.unsupported("shard keys (sharding_method: custom)");
        CollectionConfig.Builder config =
                DEFAULTS.toBuilder()
                        .mergeHnswConfig(request.getHnswConfig())
                        .mergeOptimizerConfig(request.getOptimizersConfig())
                        .mergeWalConfig(request.getWalConfig());
        CollectionParams.Builder params = config.getParamsBuilder();
        if (request.hasShardNumber()) params.setShardNumber(request.getShardNumber());
        if (request.hasReplicationFactor())
            params.setReplicationFactor(request.getReplicationFactor());
        if (request.hasWriteConsistencyFactor())
            params.setWriteConsistencyFactor(request.getWriteConsistencyFactor());
        if (request.hasOnDiskPayload()) params.setOnDiskPayload(request.getOnDiskPayload());
        if (request.hasShardingMethod()) params.setShardingMethod(request.getShardingMethod());
        if (request.hasPayload()) params.setPayload(request.getPayload());
        if (request.hasQuantizationConfig())
            config.setQuantizationConfig(request.getQuantizationConfig());
        if (request.hasStrictModeConfig())
            config.setStrictModeConfig(request.getStrictModeConfig());
        return checked(config.putAllMetadata(request.getMetadataMap()).build());
    }

    static CollectionConfig updated(CollectionConfig before, UpdateCollection request) {
        CollectionConfig.Builder config =
                before.toBuilder()
                        .mergeHnswConfig(request.getHnswConfig())
                        .mergeOptimizerConfig(request.getOptimizersConfig());
        CollectionParams.Builder params = config.getParamsBuilder();
        CollectionParamsDiff diff = request.getParams();
        if (diff.hasReplicationFactor()) params.setReplicationFactor(diff.getReplicationFactor());
        if (diff.hasWriteConsistencyFactor())
            params.setWriteConsistencyFactor(diff.getWriteConsistencyFactor());
        if (diff.hasOnDiskPayload()) params.setOnDiskPayload(diff.getOnDiskPayload());
        if (diff.hasReadFanOutFactor()) params.setReadFanOutFactor(diff.getReadFanOutFactor());
        if (diff.hasReadFanOutDelayMs()) params.setReadFanOutDelayMs(diff.getReadFanOutDelayMs());
        if (diff.hasPayload()) params.mergePayload(diff.getPayload());
        if (request.hasQuantizationConfig()) {
            QuantizationConfig quantization = quantization(request.getQuantizationConfig());
            if (quantization == null) config.clearQuantizationConfig();
            else config.setQuantizationConfig(quantization);
        }
        if (request.hasStrictModeConfig())
            config.setStrictModeConfig(
                    StrictModeSettings.merged(
                            before.getStrictModeConfig(), request.getStrictModeConfig()));
        request.getMetadataMap()
                .forEach((key, value) -> {
                    if (value.hasNullValue()) config.removeMetadata(key);
                    else config.putMetadata(key, value);
                });
        return checked(config.build());
    }

    static VectorParams updated(VectorParams before, VectorParamsDiff diff) {
        VectorParams.Builder params = before.toBuilder();
        if (!diff.getHnswConfig().getAllFields().isEmpty())
            params.mergeHnswConfig(diff.getHnswConfig());
        if (diff.hasQuantizationConfig()) {
            QuantizationConfig quantization = quantization(diff.getQuantizationConfig());
            if (quantization == null) params.clearQuantizationConfig();
            else params.setQuantizationConfig(quantization);
        }
        if (diff.hasOnDisk()) params.setOnDisk(diff.getOnDisk());
        if (diff.hasMemory()) params.setMemory(diff.getMemory());
        VectorParams updated = params.build();
        check("vectors", updated);
        return updated;
    }

    static SparseVectorParams updated(
            String name, SparseVectorParams before, SparseVectorParams diff) {
        check(name, diff);
        return before.toBuilder().mergeFrom(diff).build();
    }

    private static @Nullable QuantizationConfig quantization(QuantizationConfigDiff diff) {
        QuantizationConfig.Builder config = QuantizationConfig.newBuilder();
        return switch (diff.getQuantizationCase()) {
            case SCALAR -> config.setScalar(diff.getScalar()).build();
            case PRODUCT -> config.setProduct(diff.getProduct()).build();
            case BINARY -> config.setBinary(diff.getBinary()).build();
            case TURBOQUANT -> config.setTurboquant(diff.getTurboquant()).build();
            case DISABLED, QUANTIZATION_NOT_SET -> null;
        };
    }

    private static CollectionConfig checked(CollectionConfig config) {
        StrictModeSettings.check(config.getStrictModeConfig());
        QdrantErrors.requireAtLeast("shard_number", config.getParams().getShardNumber(), 1);
        QdrantErrors.requireAtLeast(
                "replication_factor", config.getParams().getReplicationFactor(), 1);
        QdrantErrors.requireAtLeast(
                "write_consistency_factor", config.getParams().getWriteConsistencyFactor(), 1);
        check("hnsw_config", config.getHnswConfig());
        check("quantization_config", config.getQuantizationConfig());
        check(config.getOptimizerConfig());
        QdrantErrors.requireAtLeast(
                "wal_config.wal_capacity_mb", config.getWalConfig().getWalCapacityMb(), 1);
        requireNotPinned("payload.memory", config.getParams().getPayload().getMemory(), "payload");
        return config;
    }

    static void check(String field, VectorParams params) {
        check(field + ".hnsw_config", params.getHnswConfig());
        check(field + ".quantization_config", params.getQuantizationConfig());
        requireNotPinned(field + ".memory", params.getMemory(), "dense vector");
    }

    static void check(String name, SparseVectorParams params) {
        if (params.getIndex().getDatatype() == Datatype.Turbo4) {
            throw QdrantErrors.validation(
                    "sparse_vectors." + name + ".index.datatype",
                    "sparse vectors do not support the `turbo4` datatype");
        }
    }

    private static void check(OptimizersConfigDiff optimizers) {
        requireBetween(
                "optimizers_config.deleted_threshold", optimizers.getDeletedThreshold(), 0, 1);
        QdrantErrors.requireAtLeast(
                "optimizers_config.vacuum_min_vector_number",
                optimizers.getVacuumMinVectorNumber(),
                100);
        if (optimizers.hasMaxSegmentSize())
            QdrantErrors.requireAtLeast(
                    "optimizers_config.max_segment_size", optimizers.getMaxSegmentSize(), 1);
    }

    private static void check(String field, QuantizationConfig quantization) {
        if (quantization.getScalar().hasQuantile())
            requireBetween(
                    field + ".scalar.quantile", quantization.getScalar().getQuantile(), 0.5, 1);
    }

    private static void requireBetween(String field, double value, double min, double max) {
        if (!(value >= min && value <= max))
            throw QdrantErrors.validation(
                    field,
                    "value " + (float) value + " invalid, must be from " + min + " to " + max);
    }

    private static void requireNotPinned(String field, Memory memory, String storage) {
        if (memory == Memory.Pinned)
            throw QdrantErrors.validation(
                    field,
                    "`pinned` memory placement is not supported for " + storage + " storage");
    }

    private static void check(String field, HnswConfigDiff hnsw) {
        if (hnsw.hasEfConstruct())
            QdrantErrors.requireAtLeast(field + ".ef_construct", hnsw.getEfConstruct(), 4);
    }
}
