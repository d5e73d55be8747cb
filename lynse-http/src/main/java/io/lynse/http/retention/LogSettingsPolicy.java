package io.lynse.http.retention;

import static java.util.Objects.requireNonNullElse;

import io.lynse.model.LogSettings;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides the {@link LogSettings} from the recorded ones and the nodes' files. In every method,
 * {@code recorded} is null if nothing is recorded yet.
 *
 * <p>The retention changes if every node reports the same value. A file that does not set it
 * chooses nothing, so an empty node that restores a backup keeps the backup's retention. The
 * partition count never changes.
 */
public final class LogSettingsPolicy {
    private LogSettingsPolicy() {}

    /**
     * Returns the settings that a node shows and routes by. Without a record, they are the longest
     * retention and the most common partition count.
     */
    public static LogSettings current(@Nullable LogSettings recorded, SettingsSurvey survey) {
        if (recorded != null) return recorded;
        Duration longest =
                survey.reports().stream()
                        .map(LogSettingsPolicy::retentionOf)
                        .max(Comparator.naturalOrder())
                        .orElseThrow();
        Map<Integer, Long> votes =
                survey.reports().stream()
                        .collect(
                                Collectors.groupingBy(
                                        LogSettingsPolicy::partitionCountOf,
                                        Collectors.counting()));
        int partitionCount =
                Collections.max(
                                votes.entrySet(),
                                Map.Entry.<Integer, Long>comparingByValue()
                                        .thenComparing(Map.Entry.comparingByKey()))
                        .getKey();
        return LogSettings.of(longest, partitionCount);
    }

    /** Returns the settings that the leader must record, or empty if the record stays as it is. */
    public static Optional<LogSettings> change(
            @Nullable LogSettings recorded, SettingsSurvey survey) {
        if (recorded == null && !survey.isComplete(null)) return Optional.empty();

        LogSettings next = current(recorded, survey);
        Duration agreed = agreedRetention(recorded, survey);
        if (agreed != null && !next.overridden().contains(agreed))
            next = next.withRetention(agreed, List.of());
        next = next.withCoordinatorCount(coordinatorCount(recorded, next.retention(), survey));
        return next.equals(recorded) ? Optional.empty() : Optional.of(next);
    }

    /**
     * Returns the retention by which the leader expires blocks. It is empty if nothing is recorded
     * and a node has not reported, because that node's file may have a longer one. A shorter
     * retention applies only once it is recorded, and a longer one at once.
     */
    public static Optional<Duration> retentionForExpiry(
            @Nullable LogSettings recorded, SettingsSurvey survey) {
        Optional<Duration> next = change(recorded, survey).map(LogSettings::retention);
        if (recorded == null) return next;
        return next.filter(longer -> longer.compareTo(recorded.retention()) > 0)
                .or(() -> Optional.of(recorded.retention()));
    }

    /** Returns the settings after a command. The files' present values cannot change them back. */
    public static LogSettings commanded(
            @Nullable LogSettings recorded, SettingsSurvey survey, Duration retention) {
        LogSettings before = current(recorded, survey);
        var overridden = new ArrayList<Duration>();
        survey.reports().stream()
                .map(SettingsReport::retention)
                .filter(Objects::nonNull)
                .forEach(overridden::add);
        // The file of a node that is down probably has a value that applied earlier.
        if (!survey.isComplete(recorded)) {
            overridden.addAll(before.overridden());
            overridden.add(before.retention());
        }
        overridden.removeIf(retention::equals);
        return before.withRetention(retention, overridden)
                .withCoordinatorCount(coordinatorCount(recorded, retention, survey));
    }

    private static @Nullable Duration agreedRetention(
            @Nullable LogSettings recorded, SettingsSurvey survey) {
        Duration first = survey.reports().getFirst().retention();
        boolean agreed =
                survey.isComplete(recorded)
                        && survey.reports().stream()
                                .allMatch(report -> Objects.equals(report.retention(), first));
        return agreed ? first : null;
    }

    /**
     * Coordinators are counted and not named, because a rolling update can replace their names.
     * Such an update starts an additional coordinator with the new value, which must not count.
     */
    private static int coordinatorCount(
            @Nullable LogSettings recorded, Duration retention, SettingsSurvey survey) {
        return switch (survey.registry()) {
            case PERMANENT -> 0;
            case SETTLED -> survey.nodes().size();
            case RUNNING_ONLY -> {
                if (recorded == null) yield survey.nodes().size();
                long unchanged =
                        survey.reports().stream()
                                .filter(
                                        report ->
                                                report.retention() == null
                                                        || retention.equals(report.retention())
                                                        || recorded.overridden()
                                                                .contains(report.retention()))
                                .map(SettingsReport::node)
                                .distinct()
                                .count();
                yield Math.max(recorded.coordinatorCount(), (int) unchanged);
            }
        };
    }

    static Duration retentionOf(SettingsReport report) {
        return requireNonNullElse(report.retention(), LogSettings.DEFAULT_RETENTION);
    }

    static int partitionCountOf(SettingsReport report) {
        return requireNonNullElse(report.partitionCount(), LogSettings.DEFAULT_PARTITION_COUNT);
    }
}
