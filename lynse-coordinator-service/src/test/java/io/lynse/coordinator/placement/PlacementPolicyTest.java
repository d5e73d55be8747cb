package io.lynse.coordinator.placement;

import static io.lynse.coordinator.placement.HostLiveness.ABSENT;
import static io.lynse.coordinator.placement.HostLiveness.DOWN;
import static io.lynse.coordinator.placement.HostLiveness.JOINING;
import static io.lynse.coordinator.placement.HostLiveness.OUT;
import static io.lynse.coordinator.placement.HostLiveness.STOPPING;
import static io.lynse.coordinator.placement.HostLiveness.UP;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.metadata.Command;
import io.lynse.model.cluster.HostRole;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

class PlacementPolicyTest {

    /** Returns one group with its primary on a, and replicas on b and c. */
    private static ModelCluster abc() {
        return new ModelCluster(1, 3, "a", "b", "c");
    }

    private static ModelCluster replacingC() {
        return abc().join("d").set("c", OUT).failOver().step();
    }

    private static ModelCluster grown() {
        return new ModelCluster(1, 3, "a").join("b").step();
    }

    /** The members on a host have been unresponsive for the whole timeout. */
    private static ModelCluster failed(ModelCluster cluster, String host) {
        return cluster.breakMembers(host).failOver().expireTimeouts();
    }

    private static ModelCluster replacingFailedC() {
        return failed(abc().join("d"), "c").step();
    }

    static List<Arguments> table() {
        return List.of(
                arguments("a balanced cluster", new ModelCluster(12, 3, "a", "b", "c"), ""),
                arguments("a host may be restarting", abc().join("d").set("c", DOWN), ""),
                arguments("a host reboots", abc().join("d").set("c", ABSENT).failOver(), ""),
                arguments(
                        "an absent host blocks writes",
                        new ModelCluster(1, 2, "a", "b").join("c").set("b", ABSENT),
                        "place c"),
                arguments(
                        "the member that blocked writes has a replacement",
                        new ModelCluster(1, 2, "a", "b")
                                .join("c")
                                .set("b", ABSENT)
                                .step()
                                .catchUp(),
                        "retire b"),
                arguments(
                        "an absent host is drained",
                        abc().join("d").set("c", ABSENT).drain("c"),
                        "place d"),
                arguments(
                        "an absent host blocks a drain",
                        abc().join("d").join("e").set("b", ABSENT).drain("c").step(),
                        "place e"),
                arguments(
                        "a restarted leader completes a replacement",
                        replacingC().set("c", ABSENT).catchUp(),
                        "retire c"),
                arguments(
                        "a new machine appears",
                        new ModelCluster(1, 2, "a-m1", "b-m1").join("c-m2"),
                        "place c-m2"),
                arguments(
                        "a zone has two machines",
                        new ModelCluster(1, 2, "a-m1.east", "b-m1.east").join("c-m2.east"),
                        "place c-m2.east"),
                arguments(
                        "a host reports no machine",
                        new ModelCluster(1, 2, "a-m1", "b-m1").join("c"),
                        ""),
                arguments(
                        "there is only one machine",
                        new ModelCluster(1, 2, "a-m1").join("b-m1"),
                        "place b-m1"),
                arguments(
                        "a replacement prefers another machine",
                        new ModelCluster(1, 2, "a-m1", "b-m2")
                                .join("c-m1")
                                .join("d-m2")
                                .set("b-m2", OUT),
                        "place d-m2"),
                arguments("a host is out", abc().join("d").set("c", OUT), "place d"),
                arguments("no host can take the member", abc().set("c", OUT).failOver(), ""),
                arguments("the primary is dead", abc().join("d").set("a", OUT), ""),
                arguments("the replacement is filling", replacingC(), ""),
                arguments("the replacement is in sync", replacingC().catchUp(), "retire c"),
                arguments("another member is down", replacingC().catchUp().set("b", DOWN), ""),
                arguments("the host returns first", replacingC().set("c", UP), "retire d"),
                arguments(
                        "the spare host is stopping",
                        abc().join("d").set("d", STOPPING).set("c", OUT),
                        ""),
                arguments(
                        "the spare host is joining",
                        abc().join("d").set("d", JOINING).set("c", OUT),
                        ""),
                arguments(
                        "the spare host has no ingest role",
                        abc().join("d", HostRole.QUERY).set("c", OUT),
                        ""),
                arguments("the primary's host stops", abc().set("a", STOPPING), "primary b"),
                arguments(
                        "a replica's host stops too",
                        abc().set("a", STOPPING).set("b", STOPPING),
                        "primary c"),
                arguments("a drain adds first", abc().join("d").drain("c"), "place d"),
                arguments(
                        "a drain moves the primary first", abc().join("d").drain("a"), "primary b"),
                arguments(
                        "a new host gets two fills",
                        new ModelCluster(12, 3, "a", "b", "c").join("d"),
                        "place d, place d"),
                arguments(
                        "two fills are running",
                        new ModelCluster(12, 3, "a", "b", "c").join("d").step(),
                        ""),
                arguments(
                        "a replacement prefers another zone",
                        new ModelCluster(1, 2, "a.east", "b.west")
                                .join("c.east")
                                .join("d.west")
                                .set("b.west", OUT),
                        "place d.west"),
                arguments(
                        "a new zone appears",
                        new ModelCluster(1, 2, "a.east", "b.east").join("c.west"),
                        "place c.west"),
                arguments(
                        "a member may still open",
                        abc().join("d").breakMembers("c").failOver(),
                        ""),
                arguments("a member has failed", failed(abc().join("d"), "c"), "place d"),
                arguments("a failed member's replacement is filling", replacingFailedC(), ""),
                arguments(
                        "a failed member's replacement is in sync",
                        replacingFailedC().catchUp(),
                        "retire c"),
                arguments(
                        "a failed member recovers first",
                        replacingFailedC().repairMembers(),
                        "retire d"),
                arguments(
                        "no other host can replace a failed member",
                        failed(abc(), "c"),
                        "retire c"),
                arguments("a failed member was retired", failed(abc(), "c").step(), "place c"),
                arguments(
                        "the new member cannot open either",
                        failed(abc(), "c").step().step().breakMembers("c"),
                        ""),
                arguments(
                        "a failed member is in sync", abc().breakMembers("c").expireTimeouts(), ""),
                arguments(
                        "a failed member is needed in the in-sync set",
                        failed(new ModelCluster(1, 2, "a", "b").join("c"), "b"),
                        "place c"),
                arguments(
                        "a failed member is in sync, like its replacement",
                        abc().join("d").breakMembers("c").expireTimeouts().step().catchUp(),
                        ""),
                arguments(
                        "a member has failed and another is down",
                        failed(abc(), "c").set("b", DOWN),
                        ""),
                arguments(
                        "a member has failed and the primary is down",
                        failed(abc(), "c").set("a", DOWN),
                        ""),
                arguments("a failed member's host restarts", failed(abc(), "c").set("c", DOWN), ""),
                arguments("the second member is filling", grown(), ""),
                arguments("the second member is in sync", grown().catchUp(), "minimum 2"),
                arguments(
                        "an operator lowered the minimum",
                        abc().apply(new Command.SetMinActiveMembers(1)),
                        ""));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("table")
    void decides(String when, ModelCluster cluster, String expected) {
        assertThat(
                        cluster.decide().stream()
                                .map(action -> describe(cluster.view(), action))
                                .collect(Collectors.joining(", ")))
                .isEqualTo(expected);
    }

    @Test
    void fourthHostReceivesItsShareWithNoExtraCopy() {
        var cluster = new ModelCluster(12, 3, "a", "b", "c").join("d");
        long firstSerial = cluster.view().topology().nextSerial();

        PlacementView view = cluster.converge().view();

        assertThat(view.topology().nextSerial() - firstSerial).isEqualTo(9);
        assertThat(view.hosts())
                .allSatisfy(host ->
                        assertThat(view.membersOn(host))
                                .hasSize(9)
                                .filteredOn(PlacedMember::primary)
                                .hasSize(3));
    }

    @Test
    void failedMembersAreRebuiltOnTheSameHostAndPrimariesReturn() {
        var cluster = failed(new ModelCluster(12, 3, "a", "b", "c"), "c");

        PlacementView view = cluster.converge().view();

        assertThat(view.membersOn(cluster.host("c")))
                .hasSize(12)
                .allMatch(view::isReliable)
                .filteredOn(PlacedMember::primary)
                .hasSize(4);
    }

    @Test
    void failedMembersDoNotBlockADrain() {
        var cluster = failed(new ModelCluster(12, 3, "a", "b", "c", "d"), "c").drain("b");

        PlacementView view = cluster.converge().view();

        assertThat(view.membersOn(cluster.host("b"))).isEmpty();
        assertThat(view.members()).hasSize(36).allMatch(view::isReliable);
    }

    @Test
    void groupsSpreadOverZonesEvenIfCountsBecomeUnequal() {
        var cluster = new ModelCluster(12, 2, "a.east", "b.east", "c.east").join("d.west");

        assertThat(cluster.converge().view().membersOn(cluster.host("d.west"))).hasSize(12);
    }

    @ParameterizedTest
    @CsvSource({"2999, UP", "3000, DOWN", "14999, DOWN", "15000, OUT"})
    void silenceMakesAHostDownAndThenOut(long silenceMillis, HostLiveness expected) {
        assertThat(
                        UP.after(
                                Duration.ofMillis(silenceMillis),
                                Duration.ofSeconds(15),
                                Duration.ofSeconds(3)))
                .isEqualTo(expected);
    }

    private static String describe(PlacementView view, PlacementAction action) {
        return switch (action) {
            case PlacementAction.Place place -> "place " + place.host();
            case PlacementAction.Retire retire -> "retire " + hostOf(view, retire.uri());
            case PlacementAction.MovePrimary move -> "primary " + hostOf(view, move.uri());
            case PlacementAction.RaiseMinActiveMembers raise -> "minimum " + raise.minimum();
            case PlacementAction.PlaceGroup _,
                    PlacementAction.OpenGroups _,
                    PlacementAction.ConfirmGroups _ ->
                    action.toString();
        };
    }

    private static String hostOf(PlacementView view, String uri) {
        return view.topology().hostOf(uri).orElseThrow().name();
    }
}
