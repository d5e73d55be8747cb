package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.shardclient.control.OwnerState.Owner;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

class VoterPolicyTest {

    private static final UUID GROUP = new UUID(1, 1);

    // A host is a letter, with an optional state after a colon. A number is the time in seconds for
    // which the host has been unresponsive. The result lists the next voters, with + before each
    // one that must join the Raft group. A state that starts with @ names a machine.
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    three healthy voters stay                | a b c     | a b c d                     | unchanged
                    a vote leaves a shared machine           | a b c     | a:@1 b:@1 c:@2 d:@3         | a c +d
                    two machines allow no better spread      | a b c     | a:@1 b:@1 c:@2 d:@2         | unchanged
                    spreading needs healthy voters           | a b c     | a:@1 b:@1 c:1 d:@3          | unchanged
                    spreading needs every machine            | a b c     | a:@1 b:@1 c:@2 d            | unchanged
                    growth prefers other machines            | a         | a:@1 b:@1 c:@2 d:@3         | a +c +d
                    a restarting voter stays                 | a b c     | a b c:59 d                  | unchanged
                    a dead voter is replaced                 | a b c     | a b c:60 d                  | a b +d
                    a draining voter is replaced             | a b c     | a:draining b c d            | b c +d
                    a forgotten voter is replaced            | a b c     | a b c:forgotten d           | a b +d
                    a voter without the role is replaced     | a b c     | a b c:data d                | a b +d
                    the dead voter is replaced first         | a b c     | a:draining b c:60 d         | a b +d
                    the only voter is replaced               | a         | a:draining b                | +b
                    a voter without a replacement stays      | a b c     | a b c:600                   | unchanged
                    an unresponsive host is no replacement   | a b c     | a b c:60 d:1                | unchanged
                    a draining host is no replacement        | a b c     | a b c:60 d:draining         | unchanged
                    a data host is no replacement            | a b c     | a b c:60 d:data             | unchanged
                    an unregistered disk is no replacement   | a b c     | a b c:60 d:wiped            | unchanged
                    another Raft group is no replacement     | a b c     | a b c:60 d:foreign          | unchanged
                    a former voter joins again               | a b c     | a b c:60 d:removed          | a b +d
                    an interrupted change is resumed         | a b c     | a b c:60 d:joined           | a b d
                    another zone is preferred                | a b c     | a b c:60 d e:west           | a b +e
                    nothing changes without a majority       | a b c     | a b:60 c:60 d e             | unchanged
                    a wiped voter is repaired in place       | a b c     | a b c:wiped d               | a b +c2
                    a node of a second cluster gets no vote  | a b c     | a b c:second d              | unchanged
                    an even group is completed               | a b       | a b c:draining d            | a b +d
                    an interrupted swap is completed         | a b       | a:draining b                | b
                    two hosts keep one voter                 | a         | a b                         | unchanged
                    three hosts get three voters             | a         | a b c                       | a +b +c
                    growth waits for responsive hosts        | a         | a b c:1                     | unchanged
                    four hosts get three voters              | a         | a b c d                     | a +b +c
                    five hosts get five voters               | a b c     | a b c d e                   | a b c +d +e
                    data hosts do not count                  | a b c     | a b c d e:data              | unchanged
                    five voters shrink for a drain           | a b c d e | a:draining b c d e          | b c d
                    shrinking keeps the zones                | a b c d e | a:forgotten b c d e:west    | b e c
                    five voters outlast a failure            | a b c d e | a:600 b c d e               | unchanged
                    shrinking needs three healthy voters     | a b c d e | a:draining b:1 c:1 d e      | unchanged
                    three voters never shrink                | a b c     | a:draining b c              | unchanged
                    five voters are the maximum              | a b c d e | a b c d e f g               | unchanged
                    """)
    void decides(String when, String voters, String hosts, String expected) {
        var current =
                new CommittedOwners(
                        GROUP,
                        Arrays.stream(voters.split(" ")).map(VoterPolicyTest::voter).toList());
        var registered = new TreeMap<String, HostImage>();
        var states = new HashMap<String, OwnerState>();
        var unresponsiveFor = new HashMap<Owner, Duration>();
        for (String host : hosts.split(" ")) {
            String name = host.substring(0, 1);
            String state = host.length() > 1 ? host.substring(2) : "";
            if (!state.equals("forgotten")) registered.put(name, host(name, state));
            if (state.matches("[0-9]+")) {
                unresponsiveFor.put(voter(name), Duration.ofSeconds(Long.parseLong(state)));
            } else {
                states.put(voter(name).address(), report(name, state, current));
            }
        }

        OwnerChange change =
                VoterPolicy.decide(
                                current,
                                states,
                                new Topology(3, List.of("a:9400"), 1, registered, false, null),
                                unresponsiveFor)
                        .change();

        assertThat(change == null ? "unchanged" : describe(change)).isEqualTo(expected);
    }

    @Test
    void candidatesAreTheMetaHostsAndNeverMembers() {
        ClusterImage image =
                ClusterImage.initial(
                        "cluster",
                        64,
                        3,
                        3,
                        List.of("a:9400"),
                        List.of(host("a", ""), host("b", "data"), host("c", "draining")));

        assertThat(OwnerCandidates.of(image, List.of(NodeAddress.parse("grpc://a:9400/g00-1"))))
                .map(NodeAddress::uri)
                .containsExactly("grpc://a:9400", "grpc://c:9400");
    }

    @Test
    void automaticOwnersCauseNoConfigurationWarning() {
        var current = new CommittedOwners(GROUP, List.of(voter("a")));

        assertThat(OwnersStatus.of(current, List.of(), Map.of(), null, _ -> null).warnings())
                .isEmpty();
    }

    private static String describe(OwnerChange change) {
        return change.wanted().stream()
                .map(owner -> (change.joining().contains(owner) ? "+" : "") + owner.node().value())
                .collect(Collectors.joining(" "));
    }

    private static Owner voter(String name) {
        return new Owner(new NodeId(name), name + ":9400");
    }

    private static HostImage host(String name, String state) {
        return new HostImage(
                name,
                new NodeId(name),
                "grpc://" + name + ":9400",
                state.equals("data") ? Set.of(HostRole.INGEST) : Set.of(HostRole.values()),
                state.equals("west") ? "west" : "east",
                state.equals("draining"));
    }

    private static OwnerState report(String name, String state, CommittedOwners current) {
        UUID group =
                switch (state) {
                    case "wiped", "second" -> null;
                    case "foreign" -> new UUID(2, 2);
                    case "removed", "joined" -> GROUP;
                    default -> current.contains(voter(name)) ? GROUP : null;
                };
        var node = new NodeId(Set.of("wiped", "second").contains(state) ? name + "2" : name);
        return new OwnerState(
                node,
                group,
                GROUP.equals(group) ? "cluster" : null,
                RaftRole.NONE,
                List.of(),
                null,
                0,
                0,
                0,
                state.equals("removed"),
                state.equals("second") ? "second" : "cluster",
                state.startsWith("@") ? state : "");
    }
}
