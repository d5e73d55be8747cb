package io.lynse.coordinator.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.reshard.ReshardImages;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

class WidthPolicyTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a small collection,            8,    499999,   1, 9,  0",
        "many rows,                     8,    500000,   1, 4,  4",
        "few large vectors,             4096, 40000,    1, 4,  4",
        "shards that would be too small, 8,   500000,   1, 12, 5",
        "shards that are small already, 8,    900000,   2, 9,  0",
        "a collection on every node,    8,    90000000, 9, 9,  0",
        "a quarter more,                8,    90000000, 4, 5,  5",
        "less than a quarter more,      8,    90000000, 9, 10, 0"
    })
    void suggests(String when, int dimension, long rows, int shards, int usefulMax, int expected) {
        CollectionImage docs =
                ReshardImages.shardNodes(12).create("docs", dimension, shards).collection("docs");

        assertThat(WidthPolicy.suggest(docs, rows, usefulMax).orElse(0)).isEqualTo(expected);
    }

    @Test
    void aCollectionThatIsBeingReshardedGetsNoSuggestion() {
        CollectionImage docs =
                ReshardImages.shardNodes(4)
                        .create("docs", 8, 1)
                        .start("docs", 2)
                        .collection("docs");

        assertThat(WidthPolicy.suggest(docs, 90_000_000, 4)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "3, 1", "4, 4", "9, 9", "20, 12"})
    void moreShardsAddCapacityOnlyWithMoreNodesThanReplicas(int nodes, int expected) {
        assertThat(WidthPolicy.usefulShardsMax(ReshardImages.equalNodes(nodes, 12).image()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "3, HNSW-IP, 0, 1",
        "3, HNSW-IP, 2, 2",
        "3, FLAT-IP, 0, 0",
        "3, FLAT-IP-SQ8, 0, 1",
        "4, HNSW-IP, 0, 0"
    })
    void aGraphStartsWithOneShardIfEveryNodeStoresEveryRow(
            int nodes, String mode, int requested, int expected) {
        var definition =
                new CollectionDefinition(
                        new CollectionSpec(8, ElementType.FLOAT32, null, requested),
                        IndexMode.parse(mode).orElseThrow(),
                        IndexParameters.NONE,
                        List.of(),
                        Map.of());

        assertThat(
                        WidthPolicy.withInitialShards(
                                        definition, ReshardImages.equalNodes(nodes, 12).image())
                                .spec()
                                .shards())
                .isEqualTo(expected);
    }

    @Test
    void everyGroupOfShardNodesAddsCapacity() {
        assertThat(WidthPolicy.usefulShardsMax(ReshardImages.shardNodes(3).image())).isEqualTo(3);
    }
}
