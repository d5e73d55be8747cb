package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.status.Problem;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

class MetadataAdviceTest {

    private static final String HOST = "grpc://a:9400";
    private static final ClusterImage IMAGE =
            ClusterImage.initial(
                    "cluster",
                    16,
                    1,
                    1,
                    List.of("a:9400"),
                    List.of(
                            new HostImage(
                                    "a",
                                    new NodeId("a"),
                                    HOST,
                                    Set.of(HostRole.values()),
                                    "",
                                    false)));

    static List<Arguments> table() {
        ClusterImage newer = IMAGE.apply(new MetadataRecord.DatabaseCreated("db"));
        return List.of(
                arguments(
                        "a rollback",
                        RollbackDetector.detect(newer, IMAGE, Path.of("cache")).orElseThrow(),
                        "newest data_dir"),
                arguments(
                        "a request without a quorum",
                        onlyOwner("wiped").noQuorumMessage(),
                        "original data_dir"),
                arguments(
                        "one owner", onlyOwner(null).problems().getFirst().message(), "meta role"),
                arguments("the only voter is wiped", wipedVoters("a"), "original data_dir"),
                arguments("all voters are wiped", wipedVoters("a", "b", "c"), "original data_dir"),
                arguments(
                        "the voters do not respond",
                        diagnose(Map.of(), "a", "b", "c"),
                        "replaced automatically"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("table")
    void equalNodesGetAdviceThatAppliesToThem(String when, String message, String remedy) {
        assertThat(message)
                .contains(remedy)
                .doesNotContain(MetadataRecovery.COMMAND, "change-owners", "configure three");
    }

    private static QuorumHealth onlyOwner(@Nullable String error) {
        var owner =
                new QuorumHealth.Owner(
                        NodeAddress.parse(HOST), null, RaftRole.NONE, 0, 0, error, error != null);
        return new QuorumHealth(List.of(owner), null);
    }

    private static String wipedVoters(String... names) {
        var states = new HashMap<String, OwnerState>();
        for (String name : names) {
            states.put(
                    name + ":9400",
                    new OwnerState(
                            new NodeId(name),
                            null,
                            null,
                            RaftRole.NONE,
                            List.of(),
                            null,
                            0,
                            0,
                            0,
                            false,
                            null,
                            ""));
        }
        return diagnose(states, names);
    }

    private static String diagnose(Map<String, OwnerState> states, String... names) {
        List<OwnerState.Owner> voters =
                List.of(names).stream()
                        .map(name -> new OwnerState.Owner(new NodeId(name), name + ":9400"))
                        .toList();
        return VoterPolicy.decide(
                        new CommittedOwners(new UUID(1, 1), voters),
                        states,
                        Objects.requireNonNull(IMAGE.topology()),
                        Map.of())
                .problems()
                .stream()
                .map(Problem::message)
                .toList()
                .toString();
    }
}
