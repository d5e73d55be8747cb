package io.lynse.wire;

import io.lynse.model.cluster.UploadReport;
import io.lynse.wire.v1.UploadStatus;

import java.time.Duration;

/** Converts an {@link UploadReport} to and from its message. */
public final class UploadWire {
    private UploadWire() {}

    public static UploadStatus message(UploadReport report) {
        var message =
                UploadStatus.newBuilder()
                        .setLocation(report.location())
                        .setPendingCheckpoints(report.pendingCheckpoints())
                        .setPendingBlocks(report.pendingBlocks())
                        .setLastError(report.lastError())
                        .setMissingObjects(report.missingObjects())
                        .setClaimRejected(report.claimRejected());
        Duration age = report.restorePointAge();
        if (age != null) message.setRestorePointAgeMillis(age.toMillis());
        return message.build();
    }

    public static UploadReport report(UploadStatus message) {
        return new UploadReport(
                message.getLocation(),
                message.getPendingCheckpoints(),
                message.getPendingBlocks(),
                message.hasRestorePointAgeMillis()
                        ? Duration.ofMillis(message.getRestorePointAgeMillis())
                        : null,
                message.getLastError(),
                message.getClaimRejected(),
                message.getMissingObjects());
    }
}
