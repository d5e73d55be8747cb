package io.lynse.coordinator.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.events.HealthSample.NodeCondition;
import io.lynse.http.history.ClusterEvent;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class HealthEventsTest {
    private static final HealthSample UP = node(NodeCondition.UP);
    private static final HealthSample DOWN = node(NodeCondition.DOWN);
    private static final HealthSample UNCERTAIN = node(NodeCondition.UNCERTAIN);
    private static final HealthSample REMOVED = new HealthSample(Map.of(), Map.of(), true);
    private static final HealthSample NO_PRIMARY =
            new HealthSample(Map.of(), Map.of("g01", "reason"), true);
    private static final HealthSample NO_QUORUM = new HealthSample(Map.of(), Map.of(), false);

    /** The samples are 3 seconds apart. Each expected event has the index of its sample. */
    static final List<Arguments> TABLE =
            List.of(
                    arguments("normal start", List.of(UNCERTAIN, UP, UP), List.of()),
                    arguments("one missed probe", List.of(UP, UNCERTAIN, UP), List.of()),
                    arguments("down at the start", List.of(DOWN, DOWN), List.of("0 NODE_DOWN")),
                    arguments(
                            "one outage",
                            List.of(UP, DOWN, UNCERTAIN, DOWN, UP, UP),
                            List.of("1 NODE_DOWN", "4 NODE_UP")),
                    arguments(
                            "a removed node is forgotten",
                            List.of(DOWN, REMOVED, UP),
                            List.of("0 NODE_DOWN")),
                    arguments(
                            "short outages of a group",
                            List.of(NO_PRIMARY, NO_PRIMARY, UP, NO_PRIMARY, UP),
                            List.of()),
                    arguments(
                            "long outage of a group",
                            List.of(NO_PRIMARY, NO_PRIMARY, NO_PRIMARY, NO_PRIMARY, UP, UP),
                            List.of("2 GROUP_UNAVAILABLE", "4 GROUP_AVAILABLE")),
                    arguments("election", List.of(NO_QUORUM, NO_QUORUM, UP), List.of()),
                    arguments(
                            "lost quorum",
                            List.of(NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, UP, UP),
                            List.of("2 QUORUM_LOST", "4 QUORUM_RESTORED")));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void derives(String when, List<HealthSample> samples, List<String> expected) {
        var events = new ArrayList<String>();
        HealthEvents state = HealthEvents.INITIAL;
        for (int i = 0; i < samples.size(); i++) {
            state = state.next(samples.get(i), Duration.ofSeconds(3L * i).toNanos());
            for (ClusterEvent event : state.events()) events.add(i + " " + event.type());
        }
        assertThat(events).isEqualTo(expected);
    }

    private static HealthSample node(NodeCondition condition) {
        return new HealthSample(Map.of("a", condition), Map.of(), true);
    }
}
