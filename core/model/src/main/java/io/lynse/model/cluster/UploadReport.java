package io.lynse.model.cluster;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * The state of one writer's uploads to the object store.
 *
 * @param location the store's bucket and prefix, without secrets
 * @param pendingCheckpoints 1 if the restore point lacks a change or is not known, otherwise 0
 * @param pendingBlocks the sealed log blocks that are not in the store
 * @param restorePointAge the time since the oldest change that the restore point lacks, or zero if
 *     it lacks none; null if no restore point is known
 * @param lastError why the last upload failed; empty if it succeeded
 * @param claimRejected whether the claim of the data directory forbids changes to the store
 * @param missingObjects the objects of the restore point that were missing or had the wrong length
 *     at the last check
 */
public record UploadReport(
        String location,
        int pendingCheckpoints,
        int pendingBlocks,
        @Nullable Duration restorePointAge,
        String lastError,
        boolean claimRejected,
        int missingObjects) {

    /** Creates the report of a writer whose claim has not been rejected. */
    public UploadReport(
            String location,
            int pendingCheckpoints,
            int pendingBlocks,
            @Nullable Duration restorePointAge,
            String lastError) {
        this(location, pendingCheckpoints, pendingBlocks, restorePointAge, lastError, false, 0);
    }

    /** Returns the report of a process that has a store but is not the current writer. */
    public static UploadReport inactive(String location) {
        return new UploadReport(location, 0, 0, null, "");
    }

    /** Returns this report with the given error, unless it already has one. */
    public UploadReport orError(String error) {
        return isFailing()
                ? this
                : new UploadReport(
                        location,
                        pendingCheckpoints,
                        pendingBlocks,
                        restorePointAge,
                        error,
                        claimRejected,
                        missingObjects);
    }

    /** Returns this report with what the restore point has lost, unless that text is empty. */
    public UploadReport withLosses(int objects, String losses) {
        if (losses.isEmpty()) return this;
        // Zero would state that the store has every write.
        Duration age = Duration.ZERO.equals(restorePointAge) ? null : restorePointAge;
        return new UploadReport(
                        location,
                        pendingCheckpoints,
                        pendingBlocks,
                        age,
                        lastError,
                        claimRejected,
                        objects)
                .orError(losses);
    }

    /** Returns this report with a rejected claim. The reason replaces any other error. */
    public UploadReport withRejectedClaim(String reason) {
        return new UploadReport(
                location,
                pendingCheckpoints,
                pendingBlocks,
                restorePointAge,
                reason,
                true,
                missingObjects);
    }

    public int pendingUploads() {
        return pendingCheckpoints + pendingBlocks;
    }

    public boolean isFailing() {
        return !lastError.isEmpty();
    }
}
