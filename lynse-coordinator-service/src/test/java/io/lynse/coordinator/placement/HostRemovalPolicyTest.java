package io.lynse.coordinator.placement;

import static io.lynse.coordinator.placement.HostLiveness.OUT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseError;
import io.lynse.metadata.Command;
import io.lynse.model.cluster.HostRole;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Each case drains or forgets host c. */
class HostRemovalPolicyTest {

    private static ModelCluster abc() {
        return new ModelCluster(3, 3, "a", "b", "c");
    }

    private static ModelCluster ac() {
        return new ModelCluster(2, 3, "a", "c");
    }

    static List<Arguments> drains() {
        return List.of(
                arguments("a spare host exists", abc().join("d"), true),
                arguments("too few hosts for the replica count", abc(), false),
                arguments("too few hosts for writes", ac(), false),
                arguments("the spare host is out", abc().join("d").set("d", OUT), false),
                arguments("another host is draining", abc().join("d").drain("a"), false),
                arguments(
                        "the host has no data",
                        new ModelCluster(2, 3, "a", "b").join("c", HostRole.QUERY),
                        true));
    }

    static List<Arguments> forgets() {
        return List.of(
                arguments("the host is up", abc(), false),
                arguments("the host has a primary", abc().set("c", OUT), false),
                arguments("no host can take its members", abc().set("c", OUT).failOver(), true),
                arguments(
                        "replacements are filling",
                        abc().join("d").set("c", OUT).failOver().step(),
                        false),
                arguments(
                        "the members were replaced",
                        abc().join("d").set("c", OUT).failOver().converge(),
                        true),
                arguments("writes need its members", ac().set("c", OUT).failOver(), false),
                arguments(
                        "the minimum was lowered",
                        ac().set("c", OUT).failOver().apply(new Command.SetMinActiveMembers(1)),
                        true));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("drains")
    void checksDrain(String when, ModelCluster cluster, boolean allowed) {
        assertOutcome(
                HostRemovalPolicy.checkDrain(cluster.view(), voters("a", "a"), cluster.host("c")),
                allowed);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("forgets")
    void checksForget(String when, ModelCluster cluster, boolean allowed) {
        assertOutcome(
                HostRemovalPolicy.checkForget(
                        cluster.view(), voters("a", "a"), Map.of(), cluster.host("c")),
                allowed);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    the only voter has no replacement   | c         | c         |   |   | false
                    the only voter has a replacement    | c         | c d       |   |   | true
                    the replacement is down             | c         | c d       | d |   | false
                    the replacement is draining         | c         | c d       |   | d | false
                    a running drain has no replacement  | c         | c         |   | c | false
                    another drain needs the host        | d         | c d       |   | d | false
                    the host is a spare                 | d         | c d       |   |   | true
                    three voters have no replacement    | c d e     | c d e     |   |   | false
                    three voters have a replacement     | c d e     | c d e f   |   |   | true
                    a dead voter needs the replacement  | c d e     | c d e f   | e |   | false
                    five voters can shrink              | c d e f g | c d e f g |   |   | true
                    """)
    void drainCountsVoters(
            String when,
            String voters,
            String metaHosts,
            @Nullable String down,
            @Nullable String draining,
            boolean allowed) {
        var cluster = new ModelCluster(1, 1, "a");
        for (String name : metaHosts.split(" ")) cluster.join(name, HostRole.META);
        if (down != null) cluster.set(down, OUT);
        if (draining != null) cluster.drain(draining);

        assertOutcome(
                HostRemovalPolicy.checkDrain(
                        cluster.view(), voters(voters, voters), cluster.host("c")),
                allowed);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the host votes, c, c, false",
        "the vote has moved, a, a, true",
        "the voters are unknown, a, '', false"
    })
    void aHostIsDrainedOnlyWithoutItsVote(
            String when, String voters, String healthy, boolean drained) {
        var cluster = new ModelCluster(1, 1, "a").join("c", HostRole.META).drain("c");

        assertThat(
                        HostRemovalPolicy.isDrained(
                                cluster.view(), voters(voters, healthy), cluster.host("c")))
                .isEqualTo(drained);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    the only voter                    | c     | c   | a:9400        | false
                    the quorum needs the voter        | a b c | a c | a:9400        | false
                    the other voters have a quorum    | a b c | a b | a:9400        | true
                    the last seed of an older version | a     | a   | c:9400 x:9400 | false
                    another seed remains              | a     | a   | b:9400 c:9400 | true
                    """)
    void forgetCountsVotersAndSeeds(
            String when, String voters, String healthy, String seeds, boolean allowed) {
        var cluster = abc().set("c", OUT).failOver();

        assertOutcome(
                HostRemovalPolicy.checkForget(
                        cluster.view(),
                        voters(voters, healthy),
                        Map.of("a", List.of(seeds.split(" "))),
                        cluster.host("c")),
                allowed);
    }

    private static MetadataVoters voters(String all, String healthy) {
        return new MetadataVoters(uris(all), uris(healthy));
    }

    private static Set<String> uris(String names) {
        return Arrays.stream(names.split(" "))
                .filter(name -> !name.isEmpty())
                .map(name -> "grpc://" + name + ":9400")
                .collect(Collectors.toSet());
    }

    private static void assertOutcome(Optional<LynseError> rejection, boolean allowed) {
        if (allowed) {
            assertThat(rejection).isEmpty();
        } else {
            assertThat(rejection).containsInstanceOf(LynseError.Conflict.class);
        }
    }
}
