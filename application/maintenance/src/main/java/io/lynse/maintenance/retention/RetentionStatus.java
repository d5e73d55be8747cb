package io.lynse.maintenance.retention;

import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthProblem.Level;
import io.lynse.backend.health.HealthReport;
import io.lynse.model.logs.IngestRate;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.RetentionRule;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The log settings that apply, and the files and clocks that disagree with them. A file that
 * disagrees does not degrade the status, because a rolling restart waits for a healthy cluster
 * after each node.
 *
 * @param recorded null if nothing is recorded
 */
public record RetentionStatus(
        @Nullable LogSettings recorded, SettingsSurvey survey, boolean hasStreams) {
    /** A smaller gap between the retention clock and the wall clocks closes within minutes. */
    private static final Duration GAP_MAX = Duration.ofHours(1);

    private LogSettings settings() {
        return LogSettingsPolicy.current(recorded, survey);
    }

    public HealthReport addProblems(HealthReport report) {
        var all = new ArrayList<>(report.problems());
        all.addAll(problems());
        return HealthReport.of(report.status() == HealthReport.Overall.DOWN, all);
    }

    List<HealthProblem> problems() {
        return Stream.of(
                        retentionMismatch(),
                        partitionMismatch(),
                        unrecorded(),
                        clockSkew(),
                        clockGap())
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<HealthProblem> retentionMismatch() {
        String applied = DurationText.exact(settings().retention());
        List<SettingsReport> differing =
                differing(
                        SettingsReport::retention,
                        LogSettingsPolicy::retentionOf,
                        settings().retention());
        if (differing.isEmpty()) return Optional.empty();
        String values =
                describe(
                        differing,
                        report ->
                                report.retention() == null
                                        ? "no retention (default 7d)"
                                        : "retention " + DurationText.exact(report.retention()));
        boolean overridden =
                differing.stream()
                        .anyMatch(report ->
                                settings()
                                        .overridden()
                                        .contains(LogSettingsPolicy.retentionOf(report)));
        int stopped = survey.nodeCount(recorded) - survey.nodes().size();
        String waiting =
                !survey.silentNodes().isEmpty()
                        ? ". These nodes have not reported: "
                                + String.join(", ", survey.silentNodes())
                        : stopped > 0
                                ? ". Coordinators that have stopped and not agreed: " + stopped
                                : "";
        return problem(
                RetentionCode.RETENTION_MISMATCH,
                Level.INFO,
                names(differing),
                "The retention is %s%s, but %s%s"
                        .formatted(
                                applied,
                                overridden ? " since a restore or lynse retention set" : "",
                                values,
                                waiting),
                "Set retention to %s there, and restart. To change the retention instead, %srun lynse retention set"
                        .formatted(
                                applied,
                                overridden
                                        ? ""
                                        : "restart every node with the same new value, or "));
    }

    private Optional<HealthProblem> partitionMismatch() {
        int applied = settings().partitionCount();
        List<SettingsReport> differing =
                differing(
                        SettingsReport::partitionCount,
                        LogSettingsPolicy::partitionCountOf,
                        applied);
        if (differing.isEmpty()) return Optional.empty();
        return problem(
                RetentionCode.PARTITION_COUNT_MISMATCH,
                Level.INFO,
                names(differing),
                "Every node routes events with the partition count %d, but %s"
                        .formatted(
                                applied,
                                describe(
                                        differing,
                                        report ->
                                                "partition_count "
                                                        + LogSettingsPolicy.partitionCountOf(
                                                                report))),
                "Set cluster.partition_count to %d there, and restart. The cluster's value cannot be changed"
                        .formatted(applied));
    }

    /** After a command or a restore, it is no mistake that no file sets the key. */
    private <T> List<SettingsReport> differing(
            Function<SettingsReport, @Nullable T> configured,
            Function<SettingsReport, T> withDefault,
            T applied) {
        if (settings().origin() != LogSettings.Origin.FILES
                && survey.reports().stream().allMatch(report -> configured.apply(report) == null))
            return List.of();
        return survey.reports().stream()
                .filter(report -> !withDefault.apply(report).equals(applied))
                .toList();
    }

    private Optional<HealthProblem> unrecorded() {
        if (!hasStreams || recorded != null || survey.isComplete(null)) return Optional.empty();
        if (survey.silentNodes().isEmpty())
            return problem(
                    RetentionCode.RETENTION_NOT_RECORDED,
                    Level.INFO,
                    "retention",
                    "The cluster has not recorded a retention, and expiry is paused for 10 minutes,"
                            + " because another coordinator may have a longer one",
                    "Start the other coordinators, wait, or run lynse retention set");
        String silent = String.join(", ", survey.silentNodes());
        return problem(
                RetentionCode.RETENTION_NOT_RECORDED,
                Level.INFO,
                silent,
                "The cluster has not recorded a retention, and expiry is paused until these nodes"
                        + " report theirs: "
                        + silent,
                "Start or upgrade those nodes, or run lynse retention set");
    }

    private Optional<HealthProblem> clockSkew() {
        long agreed = survey.agreedMillis();
        List<SettingsReport> skewed =
                survey.reports().stream()
                        .filter(report ->
                                Math.abs(report.clockMillis() - agreed)
                                        > RetentionClock.SKEW_MAX.toMillis())
                        .toList();
        if (skewed.isEmpty()) return Optional.empty();
        List<SettingsReport> others =
                survey.reports().stream().filter(report -> !skewed.contains(report)).toList();
        return problem(
                RetentionCode.CLOCK_SKEW,
                Level.WARNING,
                names(skewed),
                "Compared with %s, %s"
                        .formatted(
                                names(others),
                                describe(
                                        skewed,
                                        report ->
                                                "a clock that is "
                                                        + offset(report.clockMillis() - agreed))),
                "Correct the wrong clock, for example with NTP. Until then, it gives wrong times to"
                        + " events without a timestamp and to relative time ranges");
    }

    private Optional<HealthProblem> clockGap() {
        long gapMillis =
                survey.agreedMillis() - survey.retentionClockMillis().orElse(survey.agreedMillis());
        if (Math.abs(gapMillis) <= GAP_MAX.toMillis()) return Optional.empty();
        boolean ordinary = gapMillis > 0 && gapMillis <= settings().retention().toMillis();
        return problem(
                        RetentionCode.CLOCK_JUMP,
                        ordinary ? Level.INFO : Level.WARNING,
                        "retention",
                        "The wall clock shows %s, which is %s of the time that retention has reached. %s"
                                .formatted(
                                        Instant.ofEpochMilli(survey.agreedMillis()),
                                        offset(gapMillis).replace("behind", "short"),
                                        gapMillis > 0
                                                ? "The clock is wrong, or the data was offline."
                                                        + " Retention is catching up gradually, and"
                                                        + " deletes expired data as it does"
                                                : "The clock was set back, and expiry is delayed"),
                        "If the wall clock is wrong, correct it now. If it is right, wait")
                .map(problem ->
                        problem.withLastResort(
                                "To expire data by the wall clock at once, accept that" + " clock",
                                "lynse retention accept-clock"));
    }

    private static Optional<HealthProblem> problem(
            RetentionCode code, Level level, String subject, String cause, String action) {
        return Optional.of(HealthProblem.of(code, level, subject, List.of(), cause, action));
    }

    private static String offset(long millis) {
        return DurationText.rounded(Math.abs(millis)) + (millis > 0 ? " ahead" : " behind");
    }

    private static String names(List<SettingsReport> reports) {
        return reports.stream()
                .map(SettingsReport::node)
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private static String describe(
            List<SettingsReport> reports, Function<SettingsReport, String> value) {
        return reports.stream()
                .map(report -> report.node() + " has " + value.apply(report))
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /** Returns the {@code retention} object of the cluster status. */
    public Map<String, Object> toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put("retention", DurationText.exact(settings().retention()));
        json.put("partition_count", settings().partitionCount());
        json.put("recorded", recorded != null);
        json.put("rules", settings().rules().stream().map(RetentionStatus::ruleJson).toList());
        json.put(
                "ingest_rates",
                settings().ingestRates().stream().map(RetentionStatus::rateJson).toList());
        json.put(
                "nodes",
                survey.reports().stream()
                        .sorted(Comparator.comparing(SettingsReport::node))
                        .map(RetentionStatus::toJson)
                        .toList());
        json.put("silent_nodes", survey.silentNodes());
        json.put(
                "problems",
                problems().stream()
                        .map(each ->
                                new TreeMap<>(
                                        Map.of(
                                                "code",
                                                each.code(),
                                                "cause",
                                                each.cause(),
                                                "action",
                                                each.action())))
                        .toList());
        return json;
    }

    private static Map<String, Object> rateJson(IngestRate rate) {
        var json = new LinkedHashMap<String, Object>();
        json.put("stream", rate.pattern().text());
        json.put("ingest_bytes_per_second", rate.bytesPerSecond());
        return json;
    }

    /** Returns a rule as the API shows it. A limit that the rule does not set is null. */
    public static Map<String, @Nullable Object> ruleJson(RetentionRule rule) {
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("stream", rule.pattern().text());
        json.put(
                "retention",
                rule.retention() == null ? null : DurationText.exact(rule.retention()));
        json.put("max_size_bytes", rule.rawBytesMax());
        return json;
    }

    private static Map<String, @Nullable Object> toJson(SettingsReport report) {
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("node", report.node());
        json.put(
                "retention",
                report.retention() == null ? null : DurationText.exact(report.retention()));
        json.put("partition_count", report.partitionCount());
        json.put("clock", Instant.ofEpochMilli(report.clockMillis()).toString());
        return json;
    }
}
