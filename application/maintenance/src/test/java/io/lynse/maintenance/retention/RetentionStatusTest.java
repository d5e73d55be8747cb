package io.lynse.maintenance.retention;

import static io.lynse.maintenance.retention.Surveys.clocks;
import static io.lynse.maintenance.retention.Surveys.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.logs.LogSettings;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class RetentionStatusTest {
    private static final LogSettings MONTH = LogSettings.of(Duration.ofDays(30), 256);
    private static final LogSettings WEEK = LogSettings.of(Duration.ofDays(7), 256);

    private static List<String> problems(@Nullable LogSettings recorded, SettingsSurvey survey) {
        return new RetentionStatus(recorded, survey, true)
                .problems().stream()
                        .map(each -> each.severity() + " " + each.code() + " " + each.subject())
                        .toList();
    }

    @Test
    void aFileThatDisagreesIsNamedWithoutDegradingTheStatus() {
        assertThat(problems(MONTH, files("30d 30s unset")))
                .containsExactly("info retention_mismatch n1, n2");
        assertThat(problems(MONTH, files("unset unset")))
                .containsExactly("info retention_mismatch n0, n1");
        assertThat(problems(MONTH.restored(), files("unset unset"))).isEmpty();
        assertThat(problems(null, files("30d down")))
                .containsExactly("info retention_not_recorded n1");
    }

    @Test
    void aWrongClockIsAWarningAndOrdinaryDowntimeIsNot() {
        long day = Duration.ofDays(1).toMillis();
        assertThat(problems(WEEK, clocks(0, 900, -day))).containsExactly("warning clock_skew n2");
        assertThat(problems(WEEK, clocks(day, day))).containsExactly("info clock_jump retention");
        assertThat(problems(WEEK, clocks(365 * day)))
                .containsExactly("warning clock_jump retention");
        assertThat(problems(WEEK, clocks(-day))).containsExactly("warning clock_jump retention");
    }
}
