package io.lynse.coordinator.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;

import org.junit.jupiter.api.Test;

import java.util.List;

class PlacementCollectorTest {

    private static final String MISSING = "lynse_group_missing_members";
    private static final String MOVING = "lynse_replica_moving";

    private final ModelCluster cluster = new ModelCluster(1, 3, "a", "b", "c");

    @Test
    void aGroupLacksAMemberUntilTheReplacementHasCaughtUp() {
        assertThat(values(cluster, MISSING)).containsExactly(0.0);

        cluster.set("c", HostLiveness.OUT).failOver();
        assertThat(values(cluster, MISSING)).containsExactly(1.0);
        assertThat(values(cluster, MOVING)).containsOnly(0.0);

        cluster.join("d").step();
        assertThat(values(cluster, MISSING)).containsExactly(1.0);
        assertThat(values(cluster, MOVING)).containsOnlyOnce(1.0);

        cluster.converge();
        assertThat(values(cluster, MISSING)).containsExactly(0.0);
        assertThat(values(cluster, MOVING)).containsExactly(0.0, 0.0, 0.0);
        assertThat(values(cluster, "lynse_cluster_node_members"))
                .containsExactly(1.0, 1.0, 0.0, 1.0);
    }

    @Test
    void aClusterSmallerThanItsReplicationFactorLacksNothing() {
        assertThat(values(new ModelCluster(1, 3, "a"), MISSING)).containsExactly(0.0);
    }

    private static List<Double> values(ModelCluster cluster, String metric) {
        return new PlacementCollector(cluster::view)
                .collect().stream()
                        .filter(snapshot -> snapshot.getMetadata().getName().equals(metric))
                        .flatMap(snapshot -> ((GaugeSnapshot) snapshot).getDataPoints().stream())
                        .map(GaugeSnapshot.GaugeDataPointSnapshot::getValue)
                        .toList();
    }
}
