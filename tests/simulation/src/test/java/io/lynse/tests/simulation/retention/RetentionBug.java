package io.lynse.tests.simulation.retention;

import io.lynse.maintenance.retention.LogSettingsPolicy;
import io.lynse.maintenance.retention.RetentionClock;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.maintenance.retention.SettingsSurvey;
import io.lynse.model.logs.LogSettings;
import io.lynse.tests.simulation.PlantedBug;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;

/** Hooks for planting bugs in the retention simulation. Each method is the correct behavior. */
public class RetentionBug extends PlantedBug {

    /** Returns the settings that the leader records. */
    public Optional<LogSettings> change(@Nullable LogSettings recorded, SettingsSurvey survey) {
        return LogSettingsPolicy.change(recorded, survey);
    }

    /** Returns the retention by which the leader expires events. */
    public Optional<Duration> retentionForExpiry(
            @Nullable LogSettings recorded, SettingsSurvey survey, SettingsReport leader) {
        return LogSettingsPolicy.retentionForExpiry(recorded, survey);
    }

    /** Returns the arrival time before which the leader expires events. */
    public long cutoffMillis(
            RetentionClock clock,
            SettingsSurvey survey,
            Duration retention,
            SettingsReport leader) {
        return clock.cutoffMillis(survey, retention);
    }

    /** Returns the arrival time that a node gives a new event. */
    public long arrivalMillis(SettingsSurvey survey, long ownMillis, long surveyAgeMillis) {
        return RetentionClock.arrivalMillis(survey, ownMillis, surveyAgeMillis);
    }
}
