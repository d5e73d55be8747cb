package io.lynse.qdrant.collection;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;

import io.lynse.backend.CatalogOperations;
import io.lynse.model.collection.CollectionName;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.TenantFilterSetting;
import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.HnswConfigDiff;
import io.qdrant.client.grpc.Collections.StrictModeConfig;
import io.qdrant.client.grpc.Collections.VectorParams;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Base64;
import java.util.SortedMap;

/** Validates, merges and reads the settings that strict mode depends on. */
public final class StrictModeSettings {
    private static final String FIELD = "strict_mode_config.";

    private StrictModeSettings() {}

    /** Returns the collection that a request names, or null if no collection can have the name. */
    public static @Nullable CollectionName resolve(
            CatalogOperations catalog, String collectionOrAlias, Call call) {
        CollectionName given = Schemas.nameOrNull(collectionOrAlias, call);
        return given == null ? null : catalog.resolve(given);
    }

    /**
     * Returns the limits of a collection, or null if strict mode is disabled. Every request calls
     * this method, so it skips the other settings, whose metadata can be large.
     */
    public static @Nullable StrictModeConfig enabledIn(SortedMap<String, String> properties) {
        String stored = properties.get(Settings.CONFIG);
        if (stored == null) return null;
        StrictModeConfig limits = StrictModeConfig.getDefaultInstance();
        try {
            var input = CodedInputStream.newInstance(Base64.getDecoder().decode(stored));
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                if (WireFormat.getTagFieldNumber(tag)
                        == CollectionConfig.STRICT_MODE_CONFIG_FIELD_NUMBER) {
                    limits = StrictModeConfig.parseFrom(input.readByteArray());
                } else {
                    input.skipField(tag);
                }
            }
        } catch (IOException | IllegalArgumentException malformed) {
            // The native API can set any property. The full decoder reports which one is malformed.
            limits = new Settings(properties).config().getStrictModeConfig();
        }
        return limits.getEnabled() ? limits : null;
    }

    /** Returns the HNSW settings of a dense vector, with the collection's as defaults. */
    public static HnswConfigDiff hnswOf(SortedMap<String, String> properties, String vector) {
        var settings = new Settings(properties);
        VectorParams params =
                settings.dense().getOrDefault(vector, VectorParams.getDefaultInstance());
        return settings.config().getHnswConfig().toBuilder()
                .mergeFrom(params.getHnswConfig())
                .build();
    }

    /** As in Qdrant, a change replaces the limits of all sparse vectors, or of all multivectors. */
    static StrictModeConfig merged(StrictModeConfig before, StrictModeConfig change) {
        StrictModeConfig.Builder limits = before.toBuilder();
        if (change.hasSparseConfig()) limits.clearSparseConfig();
        if (change.hasMultivectorConfig()) limits.clearMultivectorConfig();
        limits.mergeFrom(change);
        // A merge appends the values of an unknown field, so the stored setting would keep growing.
        if (TenantFilterSetting.isSet(limits))
            TenantFilterSetting.set(limits, TenantFilterSetting.isRequired(limits));
        return limits.build();
    }

    static void check(StrictModeConfig limits) {
        if (!limits.getEnabled()) return;
        // A JVM keeps its heap, so deleting points would never lift this limit.
        if (limits.hasMaxResidentMemoryPercent())
            throw QdrantErrors.unsupported(
                    FIELD
                            + "max_resident_memory_percent; the server's memory budgets limit"
                            + " writes");
        requirePositive("max_query_limit", limits.hasMaxQueryLimit(), limits.getMaxQueryLimit());
        requirePositive("max_timeout", limits.hasMaxTimeout(), limits.getMaxTimeout());
        requirePositive("read_rate_limit", limits.hasReadRateLimit(), limits.getReadRateLimit());
        requirePositive("write_rate_limit", limits.hasWriteRateLimit(), limits.getWriteRateLimit());
        requirePositive("max_points_count", limits.hasMaxPointsCount(), limits.getMaxPointsCount());
        if (!Float.isFinite(limits.getSearchMaxOversampling()))
            throw QdrantErrors.validation(
                    FIELD + "search_max_oversampling", "must be a finite number");
        limits.getSparseConfig()
                .getSparseConfigMap()
                .forEach((name, sparse) ->
                        requirePositive(
                                "sparse_config." + name + ".max_length",
                                sparse.hasMaxLength(),
                                sparse.getMaxLength()));
        limits.getMultivectorConfig()
                .getMultivectorConfigMap()
                .forEach((name, multi) ->
                        requirePositive(
                                "multivector_config." + name + ".max_vectors",
                                multi.hasMaxVectors(),
                                multi.getMaxVectors()));
    }

    private static void requirePositive(String field, boolean isSet, long value) {
        if (isSet) QdrantErrors.requireAtLeast(FIELD + field, value, 1);
    }
}
