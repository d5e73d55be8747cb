package io.lynse.qdrant.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.Modifier;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

class SettingsTest {
    /** Stored collections depend on these names. */
    @ParameterizedTest
    @CsvSource({
        "text-dense_2, text-dense_2",
        "'', hex-",
        "default, hex-64656661756c74",
        "hex-61, hex-6865782d3631",
        "a.b, hex-612e62",
        "é, hex-c3a9"
    })
    void everyVectorNameHasItsOwnField(String name, String field) {
        assertThat(Settings.fieldOf(name)).isEqualTo(field);
    }

    /** An upgrade of the protobuf messages must keep reading these bytes of format version 8. */
    @Test
    void storedPropertiesKeepTheirMeaning() {
        var settings =
                new Settings(
                        new TreeMap<>(
                                Map.of(
                                        "qdrant.config",
                                        "CgIYAg==",
                                        "qdrant.main",
                                        "text",
                                        "qdrant.dense.text",
                                        "CIADEAE=",
                                        "qdrant.sparse.words",
                                        "EAE=",
                                        "qdrant.index.a.b",
                                        "CAc=")));

        assertThat(settings.config().getParams().getShardNumber()).isEqualTo(2);
        assertThat(settings.main()).isEqualTo("text");
        assertThat(Objects.requireNonNull(settings.dense().get("text")).getSize()).isEqualTo(384);
        assertThat(Objects.requireNonNull(settings.dense().get("text")).getDistance())
                .isEqualTo(Distance.Cosine);
        assertThat(Objects.requireNonNull(settings.sparse().get("words")).getModifier())
                .isEqualTo(Modifier.Idf);
        assertThat(Objects.requireNonNull(settings.payloadIndexes().get("a.b")).getDataType())
                .isEqualTo(PayloadSchemaType.Datetime);
    }

    @Test
    void collectionWithoutSettingsIsNative() {
        var settings = new Settings(new TreeMap<>(Map.of("auto_compact", "true")));

        assertThat(settings.isNative()).isTrue();
        assertThat(settings.config()).isEqualTo(Configs.DEFAULTS);
        assertThat(settings.dense()).isEmpty();
    }

    @Test
    void malformedPropertyIsNamed() {
        var settings = new Settings(new TreeMap<>(Map.of(Settings.DENSE + "a", "?")));

        assertThatThrownBy(settings::dense)
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("qdrant.dense.a");
    }
}
