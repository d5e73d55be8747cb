package io.lynse.maintenance.retention;

import io.lynse.model.cluster.CredentialStatus;
import io.lynse.task.TaskFailure;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;

/**
 * One node's own settings, clocks, failing background tasks and credential status. A node's file
 * stands for its flags and variables too.
 *
 * @param retention null if the file does not set it
 * @param partitionCount null if the file does not set it
 * @param clockMillis the wall clock, in Unix time
 * @param retentionClockMillis the node's {@link RetentionClock}, or null if it has none yet
 */
public record SettingsReport(
        String node,
        @Nullable Duration retention,
        @Nullable Integer partitionCount,
        long clockMillis,
        @Nullable Long retentionClockMillis,
        List<TaskFailure> taskFailures,
        CredentialStatus credentials) {

    public SettingsReport {
        taskFailures = List.copyOf(taskFailures);
    }

    /** Creates a report of only the settings and clocks. */
    public SettingsReport(
            String node,
            @Nullable Duration retention,
            @Nullable Integer partitionCount,
            long clockMillis,
            @Nullable Long retentionClockMillis) {
        this(
                node,
                retention,
                partitionCount,
                clockMillis,
                retentionClockMillis,
                List.of(),
                CredentialStatus.UNKNOWN);
    }

    /**
     * Returns this report with the wall clock advanced by the report's age. The retention clock may
     * run slower, so it stays.
     */
    public SettingsReport after(Duration age) {
        return new SettingsReport(
                node,
                retention,
                partitionCount,
                clockMillis + age.toMillis(),
                retentionClockMillis,
                taskFailures,
                credentials);
    }
}
