package io.lynse.wire;

import io.lynse.model.LogSettings;
import io.lynse.wire.v1.RecordedLogSettings;

import java.time.Duration;

/** Converts {@link LogSettings} to and from protobuf. */
public final class LogSettingsWire {
    private LogSettingsWire() {}

    public static RecordedLogSettings message(LogSettings settings) {
        return RecordedLogSettings.newBuilder()
                .setRetentionMillis(settings.retention().toMillis())
                .setPartitionCount(settings.partitionCount())
                .setOrigin(settings.origin().code())
                .addAllOverriddenMillis(
                        settings.overridden().stream().map(Duration::toMillis).toList())
                .setCoordinatorCount(settings.coordinatorCount())
                .setAcceptedClockMillis(settings.acceptedClockMillis())
                .build();
    }

    /** Throws IllegalArgumentException if a value is out of range. */
    public static LogSettings settings(RecordedLogSettings message) {
        return new LogSettings(
                Duration.ofMillis(message.getRetentionMillis()),
                message.getPartitionCount(),
                LogSettings.Origin.of(message.getOrigin()),
                message.getOverriddenMillisList().stream().map(Duration::ofMillis).toList(),
                message.getCoordinatorCount(),
                message.getAcceptedClockMillis());
    }
}
