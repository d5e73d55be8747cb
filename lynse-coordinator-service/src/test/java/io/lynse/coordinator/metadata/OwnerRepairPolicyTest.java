package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

class OwnerRepairPolicyTest {

    private static final UUID GROUP = new UUID(1, 1);
    private static final UUID OTHER = new UUID(2, 2);

    // An owner is written as node@address. A responding node has a suffix: + stores the group's
    // metadata, - stores none, ! Raft has stopped, ? belongs to another group.
    static final List<Arguments> TABLE =
            List.of(
                    arguments(
                            "all owners are healthy",
                            "a@1 b@2 c@3",
                            "a@1+ b@2+ c@3+",
                            "",
                            "",
                            null,
                            ""),
                    arguments(
                            "an unresponsive owner is not replaced",
                            "a@1 b@2 c@3",
                            "a@1+ b@2+",
                            "",
                            "",
                            ProblemCode.OWNER_UNRESPONSIVE,
                            ""),
                    arguments(
                            "a wiped disk is replaced",
                            "a@1 b@2 c@3",
                            "a@1+ b@2+ x@3-",
                            "a@1 b@2 x@3",
                            "x@3",
                            ProblemCode.OWNER_DATA_LOST,
                            ""),
                    arguments(
                            "an interrupted replacement is resumed",
                            "a@1 b@2 c@3",
                            "a@1+ b@2+ x@3+",
                            "a@1 b@2 x@3",
                            "",
                            ProblemCode.OWNER_DATA_LOST,
                            ""),
                    arguments(
                            "two of three are wiped: no quorum",
                            "a@1 b@2 c@3",
                            "a@1+ x@2- y@3-",
                            "",
                            "",
                            ProblemCode.METADATA_NO_QUORUM,
                            ""),
                    arguments(
                            "a lost quorum is reported with its remedy",
                            "a@1 b@2 c@3",
                            "a@1+ x@2- c@3-",
                            "",
                            "",
                            ProblemCode.METADATA_NO_QUORUM,
                            "--from-cache"),
                    arguments(
                            "two of five are wiped: replaced one at a time",
                            "a@1 b@2 c@3 d@4 e@5",
                            "a@1+ b@2+ c@3+ x@4- y@5-",
                            "a@1 b@2 c@3 e@5 x@4",
                            "x@4",
                            ProblemCode.OWNER_DATA_LOST,
                            ""),
                    arguments(
                            "one is wiped and another is unresponsive",
                            "a@1 b@2 c@3",
                            "a@1+ x@2-",
                            "",
                            "",
                            ProblemCode.METADATA_NO_QUORUM,
                            ""),
                    arguments(
                            "an owner that lost its metadata but kept its id is removed first",
                            "a@1 b@2 c@3",
                            "a@1+ b@2+ c@3-",
                            "a@1 b@2",
                            "",
                            ProblemCode.OWNER_DATA_LOST,
                            ""),
                    arguments(
                            "the removed owner is added again",
                            "a@1 b@2",
                            "a@1+ b@2+ c@3-",
                            "a@1 b@2 c@3",
                            "c@3",
                            ProblemCode.OWNER_MISSING,
                            ""),
                    arguments(
                            "two owners: a node of another group is not a candidate",
                            "a@1 b@2",
                            "a@1+ b@2+ c@3?",
                            "",
                            "",
                            ProblemCode.OWNER_MISSING,
                            ""),
                    arguments(
                            "two owners: the candidate has already joined",
                            "a@1 b@2",
                            "a@1+ b@2+ c@3+",
                            "a@1 b@2 c@3",
                            "",
                            ProblemCode.OWNER_MISSING,
                            ""),
                    arguments(
                            "two owners: a former owner joins again",
                            "a@1 b@2",
                            "a@1+ b@2+ c@3!",
                            "a@1 b@2 c@3",
                            "c@3",
                            ProblemCode.OWNER_MISSING,
                            ""),
                    arguments(
                            "four owners: a fifth is added",
                            "a@1 b@2 d@4 e@5",
                            "a@1+ b@2+ c@3- d@4+ e@5+",
                            "a@1 b@2 c@3 d@4 e@5",
                            "c@3",
                            ProblemCode.OWNER_MISSING,
                            ""),
                    arguments(
                            "four owners, two unresponsive: no repair is possible",
                            "a@1 b@2 d@4 e@5",
                            "a@1+ b@2+ c@3-",
                            "",
                            "",
                            ProblemCode.METADATA_NO_QUORUM,
                            ""),
                    arguments(
                            "three healthy owners: none is added",
                            "a@1 b@2 c@3",
                            "a@1+ b@2+ c@3+ d@4-",
                            "",
                            "",
                            null,
                            ""),
                    arguments(
                            "an owner's disk was swapped with that of a non-owner",
                            "a@1 b@2 c@3",
                            "a@1+ b@2+ d@3- c@4+",
                            "a@1 b@2 c@4",
                            "",
                            ProblemCode.OWNER_MOVED,
                            "host:4"),
                    arguments(
                            "a copied disk",
                            "a@1 b@2 c@3",
                            "a@1+ b@2+ b@3+",
                            "",
                            "",
                            ProblemCode.OWNER_MISMATCH,
                            "copied data directory"),
                    arguments(
                            "two owners swapped addresses",
                            "a@1 b@2 c@3 d@4 e@5",
                            "b@1+ a@2+ c@3+ d@4+ e@5+",
                            "",
                            "",
                            ProblemCode.OWNER_MISMATCH,
                            "swapped addresses"),
                    arguments(
                            "a node of another group",
                            "a@1 b@2 c@3",
                            "a@1+ b@2+ x@3?",
                            "",
                            "",
                            ProblemCode.OWNER_MISMATCH,
                            "another Raft group"),
                    arguments(
                            "Raft has stopped on an owner",
                            "a@1 b@2 c@3",
                            "a@1+ b@2+ c@3!",
                            "",
                            "",
                            ProblemCode.OWNER_STOPPED,
                            ""),
                    arguments(
                            "the only owner is wiped: no automatic recovery",
                            "a@1",
                            "x@1-",
                            "",
                            "",
                            ProblemCode.OWNER_DATA_LOST,
                            "metadata recover --from-cache"),
                    arguments(
                            "the only owner lost its metadata",
                            "a@1",
                            "a@1- b@2-",
                            "",
                            "",
                            ProblemCode.OWNER_DATA_LOST,
                            "metadata recover --from-cache"),
                    arguments(
                            "the only owner is unresponsive",
                            "a@1",
                            "b@2-",
                            "",
                            "",
                            ProblemCode.OWNER_UNRESPONSIVE,
                            ""),
                    arguments("the only owner is healthy", "a@1", "a@1+ b@2-", "", "", null, ""));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(
            String when,
            String owners,
            String responding,
            String wanted,
            String joining,
            @Nullable ProblemCode code,
            String detail) {
        var current = new CommittedOwners(GROUP, owners(owners));
        var diagnosis =
                OwnerRepairPolicy.decide(
                        current,
                        parseStates(responding),
                        List.of("host:3", "host:4", "host:1"),
                        MetadataAdvice.SHARD_NODES);
        OwnerChange change = diagnosis.change();
        if (wanted.isEmpty()) {
            assertThat(change).as(when).isNull();
        } else {
            Objects.requireNonNull(change, when);
            assertThat(change.wanted()).containsExactlyInAnyOrderElementsOf(owners(wanted));
            assertThat(change.joining()).isEqualTo(owners(joining));
            assertThat(change.expected()).isEqualTo(current.owners());
        }
        if (code == null) {
            assertThat(diagnosis.problems()).isEmpty();
        } else {
            assertThat(diagnosis.problems())
                    .anySatisfy(problem -> {
                        assertThat(problem.code()).isEqualTo(code);
                        assertThat(problem.message()).contains(detail);
                    });
        }
    }

    @Test
    void usesTheMostRecentMembership() {
        var old = state("a", GROUP, 4, RaftRole.LEADER, owners("a@1"));
        var follower = state("b", GROUP, 5, RaftRole.FOLLOWER, owners("a@1 b@2"));
        var leader = state("c", GROUP, 5, RaftRole.LEADER, owners("a@1 b@2 c@3"));
        var foreign =
                new OwnerState(
                        new NodeId("d"),
                        OTHER,
                        "another",
                        RaftRole.LEADER,
                        owners("d@4"),
                        null,
                        1,
                        1,
                        9,
                        false,
                        null,
                        "");
        assertThat(CommittedOwners.newest("one", List.of(old, leader, follower, foreign)))
                .hasValue(new CommittedOwners(GROUP, owners("a@1 b@2 c@3")));
        assertThat(CommittedOwners.newest("one", List.of(foreign))).isEmpty();
    }

    private static Map<String, OwnerState> parseStates(String text) {
        var states = new LinkedHashMap<String, OwnerState>();
        for (String each : text.split(" ")) {
            int at = each.indexOf('@');
            char suffix = each.charAt(each.length() - 1);
            UUID group = suffix == '-' ? null : suffix == '?' ? OTHER : GROUP;
            var state =
                    new OwnerState(
                            new NodeId(each.substring(0, at)),
                            group,
                            null,
                            RaftRole.FOLLOWER,
                            List.of(),
                            null,
                            1,
                            1,
                            1,
                            suffix == '!',
                            null,
                            "");
            states.put("host:" + each.substring(at + 1, each.length() - 1), state);
        }
        return states;
    }

    private static OwnerState state(
            String node,
            @Nullable UUID group,
            long term,
            RaftRole role,
            List<OwnerState.Owner> owners) {
        return new OwnerState(
                new NodeId(node), group, "one", role, owners, null, 1, 1, term, false, null, "");
    }

    private static List<OwnerState.Owner> owners(String text) {
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(" "))
                        .map(each ->
                                new OwnerState.Owner(
                                        new NodeId(each.substring(0, each.indexOf('@'))),
                                        "host:" + each.substring(each.indexOf('@') + 1)))
                        .toList();
    }
}
