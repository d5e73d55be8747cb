package io.lynse.coordinator.peer;

import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.model.cluster.CredentialStatus;
import io.lynse.task.TaskFailure;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.time.Instant;

/** The JSON form of a {@link SettingsReport}. A value that is null has no key. */
public final class SettingsReportJson {
    private SettingsReportJson() {}

    public static byte[] encode(SettingsReport report) {
        var out =
                JsonMapper.shared()
                        .createObjectNode()
                        .put("node", report.node())
                        .put("clock_millis", report.clockMillis());
        if (report.retention() != null) out.put("retention_millis", report.retention().toMillis());
        if (report.partitionCount() != null) out.put("partition_count", report.partitionCount());
        if (report.retentionClockMillis() != null)
            out.put("retention_clock_millis", report.retentionClockMillis());
        for (TaskFailure failure : report.taskFailures())
            out.withArray("task_failures")
                    .addObject()
                    .put("task", failure.task())
                    .put("exception", failure.exception());
        CredentialStatus credentials = report.credentials();
        out.put("keys_failure", credentials.keysFailure())
                .put("keys_fingerprint", credentials.keysFingerprint())
                .put("tls_failure", credentials.tlsFailure());
        if (credentials.imminentExpiry() != null)
            out.put("imminent_expiry_millis", credentials.imminentExpiry().toEpochMilli());
        return JsonMapper.shared().writeValueAsBytes(out);
    }

    /** Throws JacksonException if the body is not a report. */
    public static SettingsReport decode(byte[] body) {
        JsonNode in = JsonMapper.shared().readTree(body);
        return new SettingsReport(
                in.required("node").stringValue(),
                in.has("retention_millis")
                        ? Duration.ofMillis(in.path("retention_millis").longValue())
                        : null,
                in.has("partition_count") ? in.path("partition_count").intValue() : null,
                in.required("clock_millis").longValue(),
                in.has("retention_clock_millis")
                        ? in.path("retention_clock_millis").longValue()
                        : null,
                in.path("task_failures")
                        .valueStream()
                        .map(each ->
                                new TaskFailure(
                                        each.required("task").stringValue(),
                                        each.required("exception").stringValue()))
                        .toList(),
                new CredentialStatus(
                        in.path("keys_failure").asString(""),
                        in.path("keys_fingerprint").asString(""),
                        in.path("tls_failure").asString(""),
                        in.has("imminent_expiry_millis")
                                ? Instant.ofEpochMilli(
                                        in.path("imminent_expiry_millis").longValue())
                                : null));
    }
}
