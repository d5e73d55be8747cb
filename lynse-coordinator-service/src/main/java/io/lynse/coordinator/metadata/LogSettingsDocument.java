package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ConfigValue;
import io.lynse.model.logs.IngestRate;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.logs.StreamPattern;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The {@code log_settings} object of a {@link StateDocument}. */
final class LogSettingsDocument {
    private LogSettingsDocument() {}

    static Map<String, Object> of(LogSettings settings) {
        var out = new TreeMap<String, Object>();
        out.put("retention_millis", settings.retention().toMillis());
        out.put("partition_count", settings.partitionCount());
        out.put("origin", settings.origin().code());
        out.put(
                "overridden_millis",
                settings.overridden().stream().map(Duration::toMillis).toList());
        out.put("coordinator_count", settings.coordinatorCount());
        out.put("accepted_clock_millis", settings.acceptedClockMillis());
        if (settings.slicedFromMillis() != 0)
            out.put("sliced_from_millis", settings.slicedFromMillis());
        if (!settings.rules().isEmpty())
            out.put("rules", settings.rules().stream().map(LogSettingsDocument::of).toList());
        if (!settings.ingestRates().isEmpty())
            out.put(
                    "ingest_rates",
                    settings.ingestRates().stream().map(LogSettingsDocument::of).toList());
        return out;
    }

    private static Map<String, Object> of(IngestRate rate) {
        return new TreeMap<>(
                Map.of(
                        "pattern",
                        rate.pattern().text(),
                        "bytes_per_second",
                        rate.bytesPerSecond()));
    }

    /** Zero stands for a limit that the rule does not set. */
    private static Map<String, Object> of(RetentionRule rule) {
        var out = new TreeMap<String, Object>();
        out.put("pattern", rule.pattern().text());
        out.put("retention_millis", rule.retention() == null ? 0L : rule.retention().toMillis());
        out.put("raw_bytes_max", Objects.requireNonNullElse(rule.rawBytesMax(), 0L));
        return out;
    }

    static @Nullable LogSettings settings(ConfigValue entry) {
        if (entry.isAbsent()) return null;
        return new LogSettings(
                Duration.ofMillis(entry.get("retention_millis").integer(0L)),
                entry.get("partition_count").integer(0),
                LogSettings.Origin.of(entry.get("origin").integer(0)),
                entry.get("overridden_millis").elements().stream()
                        .map(each -> Duration.ofMillis(each.integer(0L)))
                        .toList(),
                entry.get("coordinator_count").integer(0),
                entry.get("accepted_clock_millis").integer(0L),
                entry.get("rules").elements().stream().map(LogSettingsDocument::rule).toList(),
                entry.get("sliced_from_millis").integer(0L),
                entry.get("ingest_rates").elements().stream()
                        .map(LogSettingsDocument::rate)
                        .toList());
    }

    private static IngestRate rate(ConfigValue entry) {
        return new IngestRate(
                new StreamPattern(entry.get("pattern").requiredText()),
                entry.get("bytes_per_second").integer(0L));
    }

    private static RetentionRule rule(ConfigValue entry) {
        long retentionMillis = entry.get("retention_millis").integer(0L);
        long rawBytesMax = entry.get("raw_bytes_max").integer(0L);
        return new RetentionRule(
                new StreamPattern(entry.get("pattern").requiredText()),
                retentionMillis == 0 ? null : Duration.ofMillis(retentionMillis),
                rawBytesMax == 0 ? null : rawBytesMax);
    }
}
