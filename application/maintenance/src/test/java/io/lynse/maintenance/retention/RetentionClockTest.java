package io.lynse.maintenance.retention;

import static io.lynse.maintenance.retention.SettingsSurvey.NodeRegistry.PERMANENT;
import static io.lynse.maintenance.retention.SettingsSurvey.NodeRegistry.RUNNING_ONLY;
import static io.lynse.maintenance.retention.Surveys.NOW;
import static io.lynse.maintenance.retention.Surveys.clocks;
import static io.lynse.maintenance.retention.Surveys.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.model.logs.LogSettings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Duration;
import java.util.List;

class RetentionClockTest {
    private static final long YEAR = Duration.ofDays(365).toMillis();
    private static final RetentionClock CLOCK = new RetentionClock(NOW, 0);

    static final List<Arguments> ONE_SECOND_LATER =
            List.of(
                    arguments("correct clocks", clocks(1000, 1000, 1000), 1000),
                    arguments("one of three is ahead", clocks(YEAR, 1000, 1000), 1000),
                    arguments("one of three is behind", clocks(-YEAR, 1000, 1000), 1000),
                    arguments("one of two is ahead", clocks(YEAR, 1000), 1000),
                    arguments("all are ahead", clocks(YEAR, YEAR, YEAR), 60_000),
                    arguments("the only clock is ahead", clocks(YEAR), 12_000),
                    arguments("the only clock is behind", clocks(-YEAR), 500),
                    arguments(
                            "the other nodes are down",
                            new SettingsSurvey(List.of("n1"), clocks(YEAR).reports(), PERMANENT),
                            1000));

    @ParameterizedTest(name = "{0}")
    @FieldSource("ONE_SECOND_LATER")
    void advances(String when, SettingsSurvey survey, long expectedMillis) {
        assertThat(CLOCK.advance(null, survey, 1000).millis()).isEqualTo(NOW + expectedMillis);
    }

    @Test
    void aNodeThatWasDownTakesTheTimeOfTheOthers() {
        assertThat(new RetentionClock(NOW - YEAR, 0).advance(null, clocks(0, 0), 0))
                .isEqualTo(CLOCK);
    }

    @Test
    void anAcceptedTimeAppliesOnce() {
        LogSettings accepted = LogSettings.of(Duration.ofDays(1), 1).withAcceptedClock(NOW + YEAR);

        RetentionClock set = CLOCK.advance(accepted, clocks(YEAR), 0);

        assertThat(set.millis()).isEqualTo(NOW + YEAR);
        assertThat(set.advance(accepted, clocks(YEAR + 7), 7).millis()).isEqualTo(NOW + YEAR + 7);
    }

    @Test
    void startsFromOtherNodesThenFromARestoreThenFromConfirmedWallClocks() {
        assertThat(RetentionClock.start(null, clocks(YEAR), 5L)).contains(CLOCK);
        assertThat(RetentionClock.start(null, files("1d"), 5L)).contains(new RetentionClock(5, 0));
        assertThat(RetentionClock.start(null, files("1d 1d down"), null)).contains(CLOCK);
        assertThat(RetentionClock.start(null, files("1d down"), null)).isEmpty();
    }

    @Test
    void theReplacementOfTheOnlyCoordinatorStartsFromTheRecordedTime() {
        LogSettings settings = LogSettings.of(Duration.ofDays(1), 1).withCoordinatorCount(1);
        SettingsSurvey alone = files("1d", RUNNING_ONLY);
        var earlier = new RetentionClock(NOW - YEAR, 0);

        LogSettings recorded = earlier.recordIn(settings, alone);

        RetentionClock started = RetentionClock.start(recorded, alone, null).orElseThrow();
        assertThat(started.millis()).isEqualTo(NOW - YEAR);
        assertThat(started.advance(recorded, alone, 1000).recordIn(recorded, alone))
                .isEqualTo(recorded);
        assertThat(earlier.recordIn(settings, files("1d 1d", RUNNING_ONLY))).isEqualTo(settings);
        assertThat(earlier.recordIn(settings, files("1d"))).isEqualTo(settings);
    }

    @Test
    void doesNotStartFromOneOfTwoClocksThatIsFarBehind() {
        assertThat(RetentionClock.start(null, firstClocks(-YEAR, 0), null)).isEmpty();
        assertThat(RetentionClock.start(null, firstClocks(-YEAR, 0, 0), null)).contains(CLOCK);
        assertThat(RetentionClock.start(null, firstClocks(0, 3_600_000), null)).contains(CLOCK);
    }

    /** Returns a survey of nodes that have no retention clock yet. */
    private static SettingsSurvey firstClocks(long... offsetsMillis) {
        List<SettingsReport> reports =
                clocks(offsetsMillis).reports().stream()
                        .map(each ->
                                new SettingsReport(
                                        each.node(), null, null, each.clockMillis(), null))
                        .toList();
        return new SettingsSurvey(List.of(), reports, PERMANENT);
    }

    @Test
    void theCutoffUsesTheEarlierOfBothTimesAndIsNeverNegative() {
        assertThat(CLOCK.cutoffMillis(clocks(YEAR), Duration.ofMillis(5))).isEqualTo(NOW - 5);
        assertThat(CLOCK.cutoffMillis(clocks(-7), Duration.ofMillis(5))).isEqualTo(NOW - 12);
        assertThat(CLOCK.cutoffMillis(clocks(0), Duration.ofDays(36_500))).isZero();
    }

    @Test
    void aWrongClockDoesNotStampEvents() {
        assertThat(RetentionClock.arrivalMillis(clocks(0, 9, 0), NOW + 12, 3)).isEqualTo(NOW + 12);
        for (long error : List.of(YEAR, -YEAR)) {
            assertThat(RetentionClock.arrivalMillis(clocks(error, 0, 0), NOW + error, 3))
                    .isEqualTo(NOW + 3);
        }
        assertThat(RetentionClock.arrivalMillis(clocks(-YEAR), NOW - YEAR, 3)).isEqualTo(NOW + 3);
    }
}
