package io.lynse.maintenance.retention;

import static java.util.Objects.requireNonNullElse;

import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.LogSettings.Origin;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.logs.StreamPattern;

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
import java.util.stream.Stream;

/**
 * Decides the {@link LogSettings} from the recorded ones and the nodes' files. In every method,
 * {@code recorded} is null if nothing is recorded yet.
 *
 * <p>The retention changes if every node reports the same value. A file that does not set it never
 * shortens it, and neither do the files with which nodes restore a backup. The partition count
 * never changes.
 */
public final class LogSettingsPolicy {
    private LogSettingsPolicy() {}

    /**
     * Returns the settings that a node shows and routes by. Without a record, they are the longest
     * retention and the most common partition count.
     */
    public static LogSettings current(@Nullable LogSettings recorded, SettingsSurvey survey) {
        if (recorded != null) return recorded;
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
        return LogSettings.of(longestRetention(survey), partitionCount);
    }

    /** Returns the settings that the leader must record, or empty if the record stays as it is. */
    public static Optional<LogSettings> change(
            @Nullable LogSettings recorded, SettingsSurvey survey) {
        if (recorded == null && !survey.isComplete(null)) return Optional.empty();

        LogSettings next = current(recorded, survey);
        if (survey.isComplete(recorded)) {
            if (next.origin() == Origin.RESTORE) next = overrideShorterFiles(next, survey);
            next = agreedRetention(next, survey).map(next::withRetentionOfFiles).orElse(next);
        }
        next = next.withCoordinatorCount(coordinatorCount(recorded, next.retention(), survey));
        return next.equals(recorded) ? Optional.empty() : Optional.of(next);
    }

    /**
     * Returns the settings of a cluster that has no events yet. The first node to start has
     * recorded its own retention, which must not overrule the longer one of a node that follows.
     */
    static LogSettings beforeFirstEvent(LogSettings recorded, SettingsSurvey survey) {
        Duration longest = longestRetention(survey);
        return recorded.origin() == Origin.FILES && longest.compareTo(recorded.retention()) > 0
                ? recorded.withRetentionOfFiles(longest)
                : recorded;
    }

    /**
     * Returns the retention by which the leader expires blocks. It is empty if nothing is recorded
     * and a node has not reported, because that node's file may have a longer one. A shorter
     * retention applies only once it is recorded. A longer one applies as soon as the nodes that
     * respond agree on it, because a node that is down must not cause a deletion.
     */
    public static Optional<Duration> retentionForExpiry(
            @Nullable LogSettings recorded, SettingsSurvey survey) {
        if (recorded == null) return change(null, survey).map(LogSettings::retention);
        return agreedRetention(recorded, survey)
                .filter(agreed -> agreed.compareTo(recorded.retention()) > 0)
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
        // The file of a node that is down probably has a value that applied earlier. A longer one
        // deletes nothing, and must take effect if all files agree on it later.
        if (!survey.isComplete(recorded)) {
            Stream.concat(before.overridden().stream(), Stream.of(before.retention()))
                    .filter(earlier -> earlier.compareTo(retention) < 0)
                    .forEach(overridden::add);
        }
        overridden.removeIf(retention::equals);
        return before.withOverride(retention, overridden)
                .withCoordinatorCount(coordinatorCount(recorded, retention, survey));
    }

    /**
     * Returns false if a change of one pattern's rule cannot lower a limit of any stream. Overlaps
     * between patterns are assumed.
     */
    static boolean mayDeleteMore(LogSettings before, LogSettings after, StreamPattern changed) {
        for (Limits old : possibleLimits(before, changed)) {
            for (Limits next : possibleLimits(after, changed)) {
                if (next.millis < old.millis || next.bytes < old.bytes) return true;
            }
        }
        return false;
    }

    private record Limits(long millis, long bytes) {}

    /**
     * Returns the limits that can apply to the streams that a rule for the pattern would govern.
     */
    private static List<Limits> possibleLimits(LogSettings settings, StreamPattern pattern) {
        Optional<RetentionRule> known =
                pattern.isName() ? settings.ruleFor(pattern.text()) : settings.findRule(pattern);
        var byDefault = new RetentionRule(pattern, null, null);
        Stream<RetentionRule> rules =
                known.isPresent() || pattern.isName()
                        ? Stream.of(known.orElse(byDefault))
                        : Stream.concat(settings.rules().stream(), Stream.of(byDefault));
        return rules.map(rule ->
                        new Limits(
                                requireNonNullElse(rule.retention(), settings.retention())
                                        .toMillis(),
                                requireNonNullElse(rule.rawBytesMax(), Long.MAX_VALUE)))
                .toList();
    }

    /**
     * Returns the settings of a standalone node that has restored events, or null if it needs none.
     * A backup without settings has the default retention, which the node's file must not shorten.
     *
     * @param own the retention in the node's file, or null if the file sets none
     */
    public static @Nullable LogSettings afterRestore(
            @Nullable LogSettings recorded, @Nullable Duration own) {
        if (recorded != null) return recorded.restored();
        if (own == null) return null;
        return LogSettings.of(LogSettings.DEFAULT_RETENTION, LogSettings.DEFAULT_PARTITION_COUNT)
                .restored();
    }

    private static LogSettings overrideShorterFiles(LogSettings restored, SettingsSurvey survey) {
        var overridden = new ArrayList<>(restored.overridden());
        survey.reports().stream()
                .map(SettingsReport::retention)
                .filter(Objects::nonNull)
                .filter(own -> own.compareTo(restored.retention()) < 0)
                .forEach(overridden::add);
        return restored.withOverride(restored.retention(), overridden);
    }

    /** Returns the retention that the files of all responding nodes choose, if there is one. */
    private static Optional<Duration> agreedRetention(LogSettings settings, SettingsSurvey survey) {
        Duration first = survey.reports().getFirst().retention();
        if (!survey.reports().stream().allMatch(each -> Objects.equals(each.retention(), first)))
            return Optional.empty();
        if (first != null)
            return Optional.of(first).filter(agreed -> !settings.overridden().contains(agreed));
        // An operator who removes a short retention from every file expects the default.
        return Optional.of(LogSettings.DEFAULT_RETENTION)
                .filter(byDefault ->
                        settings.origin() == Origin.FILES
                                && byDefault.compareTo(settings.retention()) > 0);
    }

    private static Duration longestRetention(SettingsSurvey survey) {
        return survey.reports().stream()
                .map(LogSettingsPolicy::retentionOf)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * Coordinators are counted and not named, because a rolling update can replace their names.
     * Such an update starts an additional coordinator with the new value, which must not count. A
     * second coordinator always counts, however long it is down, or one file would apply after a
     * restart.
     */
    private static int coordinatorCount(
            @Nullable LogSettings recorded, Duration retention, SettingsSurvey survey) {
        return switch (survey.registry()) {
            case PERMANENT -> 0;
            case SETTLED ->
                    Math.max(
                            survey.nodes().size(),
                            recorded == null ? 0 : Math.min(2, recorded.coordinatorCount()));
            case RUNNING_ONLY, UNCONFIRMED -> {
                if (recorded == null) yield survey.nodes().size();
                long unchanged =
                        survey.reports().stream()
                                .filter(report ->
                                        report.retention() == null
                                                || retention.equals(report.retention())
                                                || recorded.overridden()
                                                        .contains(report.retention()))
                                .map(SettingsReport::node)
                                .distinct()
                                .count();
                int counted = Math.max((int) unchanged, Math.min(2, survey.nodes().size()));
                yield Math.max(recorded.coordinatorCount(), counted);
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
