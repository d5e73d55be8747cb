package io.lynse.coordinator.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.Command;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.ShardGroupImage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Runs random host events. {@link ModelCluster} checks the safety rules after every action. */
class PlacementPropertyTest {

    private static final int EVENTS = 60;
    private static final int HOSTS_MAX = 8;
    private static final int ROUNDS_MAX = 1000;
    private static final int REPLICATION_FACTOR = 3;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + 30);
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void staysSafeAndConverges(long seed) {
        var random = new Random(seed);
        int zones = seed % 3 == 0 ? 2 + random.nextInt(3) : 0;
        String[] names =
                IntStream.range(0, 1 + random.nextInt(5))
                        .mapToObj(index -> name(index, zones))
                        .toArray(String[]::new);
        var cluster = new ModelCluster(1 + random.nextInt(12), REPLICATION_FACTOR, names);
        for (int event = 0; event < EVENTS; event++) {
            changeHosts(cluster, random, zones);
            runRound(cluster, random);
        }

        cluster.view().hosts().forEach(host -> cluster.set(host.name(), HostLiveness.UP));
        while (eligibleHosts(cluster.view()).size() < REPLICATION_FACTOR) join(cluster, zones);
        for (int round = 0; round < ROUNDS_MAX && !cluster.isIdle(); round++) {
            runRound(cluster, random);
        }

        assertThat(cluster.isIdle()).as("converged").isTrue();
        assertComplete(cluster.view(), zones);
        if (zones == 0) assertBalanced(cluster.view());
    }

    @Test
    void sixHostsOnThreeMachinesConvergeToOneMemberPerMachine() {
        PlacementView view =
                new ModelCluster(12, 3, "a-m1", "b-m1", "c-m2", "d-m2", "e-m3", "f-m3")
                        .converge()
                        .view();

        for (ShardGroupImage group : view.image().groups().values()) {
            assertThat(view.members(group))
                    .map(member -> member.host().name().substring(2))
                    .containsExactlyInAnyOrder("m1", "m2", "m3");
        }
        assertBalanced(view);
    }

    private static void changeHosts(ModelCluster cluster, Random random, int zones) {
        List<HostImage> hosts = cluster.view().hosts();
        String name = hosts.get(random.nextInt(hosts.size())).name();
        switch (random.nextInt(14)) {
            case 0, 1 -> {
                if (hosts.size() < HOSTS_MAX) join(cluster, zones);
            }
            case 2 -> cluster.set(name, HostLiveness.OUT);
            case 3 ->
                    cluster.set(
                            name, random.nextBoolean() ? HostLiveness.DOWN : HostLiveness.ABSENT);
            case 4 -> cluster.set(name, HostLiveness.STOPPING);
            case 5 -> cluster.drain(name);
            case 6, 7 -> cluster.apply(new Command.DrainHost(name, false));
            default -> cluster.set(name, HostLiveness.UP);
        }
    }

    /** Failover may lag, actions may fail, and fills finish in any order. */
    private static void runRound(ModelCluster cluster, Random random) {
        if (random.nextBoolean()) cluster.failOver();
        for (PlacementAction action : cluster.decide()) {
            if (random.nextInt(10) > 0) cluster.execute(action);
        }
        for (PlacedMember fill : cluster.view().fills()) {
            if (random.nextInt(3) == 0) cluster.catchUp(fill);
        }
    }

    private static void assertComplete(PlacementView view, int zones) {
        List<HostImage> eligible = eligibleHosts(view);
        long availableZones = eligible.stream().map(HostImage::zone).distinct().count();
        for (ShardGroupImage group : view.image().groups().values()) {
            List<HostImage> hosts = view.members(group).stream().map(PlacedMember::host).toList();
            assertThat(group.activeMembers()).hasSize(REPLICATION_FACTOR);
            assertThat(hosts).hasSize(REPLICATION_FACTOR).doesNotHaveDuplicates();
            assertThat(hosts).isSubsetOf(eligible);
            if (zones > 0) {
                assertThat(hosts.stream().map(HostImage::zone).distinct().count())
                        .isEqualTo(Math.min(availableZones, REPLICATION_FACTOR));
            }
        }
        assertThat(view.image().durability().minActiveMembers()).isEqualTo(2);
    }

    private static void assertBalanced(PlacementView view) {
        var members = new IntSummaryStatistics();
        var primaries = new IntSummaryStatistics();
        for (HostImage host : eligibleHosts(view)) {
            List<PlacedMember> hosted = view.membersOn(host);
            members.accept(hosted.size());
            primaries.accept((int) hosted.stream().filter(PlacedMember::primary).count());
        }
        assertThat(members.getMax() - members.getMin()).as("member spread").isLessThan(2);
        assertThat(primaries.getMax() - primaries.getMin()).as("primary spread").isLessThan(2);
    }

    private static List<HostImage> eligibleHosts(PlacementView view) {
        return view.hosts().stream().filter(host -> !host.draining()).toList();
    }

    private static void join(ModelCluster cluster, int zones) {
        cluster.join(name(cluster.view().hosts().size(), zones));
    }

    private static String name(int index, int zones) {
        return "node" + index + (zones == 0 ? "" : ".zone" + index % zones);
    }
}
