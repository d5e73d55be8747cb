package io.lynse.tests.simulation.retention;

import io.lynse.maintenance.retention.RetentionClock;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.maintenance.retention.SettingsSurvey;
import io.lynse.model.logs.LogSettings;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Objects;

/** The file and the clocks of one node. It takes the place of {@code LogSettingsService}. */
final class RetentionNode {

    private static final long STORE_INTERVAL_MILLIS = 60_000;

    /** The settings in a node's file. A value is null if the file does not set it. */
    record File(@Nullable Duration retention, @Nullable Integer partitionCount) {}

    final String name;
    private final RetentionSimulation cluster;
    private final long driftMillis;

    File file;
    long clockErrorMillis;
    boolean isolated;

    private boolean running;
    private @Nullable RetentionClock clock;
    private @Nullable RetentionClock storedClock;
    private @Nullable SettingsSurvey survey;

    // These are true times. Only their differences are used, as with a monotonic clock.
    private long surveyedMillis;
    private long advancedMillis;
    private long storedMillis;

    RetentionNode(RetentionSimulation cluster, String name, File file, long driftMillis) {
        this.cluster = cluster;
        this.name = name;
        this.file = file;
        this.driftMillis = driftMillis;
    }

    boolean isRunning() {
        return running;
    }

    void start() {
        if (running) return;
        running = true;
        clock = storedClock;
        advancedMillis = cluster.trueMillis();
        refreshSurvey();
    }

    void crash() {
        running = false;
    }

    void wipe() {
        crash();
        storedClock = null;
    }

    SettingsReport report() {
        return new SettingsReport(
                name,
                file.retention(),
                file.partitionCount(),
                cluster.trueMillis() + driftMillis + clockErrorMillis,
                clock == null ? null : clock.millis());
    }

    SettingsSurvey survey() {
        return Objects.requireNonNull(survey);
    }

    long surveyAgeMillis() {
        return cluster.trueMillis() - surveyedMillis;
    }

    @Nullable RetentionClock clock() {
        return clock;
    }

    void refreshSurvey() {
        survey = cluster.surveyBy(this);
        surveyedMillis = cluster.trueMillis();
    }

    void advanceClock(@Nullable LogSettings recorded) {
        long now = cluster.trueMillis();
        RetentionClock before = clock;
        clock =
                before == null
                        ? RetentionClock.start(recorded, survey(), null).orElse(null)
                        : before.advance(recorded, survey(), now - advancedMillis);
        advancedMillis = now;
        if (before == null || now - storedMillis >= STORE_INTERVAL_MILLIS) {
            storedClock = clock;
            storedMillis = now;
        }
    }
}
