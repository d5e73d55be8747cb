package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.routing.MemberChoice.Affinity;
import io.lynse.coordinator.routing.MemberChoice.Candidate;
import io.lynse.coordinator.routing.MemberChoice.Choice;
import io.lynse.coordinator.routing.MemberChoice.Read;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.NodeId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

class MemberChoiceTest {
    private static final int KEYS = 300;

    /** A member is described by words. Without any, it is ready, idle and answers in 1 ms. */
    static final List<Arguments> TABLE =
            List.of(
                    row("equal members share the reads", "", "", "", "abc"),
                    row("the local member is preferred", "", "local", "", "b"),
                    row("also with calls in flight", "", "local calls=16", "", "b"),
                    row("but not if it is clearly busier", "", "local calls=17", "", "ac"),
                    row("or if it is not ready", "", "local unready", "", "ac"),
                    row("or slow", "", "local millis=50", "", "ac"),
                    row("or has just failed", "", "local failing", "", "ac"),
                    row("under even load it stays", "calls=6", "local calls=9", "calls=6", "b"),
                    row("the busiest of three loses every pair", "calls=2", "calls=1", "", "bc"),
                    row("a small difference in latency is noise", "millis=9", "", "", "abc"),
                    row(
                            "a slow member is avoided though idle",
                            "millis=50",
                            "calls=9",
                            "calls=9",
                            "bc"),
                    row("a slow member is measured again", "millis=50 old", "", "", "abc"),
                    row(
                            "by one call at a time",
                            "millis=50 old calls=1",
                            "calls=9",
                            "calls=9",
                            "bc"),
                    row("a new member gets reads", "millis=0 old", "", "", "abc"),
                    row("also one at a time", "millis=0 old calls=1", "calls=9", "calls=9", "bc"),
                    row(
                            "a slow local member is compared",
                            "local millis=50",
                            "millis=0 old",
                            "unready",
                            "b"),
                    row("if all fail, one is still tried", "failing", "failing", "unready", "ab"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void choosesForAnExactRead(String when, List<Candidate> members, String expected) {
        assertThat(shares(members, Affinity.NONE).keySet())
                .containsExactlyInAnyOrder(expected.split(""));
    }

    @Test
    void withoutAReadyMemberThereIsNoChoice() {
        var members = members("unready", "unready", "unready");
        assertThat(MemberChoice.choose(members, new Read(Affinity.NONE, 1, null, null))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "PREFERRED, calls=16, true",
        "PREFERRED, calls=17, false",
        "PREFERRED, unready, false",
        "PREFERRED, millis=50, false",
        "REQUIRED, calls=90, true"
    })
    void withoutALocalMemberASearchStaysOnThePrimaryWhileItHasCapacity(
            Affinity affinity, String primary, boolean stays) {
        for (long key = 0; key < KEYS; key++) {
            Choice choice =
                    choose(members("", primary, ""), new Read(affinity, key, null, member("b")));

            assertThat(choice.first().equals(member("b"))).isEqualTo(stays);
        }
    }

    @ParameterizedTest
    @EnumSource(Affinity.class)
    void theLocalMemberIsPreferredToThePrimary(Affinity affinity) {
        for (long key = 0; key < KEYS; key++) {
            Choice choice =
                    choose(members("", "", "local"), new Read(affinity, key, null, member("b")));

            assertThat(choice.first()).isEqualTo(member("c"));
        }
    }

    @Test
    void approximateSearchesSpreadEvenlyWithoutAPrimary() {
        assertThat(shares(members("", "", ""), Affinity.PREFERRED).values())
                .hasSize(3)
                .allSatisfy(share -> assertThat(share).isBetween(75L, 125L));
    }

    @Test
    void coordinatorsWithoutAMemberChooseTheSameOneForAllPages() {
        List<Candidate> one = members("calls=3", "", "calls=7");
        List<Candidate> other = members("millis=500", "calls=90", "failing").reversed();
        for (long key = 0; key < KEYS; key++) {
            Choice laterPage = choose(other, new Read(Affinity.REQUIRED, key, null, null));
            assertThat(choose(one, new Read(Affinity.PREFERRED, key, null, null)).first())
                    .isEqualTo(laterPage.first());
            assertThat(laterPage.hedge()).isNull();
        }
    }

    @Test
    void aFirstPageLeavesASlowOrOverloadedMember() {
        assertThat(shares(members("millis=50", "calls=40", "calls=1"), Affinity.PREFERRED))
                .containsOnlyKeys("c");
    }

    @Test
    void losingAMemberMovesOnlyItsOwnSearches() {
        for (long key = 0; key < KEYS; key++) {
            var read = new Read(Affinity.REQUIRED, key, null, null);
            MemberImage before = choose(members("", "", ""), read).first();
            MemberImage after = choose(members("", "unready", ""), read).first();
            assertThat(after.equals(before)).isEqualTo(!before.equals(member("b")));
        }
    }

    @Test
    void theStepsOfARequestStayOnOneMember() {
        var read = new Read(Affinity.NONE, 1, member("c").uri(), null);
        assertThat(choose(members("local", "", "calls=5"), read).first()).isEqualTo(member("c"));
    }

    @Test
    void aHedgeGoesToAnotherFastMember() {
        for (long key = 0; key < KEYS; key++) {
            Choice choice =
                    choose(members("", "millis=50", ""), new Read(Affinity.NONE, key, null, null));
            assertThat(choice.hedge()).isIn(member("a"), member("c")).isNotEqualTo(choice.first());
        }
    }

    private static Map<String, Long> shares(List<Candidate> members, Affinity affinity) {
        return LongStream.range(0, KEYS)
                .mapToObj(key -> choose(members, new Read(affinity, key, null, null)).first())
                .collect(
                        Collectors.groupingBy(
                                member -> String.valueOf(member.nodeId()), Collectors.counting()));
    }

    private static Choice choose(List<Candidate> members, Read read) {
        return MemberChoice.choose(members, read).orElseThrow();
    }

    private static Arguments row(String when, String a, String b, String c, String chosen) {
        return arguments(when, members(a, b, c), chosen);
    }

    private static List<Candidate> members(String... descriptions) {
        var members = new ArrayList<Candidate>();
        for (String text : descriptions) {
            members.add(
                    new Candidate(
                            member(Character.toString('a' + members.size())),
                            !text.contains("unready"),
                            text.contains("local"),
                            number(text, "calls=", 0),
                            number(text, "millis=", 1) * 1_000_000L,
                            !text.contains("old"),
                            text.contains("failing")));
        }
        return members;
    }

    private static int number(String text, String name, int absent) {
        return text.contains(name)
                ? Integer.parseInt(text.replaceAll(".*" + name + "(\\d+).*", "$1"))
                : absent;
    }

    private static MemberImage member(String name) {
        return new MemberImage("http://" + name + ":1", new NodeId(name));
    }
}
