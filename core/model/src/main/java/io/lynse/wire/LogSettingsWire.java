package io.lynse.wire;

import io.lynse.model.logs.IngestRate;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.logs.StreamPattern;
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
                .setSlicedFromMillis(settings.slicedFromMillis())
                .addAllRules(settings.rules().stream().map(LogSettingsWire::message).toList())
                .addAllIngestRates(
                        settings.ingestRates().stream().map(LogSettingsWire::message).toList())
                .build();
    }

    private static RecordedLogSettings.Rule message(RetentionRule rule) {
        var out = RecordedLogSettings.Rule.newBuilder().setPattern(rule.pattern().text());
        if (rule.retention() != null) out.setRetentionMillis(rule.retention().toMillis());
        if (rule.rawBytesMax() != null) out.setRawBytesMax(rule.rawBytesMax());
        return out.build();
    }

    private static RecordedLogSettings.IngestRate message(IngestRate rate) {
        return RecordedLogSettings.IngestRate.newBuilder()
                .setPattern(rate.pattern().text())
                .setBytesPerSecond(rate.bytesPerSecond())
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
                message.getAcceptedClockMillis(),
                message.getRulesList().stream().map(LogSettingsWire::rule).toList(),
                message.getSlicedFromMillis(),
                message.getIngestRatesList().stream().map(LogSettingsWire::rate).toList());
    }

    private static IngestRate rate(RecordedLogSettings.IngestRate message) {
        return new IngestRate(new StreamPattern(message.getPattern()), message.getBytesPerSecond());
    }

    private static RetentionRule rule(RecordedLogSettings.Rule message) {
        return new RetentionRule(
                new StreamPattern(message.getPattern()),
                message.getRetentionMillis() == 0
                        ? null
                        : Duration.ofMillis(message.getRetentionMillis()),
                message.getRawBytesMax() == 0 ? null : message.getRawBytesMax());
    }
}
