package io.lynse.tests.simulation.bugs;

import io.lynse.maintenance.retention.RetentionClock;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.maintenance.retention.SettingsSurvey;
import io.lynse.model.logs.LogSettings;
import io.lynse.tests.simulation.retention.RetentionBug;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Bugs in the expiry of log events. They need the retention simulation. */
final class RetentionBugs {

    private RetentionBugs() {}

    /** The leader expires events by the retention in its own file. */
    static final class ExpireByOwnFile extends RetentionBug {
        @Override
        public Optional<Duration> retentionForExpiry(
                @Nullable LogSettings recorded, SettingsSurvey survey, SettingsReport leader) {
            return Optional.ofNullable(leader.retention());
        }
    }

    /** The leader measures the retention from its own wall clock. */
    static final class ExpireByOwnClock extends RetentionBug {
        @Override
        public long cutoffMillis(
                RetentionClock clock,
                SettingsSurvey survey,
                Duration retention,
                SettingsReport leader) {
            return leader.clockMillis() - retention.toMillis();
        }
    }

    /** A node stamps events with its own wall clock. */
    static final class StampByOwnClock extends RetentionBug {
        @Override
        public long arrivalMillis(SettingsSurvey survey, long ownMillis, long surveyAgeMillis) {
            return ownMillis;
        }
    }

    /** The agreement of the responding nodes changes the retention. */
    static final class StoppedNodesIgnored extends RetentionBug {
        @Override
        public Optional<LogSettings> change(@Nullable LogSettings recorded, SettingsSurvey survey) {
            return super.change(
                    recorded, new SettingsSurvey(List.of(), survey.reports(), survey.registry()));
        }
    }
}
