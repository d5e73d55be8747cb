package io.lynse.coordinator.placement;

import static io.lynse.coordinator.placement.HostLiveness.OUT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseError;
import io.lynse.metadata.Command;
import io.lynse.model.cluster.HostRole;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Optional;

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
        assertOutcome(HostRemovalPolicy.checkDrain(cluster.view(), cluster.host("c")), allowed);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("forgets")
    void checksForget(String when, ModelCluster cluster, boolean allowed) {
        assertOutcome(HostRemovalPolicy.checkForget(cluster.view(), cluster.host("c")), allowed);
    }

    private static void assertOutcome(Optional<LynseError> rejection, boolean allowed) {
        if (allowed) {
            assertThat(rejection).isEmpty();
        } else {
            assertThat(rejection).containsInstanceOf(LynseError.Conflict.class);
        }
    }
}
