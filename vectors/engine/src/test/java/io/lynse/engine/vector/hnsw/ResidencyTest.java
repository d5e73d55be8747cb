package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class ResidencyTest {
    @Test
    void aCopyLeavesRoomForTheWorkingSetsOfMappedGraphs() {
        var graphs = List.of(graph("large", 800, false), graph("small", 400, false));
        assertThat(Residency.choose(graphs, 1_200)).containsOnly("large", "small");
        assertThat(Residency.choose(graphs, 1_199)).containsOnly("small");
        assertThat(Residency.choose(graphs, 599)).isEmpty();
    }

    @Test
    void aSmallNewGraphDisplacesNoCopyButALargeOneDoes() {
        var old = graph("old", 1_600, true);
        assertThat(Residency.choose(List.of(old, graph("new", 40, false)), 1_600))
                .containsOnly("old");
        assertThat(Residency.choose(List.of(old, graph("new", 1_600, false)), 1_600)).isEmpty();
    }

    @Test
    void aGraphOnDiskIsNeverCopied() {
        var onDisk = new Residency.Graph<>("a", 400, 100, true, true);
        assertThat(Residency.choose(List.of(onDisk, graph("b", 400, true)), Long.MAX_VALUE))
                .containsOnly("b");
    }

    @Test
    void aLargeGraphOnDiskLeavesHalfOfTheBudgetToOthers() {
        var onDisk = new Residency.Graph<>("a", 40_000, 10_000, false, true);
        assertThat(Residency.choose(List.of(onDisk, graph("b", 400, false)), 800))
                .containsOnly("b");
    }

    private static Residency.Graph<String> graph(String id, long bytes, boolean isResident) {
        return new Residency.Graph<>(id, bytes, bytes / 4, isResident, false);
    }
}
