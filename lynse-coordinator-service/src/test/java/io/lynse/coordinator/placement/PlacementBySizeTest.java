package io.lynse.coordinator.placement;

import static io.lynse.coordinator.placement.HostLiveness.OUT;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Random;
import java.util.stream.LongStream;

/** {@link ModelCluster} also checks that no copy takes a disk below its watermark. */
class PlacementBySizeTest {

    private static final String[] HOSTS = {"a", "b", "c", "d"};

    /** Each host has nine members of 100 bytes. */
    private static ModelCluster fourHosts(long diskBytes) {
        return new ModelCluster(12, 3, HOSTS).sizes(100).disks(diskBytes, HOSTS);
    }

    @Test
    void replacesOnlyTheMembersThatFitAndReportsTheOthers() {
        var cluster = fourHosts(1050).set("d", OUT).failOver().converge();

        assertThat(cluster.view().membersOn(cluster.host("d"))).hasSize(6);
        assertThat(PlacementPolicy.shortages(cluster.view()))
                .hasSize(6)
                .allMatch(
                        shortage -> shortage.groupBytes() == 100 && shortage.missingBytes() == 50);
    }

    @Test
    void aCopyInProgressKeepsItsSpace() {
        var cluster = fourHosts(1050).set("d", OUT).failOver().step();

        assertThat(cluster.view().fills()).hasSize(3);
        assertThat(cluster.decide()).isEmpty();
    }

    @Test
    void aDrainWithoutSpaceKeepsTheMembersAndNamesTheObstacle() {
        var cluster = fourHosts(950).drain("d").converge();

        assertThat(cluster.view().membersOn(cluster.host("d"))).hasSize(9);
        assertThat(SpaceShortage.drainObstacle(cluster.view(), cluster.host("d"))).isPresent();
        assertThat(
                        SpaceShortage.drainObstacle(
                                cluster.disks(1500, HOSTS).view(), cluster.host("d")))
                .isEmpty();
    }

    @Test
    void aNewHostEndsTheShortage() {
        var cluster = fourHosts(950).set("d", OUT).failOver().converge();

        cluster.join("e").disks(950, "e").converge();

        assertThat(cluster.view().membersOn(cluster.host("d"))).isEmpty();
        assertThat(PlacementPolicy.shortages(cluster.view())).isEmpty();
    }

    @Test
    void aFailedMemberMakesRoomForItsOwnReplacement() {
        var cluster =
                new ModelCluster(1, 3, "a", "b", "c")
                        .join("d")
                        .sizes(100)
                        .disks(150, "a", "b", "c")
                        .disks(50, "d");

        cluster.breakMembers("c").failOver().expireTimeouts().converge();

        assertThat(cluster.view().membersOn(cluster.host("c")))
                .singleElement()
                .matches(PlacedMember::inSync);
    }

    @Test
    void equalCountsWithUnequalBytesAreRebalanced() {
        var cluster = skewed().disks(2000, "b").converge();

        assertThat(cluster.view().disks().values()).allMatch(disk -> disk.spareBytes() >= 1300);
    }

    @Test
    void aHostThatReportsNoDiskLimitsBalancingToCounts() {
        assertThat(skewed().decide()).isEmpty();
    }

    @Test
    void smallGroupsAreBalancedByCountAlone() {
        assertThat(skewed().disks(1_000_000, "a", "b").decide()).isEmpty();
    }

    /** Host a has all four large groups. */
    private static ModelCluster skewed() {
        return new ModelCluster(8, 1, "a", "b")
                .sizes(300, 1, 300, 1, 300, 1, 300, 1)
                .disks(2000, "a");
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void balancingEndsAndSmallSizeChangesDoNotOscillate(long seed) {
        var random = new Random(seed);
        long[] sizes = random.longs(12, 0, 30).map(root -> 100 * root * root).toArray();
        var cluster = new ModelCluster(12, 3, "a", "b", "c").join("d").join("e").sizes(sizes);
        cluster.disks(2_000_000, "a", "b", "c");
        cluster.disks(random.nextLong(100_000, 2_000_000), "d", "e").converge();
        long[] grown =
                LongStream.of(sizes).map(size -> size + random.nextLong(size / 50 + 1)).toArray();
        cluster.sizes(grown).converge().sizes(sizes).converge();

        assertThat(cluster.sizes(grown).decide()).isEmpty();
    }
}
