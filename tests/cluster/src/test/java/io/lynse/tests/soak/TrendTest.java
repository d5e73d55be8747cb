package io.lynse.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

class TrendTest {
    private static final long TOLERANCE = 2;

    static final List<Arguments> SERIES =
            List.of(
                    series("constant", true, _ -> 100),
                    series("zero", true, _ -> 0),
                    series("falling", true, minute -> 200 - minute),
                    series("a long warm-up", true, minute -> 10L * Math.min(minute, 25)),
                    series("a sawtooth", true, minute -> 100 + 10L * (minute % 7)),
                    series("peaks at the end", true, minute -> minute > 55 ? 900 : 100),
                    series("a new leader", true, minute -> minute > 40 ? 130 : 100),
                    series("growth within the tolerance", true, minute -> minute / 8),
                    series("a slow leak", false, minute -> 100 + minute / 3),
                    series("a leak at each kill", false, minute -> 100 + 5L * (minute / 10)),
                    series(
                            "a leak under a sawtooth",
                            false,
                            minute -> 100 + minute + 20L * (minute % 5)),
                    series(
                            "a leak that starts late",
                            false,
                            minute -> 100 + 5L * Math.max(0, minute - 40)),
                    series("a permanent doubling", false, minute -> minute > 30 ? 200 : 100));

    private static Arguments series(String name, boolean levelsOff, IntToLongFunction value) {
        return arguments(name, levelsOff, IntStream.range(0, 60).mapToLong(value).boxed().toList());
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("SERIES")
    void distinguishesLeaksFromNormalVariation(String name, boolean levelsOff, List<Long> samples) {
        assertThat(Trend.of(samples).levelsOff(TOLERANCE)).as(name).isEqualTo(levelsOff);
    }

    @Test
    void tooFewSamplesAreRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> Trend.of(List.of(1L, 1L, 1L, 1L)));
    }
}
