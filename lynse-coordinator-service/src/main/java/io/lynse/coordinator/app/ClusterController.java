package io.lynse.coordinator.app;

import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaseController;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.OwnerController;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;

import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Serves {@code /cluster_info} and {@code /coordinator_status}, which only a coordinator has. */
@RestController
final class ClusterController {

    private final CoordinatorSettings settings;
    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private final LeaseController lease;
    private final OwnerController owners;

    ClusterController(
            CoordinatorSettings settings,
            MetadataAuthority authority,
            ClusterHealth health,
            LeaseController lease,
            OwnerController owners) {
        this.settings = settings;
        this.authority = authority;
        this.health = health;
        this.lease = lease;
        this.owners = owners;
    }

    @GetMapping("/cluster_info")
    Map<String, Object> clusterInfo(@RequestParam(defaultValue = "true") boolean tables) {
        return success(ClusterInfo.of(authority.image(), health, metadataProblems(), tables));
    }

    private List<Problem> metadataProblems() {
        var problems =
                new ArrayList<>(
                        MetadataStatusJson.degradedReasons(
                                authority.quorumHealth(), owners.status()));
        // If the local image may be stale, it does not prove that the owners' metadata is outdated
        // too.
        if (authority.quorumHealth().staleImageReason().isEmpty()) {
            health.outdatedMetadataReason(authority.image())
                    .ifPresent(
                            message ->
                                    problems.add(
                                            new Problem(
                                                    ProblemCode.METADATA_ROLLED_BACK, message)));
        }
        return problems;
    }

    @GetMapping("/coordinator_status")
    Map<String, Object> coordinatorStatus() {
        var params = new LinkedHashMap<String, @Nullable Object>();
        params.put("coordinator_id", settings.coordinatorId());
        params.put("coordinator_uri", settings.coordinatorUri());
        params.putAll(LeaseStatusJson.of(lease.status()));
        params.put(
                "metadata",
                MetadataStatusJson.of(
                        authority.quorumHealth(), owners.status(), authority.image(), settings));
        return success(params);
    }

    private static Map<String, Object> success(Map<String, ?> params) {
        return Map.of("status", "success", "params", params);
    }
}
