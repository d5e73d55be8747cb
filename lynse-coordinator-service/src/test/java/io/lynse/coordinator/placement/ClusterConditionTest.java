package io.lynse.coordinator.placement;

import static io.lynse.coordinator.placement.ClusterCondition.DEGRADED;
import static io.lynse.coordinator.placement.ClusterCondition.DOWN;
import static io.lynse.coordinator.placement.ClusterCondition.HEALTHY;
import static io.lynse.coordinator.placement.HostLiveness.OUT;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterConditionTest {

    private final ModelCluster cluster = new ModelCluster(3, 3, "a", "b", "c");

    @Test
    void isDegradedUntilADeadHostIsReplaced() {
        assertThat(condition(cluster)).isEqualTo(HEALTHY);
        assertThat(condition(cluster.set("c", OUT).failOver())).isEqualTo(DEGRADED);
        assertThat(condition(cluster.join("d").converge())).isEqualTo(HEALTHY);
    }

    @Test
    void aMoveIsHealthy() {
        assertThat(cluster.join("d").step().view().fills()).isNotEmpty();
        assertThat(condition(cluster)).isEqualTo(HEALTHY);
    }

    @Test
    void aRisingFactorIsHealthyUntilAFilledMemberFallsBehind() {
        assertThat(condition(cluster.join("d").poll().factor(4).poll())).isEqualTo(HEALTHY);
        assertThat(condition(cluster.step().poll())).isEqualTo(HEALTHY);

        cluster.converge().poll().breakMembers("d").failOver().repairMembers().poll();
        assertThat(condition(cluster)).isEqualTo(DEGRADED);
    }

    @Test
    void isDownIfWritesFail() {
        assertThat(ClusterCondition.of(cluster.view(), false, _ -> true)).isEqualTo(DOWN);
        assertThat(ClusterCondition.of(cluster.view(), true, _ -> false)).isEqualTo(DOWN);
        assertThat(condition(cluster.set("b", OUT).set("c", OUT))).isEqualTo(DOWN);
    }

    private static ClusterCondition condition(ModelCluster cluster) {
        return ClusterCondition.of(cluster.view(), true, _ -> true);
    }
}
