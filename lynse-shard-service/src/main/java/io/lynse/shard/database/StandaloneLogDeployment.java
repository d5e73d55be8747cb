package io.lynse.shard.database;

import io.lynse.backend.status.RestoreSummary;
import io.lynse.maintenance.retention.LogDeployment;
import io.lynse.maintenance.retention.LogSettingsPolicy;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.maintenance.retention.SettingsSurvey;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.stream.ReplicaStreams;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Keeps the log settings of a standalone node with its streams, so that every checkpoint and backup
 * has them. A cluster member has none.
 */
public final class StandaloneLogDeployment implements LogDeployment {
    private final NodeMembership membership;
    private final ReplicaStreams streams;
    private final StandaloneLogBackend backend;
    private final Supplier<Optional<RestoreSummary>> restores;
    private final @Nullable Duration ownRetention;
    private final BooleanSupplier expiresRows;
    private volatile boolean hasRecorded;
    private volatile boolean restoredNoEvents;

    /**
     * Creates the deployment.
     *
     * @param restores describes the restore that this process has run
     * @param ownRetention the retention in this node's configuration, or null if it sets none
     */
    public StandaloneLogDeployment(
            NodeMembership membership,
            ReplicaStreams streams,
            StandaloneLogBackend backend,
            Supplier<Optional<RestoreSummary>> restores,
            @Nullable Duration ownRetention,
            BooleanSupplier expiresRows) {
        this.membership = membership;
        this.streams = streams;
        this.backend = backend;
        this.restores = restores;
        this.ownRetention = ownRetention;
        this.expiresRows = expiresRows;
    }

    private boolean isStandalone() {
        return membership.state().persistent().assignment() == null;
    }

    @Override
    public @Nullable LogSettings recorded() {
        if (!isStandalone()) return null;
        RestoreSummary restore = hasRecorded ? null : restore().orElse(null);
        if (restore == null) return streams.logSettings();

        // Ingest reads the settings first, so this check precedes the first new event.
        boolean finished =
                restore.groups().stream().allMatch(RestoreSummary.RestoredGroup::restored);
        if (finished && !streams.hasStreams()) restoredNoEvents = true;
        LogSettings stored = streams.logSettings();
        return stored == null && restoredNoEvents
                ? null
                : LogSettingsPolicy.afterRestore(stored, ownRetention);
    }

    /** The partition count has no effect on a single shard, so it is not reported. */
    @Override
    public SettingsSurvey survey(Supplier<SettingsReport> own) {
        SettingsReport report = own.get();
        return SettingsSurvey.of(
                new SettingsReport(
                        report.node(),
                        report.retention(),
                        null,
                        report.clockMillis(),
                        report.retentionClockMillis()));
    }

    @Override
    public boolean hasStreams() {
        return isStandalone() && streams.hasStreams();
    }

    @Override
    public boolean expiresRows() {
        return isStandalone() && expiresRows.getAsBoolean();
    }

    @Override
    public boolean recordsAgreement(SettingsSurvey survey) {
        return hasStreams()
                && (survey.reports().getFirst().retention() != null || recorded() != null);
    }

    @Override
    public boolean isKnownEmpty() {
        return !hasStreams();
    }

    @Override
    public void record(LogSettings settings, Deadline deadline) {
        if (!settings.equals(streams.logSettings())) backend.record(settings, deadline);
        hasRecorded = true;
    }

    @Override
    public Optional<RestoreSummary> restore() {
        return restores.get();
    }

    @Override
    public List<QueryShard> shards() {
        return backend.shards();
    }
}
