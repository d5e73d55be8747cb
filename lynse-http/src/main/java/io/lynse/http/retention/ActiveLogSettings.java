package io.lynse.http.retention;

import io.lynse.http.logs.LogApiSettings;
import io.lynse.model.LogSettings;

/** The settings and the time that log requests use on this node. Thread-safe. */
public interface ActiveLogSettings {
    LogSettings current();

    /** Returns the arrival time of new events, in Unix time. */
    long arrivalMillis();

    /** Must be called after events were stored, and before they are acknowledged. */
    void onEventsStored();

    /** Returns this process's own settings and clock, for a service that records none. */
    static ActiveLogSettings of(LogApiSettings own) {
        var report = new SettingsReport("", own.retention(), own.partitionCount(), 0, null);
        LogSettings settings = LogSettingsPolicy.current(null, SettingsSurvey.of(report));
        return new ActiveLogSettings() {
            @Override
            public LogSettings current() {
                return settings;
            }

            @Override
            public long arrivalMillis() {
                return System.currentTimeMillis();
            }

            @Override
            public void onEventsStored() {}
        };
    }
}
