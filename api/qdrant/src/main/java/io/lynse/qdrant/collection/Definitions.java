package io.lynse.qdrant.collection;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.row.ElementType;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.MultiVectorComparator;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.VectorParams;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Translates a request for a new collection into its definition. The unnamed vector, or otherwise
 * the first dense one, becomes the main vector. The other dense vectors and all multivectors become
 * vector fields.
 */
final class Definitions {
    /** The limit for a vector's name in UTF-8. Its field name can be twice as long. */
    static final int NAME_BYTES_MAX = 120;

    /** Qdrant's limit, which is higher than the engine's. */
    private static final int QDRANT_DIMENSION_MAX = 65_536;

    private Definitions() {}

    /**
     * Returns the definition.
     *
     * @param shards the number of shard groups, or 0 for the default
     * @param formatLevel the format level that the indexes may use
     */
    static CollectionDefinition of(CreateCollection request, int shards, int formatLevel) {
        Map<String, VectorParams> dense =
                switch (request.getVectorsConfig().getConfigCase()) {
                    case PARAMS -> Map.of("", request.getVectorsConfig().getParams());
                    case PARAMS_MAP -> request.getVectorsConfig().getParamsMap().getMapMap();
                    case CONFIG_NOT_SET -> Map.of();
                };
        var properties = new TreeMap<String, String>();
        properties.put(CollectionProperties.AUTO_COMPACT, "true");
        CollectionConfig config = Configs.created(request);
        properties.put(Settings.CONFIG, Settings.encode(config));
        String main = mainVector(dense);
        var fields = new ArrayList<VectorField>();
        dense.forEach((name, params) -> {
            checkDense(name, params);
            properties.put(Settings.DENSE + name, Settings.encode(params));
            if (name.equals(main)) properties.put(Settings.MAIN, name);
            else fields.add(field(Settings.fieldOf(name), params, config, formatLevel));
        });
        request.getSparseVectorsConfig()
                .getMapMap()
                .forEach((name, params) -> {
                    checkSparse(name, params);
                    if (dense.containsKey(name)) throw duplicateName(name);
                    properties.put(Settings.SPARSE + name, Settings.encode(params));
                });
        VectorParams params = main == null ? null : dense.get(main);
        if (params == null) {
            // Every row has a slot for the main vector, so it is made as small as possible.
            return new CollectionDefinition(
                    new CollectionSpec(1, ElementType.FLOAT32, null, shards),
                    IndexMode.DEFAULT,
                    IndexParameters.NONE,
                    fields,
                    properties);
        }
        DenseIndex index = DenseIndex.of(config, params, formatLevel);
        return new CollectionDefinition(
                new CollectionSpec((int) params.getSize(), elementType(params), null, shards),
                index.mode(),
                index.parameters(),
                fields,
                properties);
    }

    private static @Nullable String mainVector(Map<String, VectorParams> dense) {
        List<String> single =
                dense.entrySet().stream()
                        .filter(each -> !each.getValue().hasMultivectorConfig())
                        .map(Map.Entry::getKey)
                        .toList();
        return single.contains("") ? "" : single.stream().findFirst().orElse(null);
    }

    static VectorField field(
            String name, VectorParams params, CollectionConfig config, int formatLevel) {
        DenseIndex index = DenseIndex.of(config, params, formatLevel);
        return new VectorField(
                name,
                (int) params.getSize(),
                elementType(params),
                index.mode(),
                index.parameters(),
                params.hasMultivectorConfig());
    }

    static void checkDense(String name, VectorParams params) {
        checkName(name);
        String field = name.isEmpty() ? "vectors" : "vectors." + name;
        if (params.getMultivectorConfig().getComparator() != MultiVectorComparator.MaxSim) {
            throw QdrantErrors.wrongInput(field + ".multivector_config.comparator must be max_sim");
        }
        if (params.getSize() > CollectionSpec.DIMENSION_MAX
                && params.getSize() <= QDRANT_DIMENSION_MAX) {
            throw QdrantErrors.unsupported(
                    "vectors with more than "
                            + CollectionSpec.DIMENSION_MAX
                            + " dimensions ("
                            + field
                            + ".size)");
        }
        if (params.getSize() < 1 || params.getSize() > CollectionSpec.DIMENSION_MAX) {
            throw QdrantErrors.validation(
                    field + ".size",
                    "value "
                            + Long.toUnsignedString(params.getSize())
                            + " invalid, must be from 1 to "
                            + CollectionSpec.DIMENSION_MAX);
        }
        Configs.check(field, params);
    }

    static void checkSparse(String name, SparseVectorParams params) {
        if (name.isEmpty()) throw QdrantErrors.wrongInput("Sparse vector name cannot be empty");
        checkName(name);
        Configs.check(name, params);
    }

    static HttpRejection duplicateName(String name) {
        return QdrantErrors.wrongInput(
                "Dense and sparse vector names must be unique - duplicate found with '"
                        + name
                        + "'");
    }

    private static void checkName(String name) {
        if (name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
            throw QdrantErrors.validation(
                    "vectors", "a vector name cannot have more than " + NAME_BYTES_MAX + " bytes");
        }
    }

    /** Float16 represents every value of {@code uint8} exactly. */
    private static ElementType elementType(VectorParams params) {
        return params.getDatatype() == Datatype.Float16 || params.getDatatype() == Datatype.Uint8
                ? ElementType.FLOAT16
                : ElementType.FLOAT32;
    }
}
