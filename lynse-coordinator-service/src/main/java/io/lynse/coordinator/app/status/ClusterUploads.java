package io.lynse.coordinator.app.status;

import io.lynse.backend.status.UploadSummary;
import io.lynse.backend.status.UploadSummary.GroupUploads;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.UploadReport;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Combines the upload reports of the members and of this coordinator. */
public final class ClusterUploads {
    private ClusterUploads() {}

    /** Returns the summary, or empty if no process of the cluster has an object store. */
    static Optional<UploadSummary> summary(ClusterImage image, ClusterHealth health) {
        return location(image, health).map(location -> summary(image, health, location));
    }

    private static UploadSummary summary(
            ClusterImage image, ClusterHealth health, String location) {
        var groups = new ArrayList<GroupUploads>();
        for (ShardGroupImage group : image.groups().values()) {
            UploadReport report =
                    report(health, group.primary())
                            .map(primary -> primaryUploads(group, primary, location))
                            .orElse(UploadReport.inactive(location));
            groups.add(new GroupUploads(group.id().value(), report));
        }
        UploadReport own =
                health.imageUploads()
                        .filter(report -> !report.equals(UploadReport.inactive(location)))
                        .orElse(null);
        return new UploadSummary(location, groups, own);
    }

    private static UploadReport primaryUploads(
            ShardGroupImage group, NodeReport primary, String location) {
        UploadReport uploads = primary.uploads();
        if (uploads != null) return uploads;
        return new UploadReport(
                location, 1, 0, null, group.primary().uri() + " has no object store");
    }

    /** Returns the failing uploads, and the processes that lack the cluster's object store. */
    public static List<Problem> problems(ClusterImage image, ClusterHealth health) {
        String location = location(image, health).orElse(null);
        if (location == null) return List.of();
        var problems = new ArrayList<Problem>();
        check("this coordinator", health.imageUploads().orElse(null), location, problems);
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                String name = member.uri() + " of shard group " + group.id();
                report(health, member)
                        .ifPresent(report -> check(name, report.uploads(), location, problems));
            }
        }
        return problems;
    }

    private static void check(
            String name, @Nullable UploadReport report, String location, List<Problem> problems) {
        if (report == null || !report.location().equals(location)) {
            String actual = report == null ? "has no object store" : "uses " + report.location();
            problems.add(
                    new Problem(
                            ProblemCode.OBJECT_STORE_NOT_CONFIGURED,
                            "%s %s, but other nodes use %s; give every node the same object store settings"
                                    .formatted(name, actual, location)));
        } else if (report.isFailing()) {
            problems.add(
                    new Problem(
                            ProblemCode.UPLOAD_FAILING,
                            name + " cannot upload to the object store: " + report.lastError()));
        }
    }

    private static Optional<String> location(ClusterImage image, ClusterHealth health) {
        return health.imageUploads()
                .or(() -> firstMemberUploads(image, health))
                .map(UploadReport::location);
    }

    private static Optional<UploadReport> firstMemberUploads(
            ClusterImage image, ClusterHealth health) {
        return image.groups().values().stream()
                .flatMap(group -> group.members().stream())
                .flatMap(member -> report(health, member).map(NodeReport::uploads).stream())
                .findFirst();
    }

    /** Ignores the last report of an unhealthy node, because that report is outdated. */
    private static Optional<NodeReport> report(ClusterHealth health, MemberImage member) {
        return health.node(member.uri()).filter(NodeStatus::isHealthy).map(NodeStatus::report);
    }
}
