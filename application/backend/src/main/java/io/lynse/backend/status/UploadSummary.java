package io.lynse.backend.status;

import io.lynse.model.cluster.UploadReport;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The uploads of a whole cluster to the object store.
 *
 * @param groups the report of each shard group's primary
 * @param image the report on the cluster image, or null unless this process is the leader
 */
public record UploadSummary(
        String location, List<GroupUploads> groups, @Nullable UploadReport image) {

    /** The uploads of one shard group. */
    public record GroupUploads(String group, UploadReport report) {}

    public UploadSummary {
        groups = List.copyOf(groups);
    }

    public int pendingUploads() {
        return reports().mapToInt(UploadReport::pendingUploads).sum();
    }

    /** Returns the age of the oldest restore point, or null if one of them is not known. */
    public @Nullable Duration restorePointAge() {
        Duration oldest = Duration.ZERO;
        for (UploadReport report : reports().toList()) {
            Duration age = report.restorePointAge();
            if (age == null) return null;
            if (age.compareTo(oldest) > 0) oldest = age;
        }
        return oldest;
    }

    /** Returns the error of the first failing upload, or an empty string. */
    public String lastError() {
        return reports()
                .filter(UploadReport::isFailing)
                .map(UploadReport::lastError)
                .findFirst()
                .orElse("");
    }

    /** Adds the summary to the body of {@code /api/v1/cluster/status}. */
    public void addTo(Map<String, Object> status) {
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("location", location);
        json.put("restore_point_age_seconds", seconds(restorePointAge()));
        json.put("last_error", lastError());
        json.put("missing_objects", reports().mapToInt(UploadReport::missingObjects).sum());
        json.put("groups", groups.stream().map(UploadSummary::toJson).toList());
        status.put("pending_uploads", pendingUploads());
        status.put("object_store", json);
        if (!lastError().isEmpty()) status.replace("status", "healthy", "degraded");
    }

    private Stream<UploadReport> reports() {
        return Stream.concat(groups.stream().map(GroupUploads::report), Stream.ofNullable(image));
    }

    private static Map<String, @Nullable Object> toJson(GroupUploads group) {
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("group", group.group());
        json.put("pending_uploads", group.report().pendingUploads());
        json.put("restore_point_age_seconds", seconds(group.report().restorePointAge()));
        json.put("last_error", group.report().lastError());
        json.put("missing_objects", group.report().missingObjects());
        return json;
    }

    /** Rounds up, so that 0 means that the restore point lacks nothing. */
    private static @Nullable Long seconds(@Nullable Duration age) {
        return age == null ? null : Math.ceilDiv(age.toMillis(), 1000);
    }
}
