package io.lynse.coordinator.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.config.settings.PlacementSettings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import java.time.Duration;
import java.util.Set;

class ReplacementWaitTest {
    @ParameterizedTest
    @CsvSource({
        "3, false, DOWN",
        "15, false, ABSENT",
        "599, false, ABSENT",
        "600, false, OUT",
        "1799, true, ABSENT",
        "1800, true, OUT"
    })
    void theDefaultsOutlastAReboot(
            int silentSeconds, boolean stoppedCleanly, HostLiveness expected) {
        Duration wait =
                new Binder(new MapConfigurationPropertySource())
                        .bindOrCreate("lynse", PlacementSettings.class)
                        .replacementWait(stoppedCleanly);

        assertThat(
                        HostLiveness.UP.after(
                                Duration.ofSeconds(silentSeconds), wait, Duration.ofSeconds(3)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "UP, true, false",
        "DOWN, true, true",
        "ABSENT, true, true",
        "ABSENT, false, false",
        "OUT, true, false"
    })
    void forgetEndsTheWaitIfAnotherHostCanTakeTheMembers(
            HostLiveness liveness, boolean hasSpare, boolean drains) {
        var cluster = new ModelCluster(1, 3, "a", "b", "c").set("c", liveness).failOver();
        if (hasSpare) cluster.join("d");
        Set<String> voters = Set.of(cluster.host("a").uri());

        assertThat(
                        HostRemovalPolicy.needsDrainToForget(
                                cluster.view(),
                                new MetadataVoters(voters, voters),
                                cluster.host("c")))
                .isEqualTo(drains);
    }

    @Test
    void aHostIsNotDownWithinTheDetectionTime() {
        Duration detection = Duration.ofSeconds(30);
        Duration wait = Duration.ofMinutes(10);
        assertThat(HostLiveness.UP.after(detection.minusMillis(1), wait, detection).isDown())
                .isFalse();
        assertThat(HostLiveness.UP.after(detection, wait, detection).isDown()).isTrue();
    }
}
