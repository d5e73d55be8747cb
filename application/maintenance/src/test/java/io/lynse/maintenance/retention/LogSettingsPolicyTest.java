package io.lynse.maintenance.retention;

import static io.lynse.maintenance.retention.SettingsSurvey.NodeRegistry.PERMANENT;
import static io.lynse.maintenance.retention.SettingsSurvey.NodeRegistry.RUNNING_ONLY;
import static io.lynse.maintenance.retention.SettingsSurvey.NodeRegistry.SETTLED;
import static io.lynse.maintenance.retention.SettingsSurvey.NodeRegistry.UNCONFIRMED;
import static io.lynse.maintenance.retention.Surveys.files;
import static io.lynse.text.Quantities.duration;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.lynse.model.logs.LogSettings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Stream;

class LogSettingsPolicyTest {
    private static final LogSettings MONTH = LogSettings.of(duration("30d"), 256);

    private static LogSettings after(LogSettings recorded, SettingsSurvey survey) {
        return LogSettingsPolicy.change(recorded, survey).orElse(recorded);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "one file is shorter,         30s 30d 30d,       30d",
        "one file is longer,          90d 30d 30d,       30d",
        "all files agree,             1d 1d 1d,          1d",
        "a node that is down has not, 1d 1d down,        30d",
        "no file sets a value,        unset unset unset, 30d",
        "the default is no choice,    7d 7d unset,       30d",
        "a restored single node,      unset,             30d",
        "a single node chooses,       7d,                7d"
    })
    void changesARecordedMonth(String when, String files, String expected) {
        assertThat(after(MONTH, files(files)).retention()).isEqualTo(duration(expected));
    }

    @ParameterizedTest
    @CsvSource({"30s 30d 1d, 30d", "30s 30s unset, 7d", "30s 30s, 30s", "unset, 7d"})
    void theFirstRecordHasTheLongestRetention(String files, String expected) {
        assertThat(LogSettingsPolicy.change(null, files(files)))
                .contains(LogSettings.of(duration(expected), 256));
    }

    @Test
    void withoutARecordNothingExpiresUntilEveryNodeHasReported() {
        assertThat(LogSettingsPolicy.change(null, files("30s down"))).isEmpty();
        assertThat(LogSettingsPolicy.retentionForExpiry(null, files("30s down"))).isEmpty();
        assertThat(LogSettingsPolicy.retentionForExpiry(null, files("30s 1d")))
                .contains(duration("1d"));
    }

    @Test
    void onlyALongerRetentionAppliesBeforeItIsRecorded() {
        assertThat(LogSettingsPolicy.retentionForExpiry(MONTH, files("1d")))
                .contains(duration("30d"));
        assertThat(LogSettingsPolicy.retentionForExpiry(MONTH, files("90d")))
                .contains(duration("90d"));
    }

    @Test
    void filesWithTheOldValueDoNotUndoACommand() {
        LogSettings set = LogSettingsPolicy.commanded(MONTH, files("30d 30d"), duration("90d"));

        assertThat(LogSettingsPolicy.change(set, files("30d 30d"))).isEmpty();
        assertThat(after(set, files("1d 1d")).retention()).isEqualTo(duration("1d"));
        LogSettings filesUpdated = after(set, files("90d 90d"));
        assertThat(after(filesUpdated, files("30d 30d"))).isEqualTo(MONTH);
    }

    @Test
    void aCommandAlsoOverridesTheLikelyValueOfANodeThatIsDown() {
        LogSettings set = LogSettingsPolicy.commanded(MONTH, files("1d down"), duration("90d"));

        assertThat(set.overridden()).containsExactly(duration("1d"), duration("30d"));
    }

    @Test
    void aCommandDoesNotOverrideALongerValueThatNoNodeReports() {
        LogSettings set =
                LogSettingsPolicy.commanded(
                        LogSettings.of(duration("7d"), 256), files("unset down"), duration("1d"));

        assertThat(LogSettingsPolicy.change(set, files("unset unset"))).isEmpty();
        assertThat(after(set, files("7d 7d")).retention()).isEqualTo(duration("7d"));
    }

    @ParameterizedTest
    @CsvSource({"1h, 7d", "30d, 30d"})
    void aBackupWithoutSettingsKeepsAtLeastTheDefault(String own, String expected) {
        LogSettings restored = requireNonNull(LogSettingsPolicy.afterRestore(null, duration(own)));

        assertThat(LogSettingsPolicy.retentionForExpiry(restored, files(own)))
                .contains(duration(expected));
        assertThat(after(after(restored, files(own)), files(own)).retention())
                .isEqualTo(duration(expected));
        assertThat(LogSettingsPolicy.afterRestore(null, null)).isNull();
    }

    @Test
    void aLongerRetentionProtectsEventsWhileANodeIsDown() {
        assertThat(after(MONTH, files("90d 90d down"))).isEqualTo(MONTH);
        assertThat(LogSettingsPolicy.retentionForExpiry(MONTH, files("90d 90d down")))
                .contains(duration("90d"));
    }

    @Test
    void removingAShortRetentionFromAllFilesRestoresTheDefault() {
        LogSettings hour = LogSettings.of(duration("1h"), 256);
        LogSettings commanded = LogSettingsPolicy.commanded(MONTH, files("30d"), duration("1h"));

        assertThat(after(hour, files("unset unset")).retention()).isEqualTo(duration("7d"));
        assertThat(after(hour, files("unset 1h"))).isEqualTo(hour);
        assertThat(after(commanded, files("unset")).retention()).isEqualTo(duration("1h"));
    }

    @ParameterizedTest
    @CsvSource({
        "30d, 7d 7d, 30d",
        "30d, unset unset, 30d",
        "1h, unset, 1h",
        "30d, 90d 90d, 90d",
        "30d, 7d down, 30d"
    })
    void theFilesOfARestoreNeverShortenTheRetention(String backup, String files, String expected) {
        LogSettings first = after(LogSettings.of(duration(backup), 256).restored(), files(files));

        assertThat(first.retention()).isEqualTo(duration(expected));
        assertThat(LogSettingsPolicy.change(first, files(files))).isEmpty();
        assertThat(after(after(first, files("7d 7d")), files("1d 1d")).retention())
                .isEqualTo(duration("1d"));
    }

    @Test
    void beforeTheFirstEventTheLongestRetentionWins() {
        LogSettings first = LogSettings.of(duration("1s"), 256);

        assertThat(LogSettingsPolicy.beforeFirstEvent(first, files("1s 30d"))).isEqualTo(MONTH);
        assertThat(LogSettingsPolicy.beforeFirstEvent(MONTH, files("1s 1s"))).isEqualTo(MONTH);
    }

    @Test
    void oneOfSeveralCoordinatorsNeverShortensTheRetention() {
        LogSettings two = after(MONTH, files("30d 30d", RUNNING_ONLY));
        LogSettings one = after(two, files("30d", SETTLED));
        LogSettings joined = after(one, files("30d 1d", RUNNING_ONLY));

        for (LogSettings recorded : List.of(two, one, joined)) {
            assertThat(LogSettingsPolicy.change(recorded, files("1d", RUNNING_ONLY))).isEmpty();
            assertThat(LogSettingsPolicy.change(recorded, files("1d", SETTLED))).isEmpty();
        }
        assertThat(after(two, files("90d", SETTLED)).retention()).isEqualTo(duration("90d"));
        assertThat(
                        LogSettingsPolicy.commanded(one, files("1d", SETTLED), duration("1d"))
                                .retention())
                .isEqualTo(duration("1d"));
    }

    @Test
    void aCoordinatorThatWasAlwaysAloneShortensTheRetention() {
        LogSettings alone = after(MONTH, files("30d", SETTLED));

        assertThat(after(alone, files("1d", RUNNING_ONLY)).retention()).isEqualTo(duration("1d"));
    }

    @Test
    void aLoneCoordinatorThatInheritsEventsWaitsForTheOthers() {
        assertThat(LogSettingsPolicy.change(null, files("1s", UNCONFIRMED))).isEmpty();
        assertThat(LogSettingsPolicy.retentionForExpiry(null, files("1s", UNCONFIRMED))).isEmpty();
    }

    @Test
    void theAdditionalCoordinatorOfARollingUpdateIsNotAwaited() {
        LogSettings two = after(MONTH, files("30d 30d", RUNNING_ONLY));
        LogSettings rolling = after(two, files("30d 30d 1d", RUNNING_ONLY));

        assertThat(after(rolling, files("1d 1d", RUNNING_ONLY)).retention())
                .isEqualTo(duration("1d"));
    }

    @Test
    void thePartitionCountIsTheMostCommonOneAndThenNeverChanges() {
        assertThat(LogSettingsPolicy.current(null, partitions(8, 64, 8)).partitionCount())
                .isEqualTo(8);
        assertThat(LogSettingsPolicy.change(MONTH, partitions(8, 8, 8))).isEmpty();
    }

    private static SettingsSurvey partitions(Integer... counts) {
        return new SettingsSurvey(
                List.of(),
                Stream.of(counts)
                        .map(count -> new SettingsReport("n", null, count, 0, null))
                        .toList(),
                PERMANENT);
    }
}
