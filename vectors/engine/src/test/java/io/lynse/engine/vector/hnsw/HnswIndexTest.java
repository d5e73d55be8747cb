package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

class HnswIndexTest {

    @ParameterizedTest
    @CsvSource({
        "HNSW-IP, IP",
        "hnsw-l2, L2",
        "HNSW-COS, COSINE",
        "HNSW-COSINE, COSINE",
        "HNSW, IP",
        "HNSW-L1, L1",
        "hnsw-l2-sq8, L2"
    })
    void hasDefaults(String mode, Metric metric) {
        assertThat(of(mode, Map.of()))
                .isEqualTo(
                        new HnswIndex(
                                new GraphSpec(metric, HnswIndex.M, HnswIndex.EF_CONSTRUCTION),
                                HnswIndex.AUTOMATIC));
    }

    @Test
    void usesGivenParameters() {
        assertThat(
                        of(
                                "HNSW-L2",
                                Map.of(
                                        "m",
                                        8,
                                        "ef_construction",
                                        64,
                                        "ef_search",
                                        40,
                                        "max_level",
                                        3)))
                .isEqualTo(new HnswIndex(new GraphSpec(Metric.L2, 8, 64), 40));
    }

    @Test
    void mapsDiskAnnParameters() {
        assertThat(of("DISKANN-L2-PQ8", Map.of())).isEqualTo(diskAnn(16, 128, 1.2f));
        assertThat(of("DISKANN-L2", Map.of("r", 64, "l", 50, "alpha", 1.5)))
                .isEqualTo(diskAnn(32, 50, 1.5f));
        assertThat(of("DISKANN-L2", Map.of("r", 64, "max_degree", 21)))
                .isEqualTo(diskAnn(10, 128, 1.2f));
        assertThat(of("DISKANN-L2", Map.of("r", 1, "l", 1))).isEqualTo(diskAnn(1, 1, 1.2f));
        assertThat(of("DISKANN-L2", Map.of("r", Integer.MAX_VALUE, "l", Integer.MAX_VALUE)))
                .isEqualTo(diskAnn(GraphSpec.M_MAX, GraphSpec.EF_CONSTRUCTION_MAX, 1.2f));
    }

    @ParameterizedTest(name = "ef_search {0}, k {1}, nprobe {2}, factor {3}")
    @CsvSource({
        "0, 10, 10, 1, 64",
        "0, 100, 10, 1, 200",
        "0, 10, 10, 2.25, 144",
        "0, 10, 500, 2.25, 500",
        "20, 10, 10, 2.25, 20",
        "20, 100, 10, 1, 100",
        "0, 2147483647, 0, 64, 2147483647"
    })
    void choosesTheBeamWidth(int efSearch, int k, int nprobe, double factor, int expected) {
        var index = new HnswIndex(new GraphSpec(Metric.L2, 16, 128), efSearch);
        assertThat(index.width(k, nprobe, factor)).isEqualTo(expected);
    }

    @Test
    void acceptsParametersUpToLuceneLimits() {
        assertThat(
                        of(
                                "HNSW-L2",
                                Map.of(
                                        "m",
                                        GraphSpec.M_MAX,
                                        "ef_construction",
                                        GraphSpec.EF_CONSTRUCTION_MAX)))
                .isNotNull();
        assertThatThrownBy(() -> of("HNSW-L2", Map.of("m", GraphSpec.M_MAX + 1)))
                .hasMessageContaining("m must be");
        assertThatThrownBy(() ->
                        of("HNSW-L2", Map.of("ef_construction", GraphSpec.EF_CONSTRUCTION_MAX + 1)))
                .hasMessageContaining("ef_construction must be");
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLAT-L2", "FLAT-IP-SQ8", "FLAT-L1", "IVF-IP"})
    void otherModesHaveNoGraph(String mode) {
        assertThat(of(mode, Map.of())).isNull();
    }

    private static HnswIndex diskAnn(int m, int efConstruction, float alpha) {
        return new HnswIndex(
                new GraphSpec(Metric.L2, m, efConstruction, alpha), HnswIndex.AUTOMATIC);
    }

    private static @Nullable HnswIndex of(String mode, Map<String, Object> parameters) {
        IndexMode parsed = IndexMode.parse(mode).orElseThrow();
        return HnswIndex.of(parsed, IndexParameters.of(parsed, parameters));
    }
}
