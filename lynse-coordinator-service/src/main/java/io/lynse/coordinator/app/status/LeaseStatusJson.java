package io.lynse.coordinator.app.status;

import io.lynse.coordinator.lease.LeaseStatus;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Builds the lease part of {@code /coordinator_status}. In addition to LynseDB's keys, it has
 * {@code leads}, {@code other_coordinators} (those seen within one lease duration), and {@code
 * warning} if another process uses this coordinator's id.
 */
final class LeaseStatusJson {

    private LeaseStatusJson() {}

    static Map<String, @Nullable Object> of(LeaseStatus status, Map<String, String> versions) {
        var out = new LinkedHashMap<String, @Nullable Object>();
        out.put("role", status.role().toString());
        out.put("leads", status.isLeader());
        out.put("leader", status.leader() == null ? null : leader(status.leader()));
        out.put("lease_enabled", true);
        out.put(
                "other_coordinators",
                status.others().stream()
                        .map(other ->
                                Map.of(
                                        "id",
                                        other.process().coordinator(),
                                        "uri",
                                        other.uri(),
                                        "version",
                                        versions.getOrDefault(other.uri(), "")))
                        .toList());
        if (status.olderDuplicate() != null) {
            out.put(
                    "warning",
                    "another process with coordinator id "
                            + status.olderDuplicate().process().coordinator()
                            + " is running at "
                            + status.olderDuplicate().uri()
                            + ": this process serves requests but cannot become the leader while"
                            + " the other one runs; give each a unique --coordinator-id");
        }
        return out;
    }

    private static Map<String, Object> leader(LeaseStatus.Leader leader) {
        return Map.of(
                "format", "lynsedb-coordinator-lease",
                "version", 1,
                "leader_id", leader.id(),
                "leader_uri", leader.uri(),
                "lease_epoch", leader.epoch().value(),
                "updated_at", seconds(leader.updatedAt()),
                "expires_at", seconds(leader.expiresAt()));
    }

    private static double seconds(Instant at) {
        return at.toEpochMilli() / 1000.0;
    }
}
