package io.lynse.coordinator.app.status;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.http.app.ClusterIdentity;
import io.lynse.http.app.ServiceInfo;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CoordinatorImage;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Provides a coordinator's responses on the unauthenticated routes, always in the success envelope.
 *
 * <p>The coordinator is ready once it has probed every group, even if some are down. Otherwise a
 * load balancer would cut clients off from all groups when one fails. {@code /cluster_info} shows
 * an unavailable group, and so does the error of each request that needs it.
 */
public final class CoordinatorInfo implements ServiceInfo {

    private final String coordinatorId;
    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private final BooleanSupplier restoring;

    public CoordinatorInfo(
            String coordinatorId,
            MetadataAuthority authority,
            ClusterHealth health,
            BooleanSupplier restoring) {
        this.restoring = restoring;
        this.coordinatorId = coordinatorId;
        this.authority = authority;
        this.health = health;
    }

    @Override
    public Map<String, Object> root() {
        return envelope(Map.of("message", "LynseDB cluster coordinator"));
    }

    @Override
    public Map<String, Object> health() {
        return envelope(Map.of("status", "healthy"));
    }

    @Override
    public ClusterIdentity identity() {
        ClusterImage image = authority.image();
        var addresses = new HashMap<String, String>();
        for (CoordinatorImage coordinator : image.coordinators().values()) {
            addresses.put(
                    coordinator.process().coordinator(),
                    coordinator.uri().replaceAll("^[a-z]+://|/$", ""));
        }
        return new ClusterIdentity(coordinatorId, image.clusterId(), addresses);
    }

    @Override
    public boolean isDegraded() {
        return !authority.quorumHealth().hasQuorum()
                || !ClusterProblems.of(authority.image(), health).isEmpty();
    }

    @Override
    public Readiness readiness() {
        if (restoring.getAsBoolean()) {
            return new Readiness(
                    false,
                    envelope(
                            Map.of(
                                    "status",
                                    "not_ready",
                                    "reason",
                                    "the cluster is being restored from the object store")));
        }
        return authority.image().openGroupIds().stream()
                .filter(group -> health.group(group).isEmpty())
                .findFirst()
                .map(group ->
                        new Readiness(
                                false,
                                envelope(
                                        Map.of(
                                                "status",
                                                "not_ready",
                                                "reason",
                                                "shard group "
                                                        + group
                                                        + " has not been probed yet"))))
                .orElseGet(() -> new Readiness(true, envelope(Map.of("status", "ready"))));
    }

    private static Map<String, Object> envelope(Map<String, Object> params) {
        return Map.of("status", "success", "params", params);
    }
}
