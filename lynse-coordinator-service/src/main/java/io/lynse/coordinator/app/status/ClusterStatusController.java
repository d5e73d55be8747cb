package io.lynse.coordinator.app.status;

import io.lynse.backend.status.MemorySummary;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.OwnerSupervisor;
import io.lynse.coordinator.metadata.StateDocument;
import io.lynse.coordinator.peer.PeerVersions;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.memory.MemoryPool;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.version.ProductVersion;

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
public final class ClusterStatusController {

    private final CoordinatorSettings settings;
    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private final LeaseElector lease;
    private final OwnerSupervisor owners;
    private final PeerVersions versions;

    public ClusterStatusController(
            CoordinatorSettings settings,
            MetadataAuthority authority,
            ClusterHealth health,
            LeaseElector lease,
            OwnerSupervisor owners,
            PeerVersions versions) {
        this.settings = settings;
        this.authority = authority;
        this.health = health;
        this.lease = lease;
        this.owners = owners;
        this.versions = versions;
    }

    @GetMapping("/cluster_info")
    @RoutePolicy(
            access = Access.MONITOR,
            traits = {Trait.EVERY_NODE, Trait.DURING_RESTORE})
    Map<String, Object> clusterInfo(
            @RequestParam(defaultValue = "true") boolean tables,
            @RequestParam(defaultValue = "true") boolean collections) {
        ClusterImage image = authority.image();
        var document = collections ? StateDocument.of(image, tables) : StateDocument.summary(image);
        return success(ClusterInfo.of(document, image, health, metadataProblems()));
    }

    public List<Problem> metadataProblems() {
        var problems =
                new ArrayList<>(
                        MetadataStatusJson.degradedReasons(
                                authority.quorumHealth(), owners.status()));
        // Report a rollback only if the local image is current. A stale image would also look older
        // than the shard groups.
        if (authority.quorumHealth().staleImageReason().isEmpty()) {
            health.outdatedMetadataReason(authority.image())
                    .map(message -> new Problem(ProblemCode.METADATA_ROLLED_BACK, message))
                    .ifPresent(problems::add);
        }
        return problems;
    }

    /** Returns the known versions of the other coordinators, by URI. */
    public Map<String, String> peerVersions() {
        return versions.of(lease.status().others());
    }

    @GetMapping("/coordinator_status")
    @RoutePolicy(
            access = Access.MONITOR,
            traits = {Trait.EVERY_NODE, Trait.DURING_RESTORE})
    Map<String, Object> coordinatorStatus() {
        var params = new LinkedHashMap<String, @Nullable Object>();
        params.put("coordinator_id", settings.coordinatorId());
        params.put("coordinator_uri", settings.coordinatorUri());
        params.put("version", ProductVersion.number());
        params.putAll(LeaseStatusJson.of(lease.status(), peerVersions()));
        params.put(
                "metadata",
                MetadataStatusJson.of(
                        authority.quorumHealth(), owners.status(), authority.image(), settings));
        MemorySummary.addTo(params, MemoryPool.ofThisProcess().usage());
        return success(params);
    }

    private static Map<String, Object> success(Map<String, ?> params) {
        return Map.of("status", "success", "params", params);
    }
}
