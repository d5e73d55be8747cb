package io.lynse.shard.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.shard.metadata.FastElectionPolicy.LogEnd;
import io.lynse.shard.metadata.FastElectionPolicy.PeerReport;
import io.lynse.shard.metadata.FastElectionPolicy.Step;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.Map;

class FastElectionPolicyTest {

    private static final LogEnd END = new LogEnd(3, 40);
    private static final List<String> THREE = List.of("a", "b", "c");
    private static final List<String> FIVE = List.of("a", "b", "c", "d", "e");

    // Owner a is the leader, and owner b decides.
    static final List<Arguments> TABLE =
            List.of(
                    arguments(
                            "the other follower is refused too",
                            THREE,
                            Map.of("c", refusedAt(3, 40)),
                            Step.START_ELECTION),
                    arguments(
                            "the other follower reaches the leader, so only this link is down",
                            THREE,
                            Map.of("c", new PeerReport(false, new LogEnd(0, 0))),
                            Step.WAIT),
                    arguments("the other follower is unresponsive", THREE, Map.of(), Step.WAIT),
                    arguments(
                            "the other follower has more entries",
                            THREE,
                            Map.of("c", refusedAt(3, 41)),
                            Step.DEFER_TO_PEER),
                    arguments(
                            "the other follower has entries of a later term",
                            THREE,
                            Map.of("c", refusedAt(4, 1)),
                            Step.DEFER_TO_PEER),
                    arguments(
                            "the other follower has an older log",
                            THREE,
                            Map.of("c", refusedAt(2, 99)),
                            Step.START_ELECTION),
                    arguments(
                            "three of five are refused",
                            FIVE,
                            Map.of(
                                    "c",
                                    refusedAt(3, 40),
                                    "d",
                                    refusedAt(3, 7),
                                    "e",
                                    new PeerReport(false, END)),
                            Step.START_ELECTION),
                    arguments(
                            "two of five are refused",
                            FIVE,
                            Map.of("c", refusedAt(3, 40), "d", new PeerReport(false, END)),
                            Step.WAIT),
                    arguments(
                            "two owners have no quorum without the leader",
                            List.of("a", "b"),
                            Map.of(),
                            Step.WAIT),
                    arguments(
                            "a report from a non-owner is ignored",
                            THREE,
                            Map.of("x", refusedAt(3, 40)),
                            Step.WAIT),
                    arguments(
                            "this node is no longer an owner",
                            List.of("a", "c", "d"),
                            Map.of("c", refusedAt(1, 1), "d", refusedAt(1, 1)),
                            Step.WAIT));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(String when, List<String> owners, Map<String, PeerReport> reports, Step expected) {
        assertThat(FastElectionPolicy.decide("b", END, "a", owners, reports))
                .as(when)
                .isEqualTo(expected);
    }

    @Test
    void lowestNodeIdWinsTie() {
        assertThat(FastElectionPolicy.decide("c", END, "a", THREE, Map.of("b", refusedAt(3, 40))))
                .isEqualTo(Step.DEFER_TO_PEER);
    }

    @Test
    void leaderNeverStartsElection() {
        assertThat(
                        FastElectionPolicy.decide(
                                "a",
                                END,
                                "a",
                                THREE,
                                Map.of("b", refusedAt(1, 1), "c", refusedAt(1, 1))))
                .isEqualTo(Step.WAIT);
    }

    private static PeerReport refusedAt(long term, long index) {
        return new PeerReport(true, new LogEnd(term, index));
    }
}
