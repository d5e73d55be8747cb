package io.lynse.maintenance.retention;

import io.lynse.backend.status.RestoreSummary;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A standalone node or a cluster, as {@link LogSettingsService} uses it. Thread-safe. */
public interface LogDeployment {
    /** Returns the recorded settings, or null if there are none. Never blocks. */
    @Nullable LogSettings recorded();

    /** Collects the reports of all nodes. Blocks for a few seconds at most. */
    SettingsSurvey survey(Supplier<SettingsReport> own);

    /** Returns whether an event was ever stored. */
    boolean hasStreams();

    /**
     * Returns whether a collection has an {@code expire_field} or an {@code expiry_hold}. Returns
     * false while a backup is restored, because the retention clock must start at the time of the
     * backup.
     */
    boolean expiresRows();

    /** Returns whether every shard has reported that no event was ever stored. */
    boolean isKnownEmpty();

    /** Returns whether this process records what the nodes' files agree on. */
    boolean recordsAgreement(SettingsSurvey survey);

    /**
     * Returns whether entries with content ids are in use, and every process can route them by time
     * slices.
     */
    default boolean isReadyForSlices() {
        return false;
    }

    /** Records the settings durably, or throws LynseException. */
    void record(LogSettings settings, Deadline deadline);

    /** Returns the restore that gave this process its data, if it ran since the process started. */
    Optional<RestoreSummary> restore();

    List<QueryShard> shards();
}
