package io.lynse.maintenance.retention;

import io.lynse.config.settings.LogApiSettings;
import io.lynse.model.logs.LogSettings;

import java.util.Objects;

/** The settings and the time that log requests use on this node. Thread-safe. */
public interface ActiveLogSettings {
    LogSettings current();

    /** Returns the arrival time of new events, in Unix time. */
    long arrivalMillis();

    /** Must be called after events were stored, and before they are acknowledged. */
    void onEventsStored();

    /** Returns this process's own settings and clock, for a service that records none. */
    static ActiveLogSettings of(LogApiSettings own) {
        LogSettings settings =
                LogSettings.of(
                        Objects.requireNonNullElse(own.retention(), LogSettings.DEFAULT_RETENTION),
                        Objects.requireNonNullElse(
                                own.partitionCount(), LogSettings.DEFAULT_PARTITION_COUNT));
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
