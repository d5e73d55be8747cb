package io.lynse.qdrant.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.VectorParams;

import org.junit.jupiter.api.Test;

class ConfigWarningsTest {
    @Test
    void inlineStorageConflictsWithMultivectorsAndWithAMissingQuantization() {
        var config = CollectionConfig.newBuilder();
        VectorParams.Builder vector =
                config.getParamsBuilder().getVectorsConfigBuilder().getParamsBuilder();
        assertThat(ConfigWarnings.of(config.build())).isEmpty();

        config.getHnswConfigBuilder().setInlineStorage(true);
        assertThat(ConfigWarnings.of(config.build())).hasSize(1);
        config.getQuantizationConfigBuilder().getScalarBuilder();
        assertThat(ConfigWarnings.of(config.build())).isEmpty();
        vector.getMultivectorConfigBuilder();
        assertThat(ConfigWarnings.of(config.build())).hasSize(1);
        vector.getHnswConfigBuilder().setInlineStorage(false);
        assertThat(ConfigWarnings.of(config.build())).isEmpty();
    }
}
