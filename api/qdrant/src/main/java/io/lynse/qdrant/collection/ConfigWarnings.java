package io.lynse.qdrant.collection;

import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.CollectionWarning;
import io.qdrant.client.grpc.Collections.HnswConfigDiff;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorsConfig;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the settings that contradict each other. A collection's description lists them. */
final class ConfigWarnings {
    private ConfigWarnings() {}

    static List<CollectionWarning> of(CollectionConfig config) {
        VectorsConfig vectors = config.getParams().getVectorsConfig();
        Map<String, VectorParams> byName =
                vectors.hasParams()
                        ? Map.of("", vectors.getParams())
                        : new TreeMap<>(vectors.getParamsMap().getMapMap());
        var warnings = new ArrayList<CollectionWarning>();
        byName.forEach((name, vector) -> {
            HnswConfigDiff hnsw =
                    config.getHnswConfig().toBuilder().mergeFrom(vector.getHnswConfig()).build();
            if (!hnsw.getInlineStorage()) return;
            if (vector.hasMultivectorConfig()) {
                warnings.add(inlineStorage(name, "is a multivector"));
            } else if (!vector.hasQuantizationConfig() && !config.hasQuantizationConfig()) {
                warnings.add(inlineStorage(name, "has no quantization"));
            }
        });
        return warnings;
    }

    private static CollectionWarning inlineStorage(String vector, String conflict) {
        return CollectionWarning.newBuilder()
                .setMessage(
                        "`hnsw_config.inline_storage` does not apply to the vector '%s', which %s. Remove the setting: Lynse ignores it for every vector."
                                .formatted(vector, conflict))
                .build();
    }
}
