package io.lynse.coordinator.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.reshard.ReshardImages;
import io.lynse.metadata.Command;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.collection.CollectionName;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.stream.Collectors;

class ReshardingEventsTest {
    private static final ReshardImages IDLE = ReshardImages.shardNodes(3).create("c", 2, 1);
    private static final ReshardImages COPYING = IDLE.start("c", 3);
    private static final ReshardImages CANCELLING = COPYING.advance("c", Phase.CANCELLING);
    private static final ReshardImages SWITCHED = COPYING.advance("c", Phase.SWITCHED);
    private static final ReshardImages UPLOADED = SWITCHED.advance("c", Phase.UPLOADED);
    private static final ReshardImages RECREATED =
            COPYING.after(new Command.DropCollection(new CollectionName("db", "c")))
                    .create("c", 2, 1);

    static final List<Arguments> TABLE =
            List.of(
                    arguments(IDLE, COPYING, "STARTED"),
                    arguments(COPYING, COPYING.advance("c", Phase.SEALING), ""),
                    arguments(COPYING, SWITCHED, "SWITCHED"),
                    arguments(SWITCHED, UPLOADED, ""),
                    arguments(UPLOADED, UPLOADED.finish("c"), "FINISHED"),
                    arguments(COPYING, CANCELLING, "CANCELLED"),
                    arguments(CANCELLING, CANCELLING.finish("c"), ""),
                    arguments(IDLE, UPLOADED, "STARTED SWITCHED"),
                    arguments(COPYING, UPLOADED.finish("c"), "SWITCHED FINISHED"),
                    arguments(COPYING, CANCELLING.finish("c").start("c", 2), "CANCELLED STARTED"),
                    arguments(SWITCHED, UPLOADED.finish("c").start("c", 2), "FINISHED STARTED"),
                    arguments(COPYING, RECREATED, ""));

    @ParameterizedTest(name = "{index}: {2}")
    @FieldSource("TABLE")
    void eachChangeIsOneEvent(ReshardImages before, ReshardImages after, String expected) {
        assertThat(
                        ImageEvents.between(before.image(), after.image()).stream()
                                .map(event -> event.type().name().replace("RESHARDING_", ""))
                                .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }
}
