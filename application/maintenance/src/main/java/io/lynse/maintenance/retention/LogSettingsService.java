package io.lynse.maintenance.retention;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.backend.status.RestoreSummary;
import io.lynse.config.settings.LogApiSettings;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.CredentialStatus;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.StreamPattern;
import io.lynse.model.request.Deadline;
import io.lynse.task.PeriodicTask;
import io.lynse.task.TaskFailure;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Runs {@link LogSettingsPolicy} and {@link RetentionClock} on one node. Every node surveys the
 * others and keeps a clock, so that it can stamp events, report problems and take over as the
 * leader. Thread-safe.
 */
public final class LogSettingsService implements ActiveLogSettings, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LogSettingsService.class);
    private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STORE_INTERVAL = Duration.ofMinutes(1);
    private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Every coordinator must have the start of the time slices before an entry with that time
     * arrives.
     */
    private static final Duration SLICES_DELAY = Duration.ofMinutes(1);

    private record TimedSurvey(SettingsSurvey survey, long nanos) {}

    private final LogDeployment deployment;
    private final String node;
    private final LogApiSettings own;
    private final Supplier<CredentialStatus> credentials;
    private final RetentionClockFile file;
    private final PeriodicTask task =
            new PeriodicTask("lynse-log-settings", SURVEY_INTERVAL, this::runOnce);
    private volatile TimedSurvey latest;
    private volatile @Nullable RetentionClock clock;
    private volatile boolean updatedWithStreams;

    private final ReentrantLock lock = new ReentrantLock();

    @GuardedBy("lock")
    private long advancedNanos = System.nanoTime();

    @GuardedBy("lock")
    private Deadline nextStore = Deadline.after(Duration.ZERO);

    @GuardedBy("lock")
    private String lastFailure = "";

    /**
     * Surveys the nodes once, so that no event is stamped by an unchecked clock.
     *
     * @param node the name of this node
     */
    public LogSettingsService(
            LogDeployment deployment,
            String node,
            LogApiSettings own,
            Supplier<CredentialStatus> credentials,
            Path clockFile) {
        this.deployment = deployment;
        this.node = node;
        this.own = own;
        this.credentials = credentials;
        file = new RetentionClockFile(clockFile);
        clock = file.read();
        latest = new TimedSurvey(deployment.survey(this::report), System.nanoTime());
    }

    public void start() {
        task.start();
    }

    public SettingsReport report() {
        RetentionClock known = clock;
        return new SettingsReport(
                node,
                own.retention(),
                own.partitionCount(),
                System.currentTimeMillis(),
                known == null ? null : known.millis(),
                PeriodicTask.failures(),
                credentials.get());
    }

    @Override
    public LogSettings current() {
        return LogSettingsPolicy.current(deployment.recorded(), latest.survey());
    }

    @Override
    public long arrivalMillis() {
        TimedSurvey last = latest;
        return RetentionClock.arrivalMillis(
                last.survey(),
                System.currentTimeMillis(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last.nanos()));
    }

    /** Returns the time by which alert rules run. Never blocks. */
    public AgreedTime agreedTime() {
        TimedSurvey last = latest;
        return AgreedTime.of(
                last.survey(),
                System.currentTimeMillis(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last.nanos()));
    }

    /** A backup or a restart right after the first event must find the settings and the clock. */
    @Override
    public void onEventsStored() {
        if (!updatedWithStreams) update();
    }

    /**
     * Returns the arrival time before which the blocks of all streams expire. It is 0 if none may
     * expire, or if there are rules.
     */
    public long cutoffMillis() {
        SettingsSurvey survey = latest.survey();
        RetentionClock known = clock;
        LogSettings recorded = deployment.recorded();
        if (known == null || (recorded != null && !recorded.rules().isEmpty())) return 0;
        return LogSettingsPolicy.retentionForExpiry(recorded, survey)
                .map(retention -> known.cutoffMillis(survey, retention))
                .orElse(0L);
    }

    /**
     * Returns the plan for the present time. It is empty without rules, or if nothing may expire.
     */
    Optional<RetentionPlan> rulePlan() {
        SettingsSurvey survey = latest.survey();
        RetentionClock known = clock;
        LogSettings recorded = deployment.recorded();
        if (known == null || recorded == null || recorded.rules().isEmpty())
            return Optional.empty();
        return LogSettingsPolicy.retentionForExpiry(recorded, survey)
                .map(retention -> plan(recorded, retention, known, survey));
    }

    private static RetentionPlan plan(
            LogSettings settings, Duration retention, RetentionClock clock, SettingsSurvey survey) {
        return new RetentionPlan(
                settings.withRetentionOfFiles(retention),
                clock.cutoffMillis(survey, Duration.ZERO));
    }

    /** Returns the time by which rows expire. It is empty if no row may expire yet. */
    public Optional<Instant> rowExpiryTime() {
        RetentionClock known = clock;
        if (known == null || !deployment.expiresRows()) return Optional.empty();
        return Optional.of(
                Instant.ofEpochMilli(known.cutoffMillis(latest.survey(), Duration.ZERO)));
    }

    /** Returns the failing background tasks of this node and of the surveyed ones, by node. */
    public Map<String, List<TaskFailure>> taskFailures() {
        var byNode = new TreeMap<String, List<TaskFailure>>();
        latest.survey().reports().forEach(each -> byNode.put(each.node(), each.taskFailures()));
        // The survey is stale if its own task fails.
        byNode.put(node, PeriodicTask.failures());
        return byNode;
    }

    /** Returns the credential status of this node and of the surveyed ones, by node. */
    public Map<String, CredentialStatus> credentials() {
        var byNode = new TreeMap<String, CredentialStatus>();
        latest.survey().reports().forEach(each -> byNode.put(each.node(), each.credentials()));
        byNode.put(node, credentials.get());
        return byNode;
    }

    public RetentionStatus status() {
        return new RetentionStatus(deployment.recorded(), latest.survey(), deployment.hasStreams());
    }

    /**
     * The effect of a command.
     *
     * @param previous the retention before the command
     */
    public record Change(Duration previous, Duration retention, ExpiryPreview deletion) {}

    /**
     * Previews a command, and executes it if it is confirmed.
     *
     * @param retention the new retention, or null to keep it
     * @param acceptsClock whether the retention clock moves to the wall clocks' time at once
     */
    public Change change(
            @Nullable Duration retention,
            boolean acceptsClock,
            boolean confirmed,
            Deadline deadline) {
        SettingsSurvey survey = refresh();
        RetentionClock known = clock;
        var after =
                known == null || acceptsClock
                        ? new RetentionClock(survey.agreedMillis(), 0)
                        : known;
        Duration previous = current().retention();
        Duration next = retention == null ? previous : retention;
        var change =
                new Change(
                        previous,
                        next,
                        ExpiryPreview.read(
                                deployment::shards,
                                plan(current(), next, after, survey),
                                deadline));
        if (!confirmed) return change;
        if (acceptsClock || next.compareTo(previous) < 0) change.deletion().requireComplete();

        lock.lock();
        try {
            LogSettings recorded = deployment.recorded();
            LogSettings settings =
                    retention == null
                            ? LogSettingsPolicy.current(recorded, survey)
                            : LogSettingsPolicy.commanded(recorded, survey, retention);
            deployment.record(
                    acceptsClock ? settings.withAcceptedClock(survey.agreedMillis()) : settings,
                    deadline);
        } finally {
            lock.unlock();
        }
        return change;
    }

    /** The effect of a command on the rule and the ingest rate of one pattern. */
    public record RuleChange(LogSettings before, LogSettings after, ExpiryPreview deletion) {}

    /**
     * Previews the change of a pattern's rule or ingest rate, and makes it if it is confirmed.
     *
     * @param edit returns the changed settings; it is called more than once
     */
    public RuleChange changeRule(
            StreamPattern pattern,
            UnaryOperator<LogSettings> edit,
            boolean confirmed,
            Deadline deadline) {
        SettingsSurvey survey = refresh();
        LogSettings before = current();
        LogSettings after = edited(survey, edit);
        RetentionClock now =
                Objects.requireNonNullElse(clock, new RetentionClock(survey.agreedMillis(), 0));
        var change =
                new RuleChange(
                        before,
                        after,
                        ExpiryPreview.read(
                                deployment::shards,
                                plan(after, after.retention(), now, survey),
                                deadline));
        if (!confirmed) return change;
        if (!before.rules().equals(after.rules())
                && LogSettingsPolicy.mayDeleteMore(before, after, pattern))
            change.deletion().requireComplete();
        lock.lock();
        try {
            // The settings are read again, so that a concurrent change is not undone.
            deployment.record(edited(survey, edit), deadline);
        } finally {
            lock.unlock();
        }
        return change;
    }

    private LogSettings edited(SettingsSurvey survey, UnaryOperator<LogSettings> edit) {
        LogSettings recorded = deployment.recorded();
        // A rule is recorded with the default retention, and a silent node may have a longer one.
        if (recorded == null && !survey.isComplete(null)) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "the default retention is not recorded, because a node has not reported"
                                + " its own; start or upgrade all nodes, or run lynse retention set"
                                + " first"));
        }
        LogSettings after = edit.apply(LogSettingsPolicy.current(recorded, survey));
        if (Math.max(after.rules().size(), after.ingestRates().size()) > LogSettings.RULES_MAX) {
            throw new LynseException(
                    LynseError.invalid(
                            "stream",
                            "stream: the limit of "
                                    + LogSettings.RULES_MAX
                                    + " rules is reached; remove a rule, or use a pattern"));
        }
        return after;
    }

    private void runOnce() {
        refresh();
        update();
    }

    private SettingsSurvey refresh() {
        SettingsSurvey survey = deployment.survey(this::report);
        latest = new TimedSurvey(survey, System.nanoTime());
        return survey;
    }

    private void update() {
        lock.lock();
        try {
            if (task.isClosed()) return;
            boolean hasStreams = deployment.hasStreams();
            SettingsSurvey survey = latest.survey();
            advanceClock(survey, hasStreams);
            if (deployment.recordsAgreement(survey)) recordChanges(survey);
            if (hasStreams) updatedWithStreams = true;
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private void recordChanges(SettingsSurvey survey) {
        LogSettings recorded = deployment.recorded();
        LogSettings next = LogSettingsPolicy.change(recorded, survey).orElse(recorded);
        if (next == null) return;
        if (deployment.isKnownEmpty()) next = LogSettingsPolicy.beforeFirstEvent(next, survey);
        RetentionClock known = clock;
        if (known != null) next = known.recordIn(next, survey);
        if (!next.equals(recorded)) {
            record(next);
        } else if (next.slicedFromMillis() == 0 && deployment.isReadyForSlices()) {
            record(next.withSlicedFrom(survey.agreedMillis() + SLICES_DELAY.toMillis()));
        }
    }

    @GuardedBy("lock")
    private void advanceClock(SettingsSurvey survey, boolean hasStreams) {
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - advancedNanos);
        advancedNanos += TimeUnit.MILLISECONDS.toNanos(elapsedMillis);
        LogSettings recorded = deployment.recorded();
        RetentionClock before = clock;
        // Until data can expire, the wall clock may still be corrected without any delay.
        if (before == null && !hasStreams && !deployment.expiresRows()) return;
        RetentionClock next =
                before == null
                        ? RetentionClock.start(recorded, survey, restoredMillis()).orElse(null)
                        : before.advance(recorded, survey, elapsedMillis);
        if (next == null) return;
        clock = next;
        if (nextStore.passed()
                || before == null
                || before.acceptedMillis() != next.acceptedMillis()) {
            file.write(next);
            nextStore = Deadline.after(STORE_INTERVAL);
        }
    }

    private @Nullable Long restoredMillis() {
        return deployment.restore().stream()
                .flatMap(restore -> restore.groups().stream())
                .map(RestoreSummary.RestoredGroup::completeUntil)
                .filter(Objects::nonNull)
                .map(Instant::toEpochMilli)
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    @GuardedBy("lock")
    private void record(LogSettings settings) {
        try {
            deployment.record(settings, Deadline.after(RECORD_TIMEOUT));
            lastFailure = "";
            log.atInfo()
                    .addKeyValue("retention", DurationText.exact(settings.retention()))
                    .addKeyValue("partition_count", settings.partitionCount())
                    .log("log settings recorded");
        } catch (LynseException failed) {
            String reason = failed.error().message();
            if (!reason.equals(lastFailure))
                log.atInfo()
                        .addKeyValue("reason", reason)
                        .log("log settings not recorded yet; will retry");
            lastFailure = reason;
        }
    }

    @Override
    public void close() {
        task.close();
        lock.lock();
        try {
            RetentionClock known = clock;
            if (known != null) file.write(known);
        } finally {
            lock.unlock();
        }
    }
}
