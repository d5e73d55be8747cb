package io.lynse.qdrant.collection;

import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameter;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.HnswConfigDiff;
import io.qdrant.client.grpc.Collections.Memory;
import io.qdrant.client.grpc.Collections.QuantizationConfig;
import io.qdrant.client.grpc.Collections.TurboQuantBitSize;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorParamsDiff;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.Set;

/** The engine's index for Qdrant's settings. A vector's settings override the collection's. */
@SuppressWarnings("deprecation") // clients still send on_disk and always_ram
record DenseIndex(IndexMode mode, IndexParameters parameters) {

    /** Returns the index of a new vector, without the parameters that the format level lacks. */
    static DenseIndex of(CollectionConfig config, VectorParams params, int formatLevel) {
        Metric metric =
                switch (params.getDistance()) {
                    case Cosine -> Metric.COSINE;
                    case Euclid -> Metric.L2;
                    case Dot -> Metric.IP;
                    case Manhattan -> Metric.L1;
                    case UnknownDistance, UNRECOGNIZED ->
                            throw QdrantErrors.wrongInput(
                                    "vectors.distance must be Cosine, Euclid, Dot or Manhattan");
                };
        if (params.hasMultivectorConfig())
            return new DenseIndex(IndexMode.flat(metric), IndexParameters.NONE);
        return of(metric, config, params, formatLevel);
    }

    private static DenseIndex of(
            Metric metric, CollectionConfig config, VectorParams params, int formatLevel) {
        return hnsw(config, params).getM() == 0
                ? new DenseIndex(scanMode(metric), IndexParameters.NONE)
                : new DenseIndex(
                        graphMode(metric),
                        graphParameters(config, params).supportedAt(formatLevel));
    }

    /** Returns the parameters of one vector for which an update names a setting. */
    static Set<IndexParameter> namedBy(
            UpdateCollection request, VectorParamsDiff diff, VectorParams params) {
        HnswConfigDiff shared = request.getHnswConfig();
        HnswConfigDiff own = diff.getHnswConfig();
        HnswConfigDiff overrides = params.getHnswConfig();
        Set<IndexParameter> named = EnumSet.noneOf(IndexParameter.class);
        if (own.hasM() || (shared.hasM() && !overrides.hasM())) named.add(IndexParameter.M);
        if (own.hasEfConstruct() || (shared.hasEfConstruct() && !overrides.hasEfConstruct()))
            named.add(IndexParameter.EF_CONSTRUCTION);
        boolean graph = hasPlacement(own) || (hasPlacement(shared) && !hasPlacement(overrides));
        boolean codes =
                diff.hasQuantizationConfig()
                        || (request.hasQuantizationConfig() && !params.hasQuantizationConfig());
        if (graph || codes || diff.hasOnDisk() || diff.hasMemory())
            named.add(IndexParameter.ON_DISK);
        return named;
    }

    /**
     * Returns this index with the named parameters taken from the updated settings. The metric and
     * the other parameters stay, and so does a mode that only the native API can select.
     */
    DenseIndex updated(
            Set<IndexParameter> named,
            CollectionConfig config,
            VectorParams params,
            int formatLevel) {
        boolean replaceable =
                mode.family() == IndexMode.Family.HNSW || mode.equals(scanMode(mode.metric()));
        if (replaceable && named.contains(IndexParameter.M)) {
            DenseIndex wanted = of(mode.metric(), config, params, formatLevel);
            if (wanted.mode.family() != mode.family()) return wanted;
        }
        var values = new HashMap<>(parameters.values());
        values.keySet().removeAll(named);
        graphParameters(config, params)
                .supportedAt(formatLevel)
                .values()
                .forEach((parameter, value) -> {
                    if (named.contains(parameter) && parameter.appliesTo(mode.family()))
                        values.put(parameter, value);
                });
        return new DenseIndex(mode, new IndexParameters(values));
    }

    /** Qdrant's defaults select the engine's, because many clients send them explicitly. */
    private static IndexParameters graphParameters(CollectionConfig config, VectorParams params) {
        HnswConfigDiff hnsw = hnsw(config, params);
        HnswConfigDiff defaults = Configs.DEFAULTS.getHnswConfig();
        var values = new HashMap<IndexParameter, Number>();
        if (hnsw.getM() != defaults.getM())
            values.put(IndexParameter.M, clamp(IndexParameter.M, hnsw.getM()));
        if (hnsw.getEfConstruct() != defaults.getEfConstruct()) {
            values.put(
                    IndexParameter.EF_CONSTRUCTION,
                    clamp(IndexParameter.EF_CONSTRUCTION, hnsw.getEfConstruct()));
        }
        if (isOnDisk(config, params)) values.put(IndexParameter.ON_DISK, 1);
        return new IndexParameters(values);
    }

    private static int clamp(IndexParameter parameter, long unsigned) {
        return parameter.clamp(unsigned < 0 ? Long.MAX_VALUE : unsigned);
    }

    /** Full vectors on disk with scalar codes in memory are the engine's default form. */
    private static boolean isOnDisk(CollectionConfig config, VectorParams params) {
        HnswConfigDiff graph =
                hasPlacement(params.getHnswConfig())
                        ? params.getHnswConfig()
                        : config.getHnswConfig();
        if (isCold(graph.getMemory(), graph.getOnDisk())) return true;
        boolean coldVectors = isCold(params.getMemory(), params.getOnDisk());
        QuantizationConfig codes =
                params.hasQuantizationConfig()
                        ? params.getQuantizationConfig()
                        : config.getQuantizationConfig();
        return switch (codes.getQuantizationCase()) {
            case QUANTIZATION_NOT_SET -> coldVectors;
            case BINARY, PRODUCT -> true;
            case SCALAR ->
                    isCold(
                            codes.getScalar().getMemory(),
                            coldVectors && !codes.getScalar().getAlwaysRam());
            case TURBOQUANT -> {
                var turbo = codes.getTurboquant();
                yield (turbo.hasBits() && turbo.getBitsValue() < TurboQuantBitSize.Bits4_VALUE)
                        || isCold(turbo.getMemory(), coldVectors && !turbo.getAlwaysRam());
            }
        };
    }

    /** As in Qdrant, {@code memory} overrides the older flags. */
    private static boolean isCold(Memory memory, boolean byFlags) {
        return switch (memory) {
            case Cold -> true;
            case Cached, Pinned -> false;
            default -> byFlags;
        };
    }

    private static boolean hasPlacement(HnswConfigDiff hnsw) {
        return hnsw.hasOnDisk() || hnsw.hasMemory();
    }

    private static HnswConfigDiff hnsw(CollectionConfig config, VectorParams params) {
        return config.getHnswConfig().toBuilder().mergeFrom(params.getHnswConfig()).build();
    }

    private static IndexMode graphMode(Metric metric) {
        return IndexMode.parse("HNSW-" + (metric == Metric.COSINE ? "COS" : metric.name()))
                .orElseThrow();
    }

    /** Manhattan distance has no mode with codes. */
    private static IndexMode scanMode(Metric metric) {
        IndexMode flat = IndexMode.flat(metric);
        return IndexMode.parse(flat.text() + "-SQ8").orElse(flat);
    }
}
