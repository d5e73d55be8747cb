package io.lynse.coordinator.reshard;

import static io.lynse.coordinator.reshard.Resource.CODE_INDEX_MEMORY;
import static io.lynse.coordinator.reshard.Resource.DISK;
import static io.lynse.coordinator.reshard.Resource.GRAPH_HEAP;
import static io.lynse.coordinator.reshard.Resource.GRAPH_MEMORY;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.reshard.CapacityPolicy.Demand;
import io.lynse.coordinator.reshard.CapacityPolicy.Estimate;
import io.lynse.memory.MemoryPool;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Map;

class CapacityPolicyTest {
    private static final long MIB = 1 << 20;
    private static final String FIRST = "http://n0:1";
    private static final String SECOND = "http://n1:1";
    private static final ClusterImage TWO_NODES = ReshardImages.shardNodes(2).image();
    private static final ReshardImages DOCS = ReshardImages.shardNodes(2).create("docs", 384, 1);

    @Test
    void aNodeNeedsItsShareOfEachResource() {
        Demand wanted = overAll(TWO_NODES, Map.of(DISK, 200 * MIB, GRAPH_MEMORY, 20 * MIB));
        var free =
                Map.of(
                        FIRST, Map.of(DISK, 100 * MIB, GRAPH_MEMORY, 10 * MIB),
                        SECOND, Map.of(DISK, 900 * MIB, GRAPH_MEMORY, 9 * MIB));

        List<Estimate> estimates = CapacityPolicy.estimate(TWO_NODES, wanted, List.of(), free);

        assertThat(estimates).map(Estimate::fits).containsExactly(true, true, true, false);
        assertThat(CapacityPolicy.obstacles(estimates))
                .singleElement()
                .asString()
                .contains(SECOND, "needs 10 MiB", "LYNSE_GRAPH_MEMORY", "has 9 MiB");
    }

    @Test
    void anEqualNodeNeedsTheSumOfItsMembers() {
        ClusterImage image = ReshardImages.equalNodes(5, 5).image();
        Demand wanted = overAll(image, Map.of(DISK, 1000L));

        assertThat(CapacityPolicy.estimate(image, wanted, List.of(), Map.of()))
                .map(each -> each.node() + " " + each.neededBytes())
                .containsExactly("n0 600", "n1 600", "n2 600", "n3 600", "n4 600");
    }

    @Test
    void otherReshardingsCountOnTheNodesThatTheyShare() {
        var onFirst =
                BucketTable.striped(List.copyOf(TWO_NODES.groups().keySet()).subList(0, 1), 60);
        var other = new Demand(onFirst, Map.of(DISK, 51L));
        var free = Map.of(FIRST, Map.of(DISK, 100L), SECOND, Map.of(DISK, 100L));

        List<Estimate> estimates =
                CapacityPolicy.estimate(
                        TWO_NODES, overAll(TWO_NODES, Map.of(DISK, 100L)), List.of(other), free);

        assertThat(estimates)
                .containsExactly(
                        new Estimate(FIRST, DISK, 50, 51, 100L),
                        new Estimate(SECOND, DISK, 50, 0, 100L));
        assertThat(CapacityPolicy.obstacles(estimates))
                .singleElement()
                .asString()
                .contains(FIRST, "other running reshardings");
    }

    @Test
    void aNodeThatDoesNotRespondIsOneObstacle() {
        Demand wanted = overAll(TWO_NODES, Map.of(DISK, 2L, GRAPH_HEAP, 2L));
        var free = Map.of(FIRST, Map.of(DISK, 1L, GRAPH_HEAP, 1L));

        assertThat(
                        CapacityPolicy.obstacles(
                                CapacityPolicy.estimate(TWO_NODES, wanted, List.of(), free)))
                .singleElement()
                .asString()
                .contains(SECOND, "does not respond");
    }

    @ParameterizedTest
    @CsvSource({
        "FLAT-L2,        {},         0,   0,  0",
        "HNSW-L2,        {},         548, 1,  0",
        "HNSW-COS,       {\"m\":32}, 676, 1,  0",
        "HNSW-L2, {\"on_disk\":1}, 212, 1,  0",
        "HNSW-L1,        {},         132, 1,  0",
        "IVF-L2,         {},         0, 0, 32",
        "SPANN-L2-SQ8,   {},         0, 0, 44",
        "FLAT-L2-RABITQ, {},         0, 0, 8",
        "FLAT-HAMMING-BINARY, {}, 0, 0, 56"
    })
    void theIndexDecidesTheMemoryPerRow(
            String mode, String parameters, long graph, long heap, long codes) {
        var setIndex = new Command.SetIndex(DOCS.collection("docs").id(), mode(mode), parameters);
        Map<Resource, Long> bytes = Footprint.of(DOCS.after(setIndex).collection("docs"), 1, 0);

        assertThat(List.of(GRAPH_MEMORY, GRAPH_HEAP, CODE_INDEX_MEMORY))
                .map(resource -> bytes.getOrDefault(resource, 0L))
                .containsExactly(graph, heap, codes);
    }

    @Test
    void theGraphOfANamedFieldTakesGraphMemory() {
        var field =
                new VectorField(
                        "image", 100, ElementType.FLOAT32, mode("HNSW-IP"), IndexParameters.NONE);
        var create = new Command.CreateVectorField(DOCS.collection("docs").id(), field);

        assertThat(Footprint.of(DOCS.after(create).collection("docs"), 10, 0))
                .containsEntry(GRAPH_MEMORY, 2920L);
    }

    @Test
    void theDiskEstimateCoversRowsThatAreNotFlushed() {
        CollectionImage docs = DOCS.collection("docs");

        assertThat(Footprint.of(docs, 10, 0)).isEqualTo(Map.of(DISK, 2 * 10 * 384 * 4L));
        assertThat(Footprint.of(docs, 10, MIB)).isEqualTo(Map.of(DISK, 2 * MIB));
    }

    @ParameterizedTest
    @EnumSource(names = "DISK", mode = EnumSource.Mode.EXCLUDE)
    void aProcessReportsEveryBudget(Resource resource) {
        assertThat(resource.freeBytesIn(MemoryPool.ofThisProcess().usage())).isPresent();
    }

    private static IndexMode mode(String text) {
        return IndexMode.parse(text).orElseThrow();
    }

    private static Demand overAll(ClusterImage image, Map<Resource, Long> footprint) {
        return new Demand(BucketTable.striped(List.copyOf(image.groups().keySet()), 60), footprint);
    }
}
