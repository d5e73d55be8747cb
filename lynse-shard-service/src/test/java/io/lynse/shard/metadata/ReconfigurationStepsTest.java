package io.lynse.shard.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.wire.v1.Owner;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

class ReconfigurationStepsTest {

    static final List<Arguments> TRANSITIONS =
            List.of(
                    arguments(
                            "the same owners in another order need no step",
                            "a b c",
                            "c b a",
                            List.of()),
                    arguments(
                            "one owner grows to three through two",
                            "a",
                            "a b c",
                            List.of("a b", "a b c")),
                    arguments("three become one", "a b c", "a", List.of("a c", "a")),
                    arguments(
                            "a node with a wiped disk replaces its old identity",
                            "a b c",
                            "a b d",
                            List.of("a b d")),
                    arguments(
                            "all three move, one after the other",
                            "a b c",
                            "d e f",
                            List.of("b c d", "c d e", "d e f")),
                    arguments(
                            "the only owner stays until its replacement is added",
                            "a",
                            "b",
                            List.of("a b", "b")),
                    arguments(
                            "an address change is a removal and an addition",
                            "a b c",
                            "a b c@9",
                            List.of("a b", "a b c@9")));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TRANSITIONS")
    void plansStepsToTargetOwners(
            String description, String current, String target, List<String> steps) {
        var actualSteps = new ArrayList<List<Owner>>();
        List<Owner> now = owners(current);
        for (var next = ReconfigurationSteps.next(now, owners(target), "z");
                next.isPresent();
                next = ReconfigurationSteps.next(now, owners(target), "z")) {
            now = next.get();
            actualSteps.add(now);
        }
        assertThat(actualSteps)
                .as(description)
                .isEqualTo(steps.stream().map(ReconfigurationStepsTest::owners).toList());
    }

    @Test
    void removesLeaderLast() {
        assertThat(ReconfigurationSteps.next(owners("a b c"), owners("c"), "a"))
                .hasValue(owners("a c"));
        assertThat(ReconfigurationSteps.next(owners("a c"), owners("c"), "a"))
                .hasValue(owners("c"));
    }

    @Test
    void rejectsInvalidTargets() {
        assertThatThrownBy(() -> ReconfigurationSteps.next(owners("a"), List.of(), "a"))
                .hasMessageContaining("there must be at least one owner");
        assertThatThrownBy(() -> ReconfigurationSteps.next(owners("a"), owners("b b@2"), "a"))
                .hasMessageContaining("listed twice");
        assertThatThrownBy(() -> ReconfigurationSteps.next(owners("a"), owners("a@2"), "a"))
                .hasMessageContaining("cannot change its address");
    }

    private static List<Owner> owners(String text) {
        return Arrays.stream(text.split(" "))
                .map(name -> {
                    int at = name.indexOf('@');
                    return Owner.newBuilder()
                            .setNodeId(at < 0 ? name : name.substring(0, at))
                            .setAddress("host:" + (at < 0 ? "1" : name.substring(at + 1)))
                            .build();
                })
                .toList();
    }
}
