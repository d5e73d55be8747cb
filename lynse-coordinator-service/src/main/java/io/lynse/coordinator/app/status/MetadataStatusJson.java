package io.lynse.coordinator.app.status;

import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.metadata.OwnersStatus;
import io.lynse.coordinator.metadata.QuorumHealth;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.status.Problem;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.cluster.RaftRole;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the {@code metadata} object of {@code /coordinator_status}.
 *
 * <p>In addition to LynseDB's keys, it has {@code decides}, {@code leader}, {@code
 * connected_owner}, {@code degraded_reasons}, {@code warnings}, {@code configured_owners} and
 * {@code cache_path}, and each owner has {@code node_id} and {@code role}. In {@code single} mode,
 * {@code owners} is a list of addresses and {@code owner_states} has the details.
 */
final class MetadataStatusJson {

    private MetadataStatusJson() {}

    static Map<String, @Nullable Object> of(
            QuorumHealth health,
            OwnersStatus status,
            ClusterImage image,
            CoordinatorSettings settings) {
        List<Map<String, @Nullable Object>> states =
                health.owners().stream().map(MetadataStatusJson::owner).toList();
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("mode", health.isReplicated() ? "replicated" : "single");
        json.put("replicated", health.isReplicated());
        json.put("owners", health.isReplicated() ? states : uris(health.addresses()));
        if (!health.isReplicated()) {
            json.put("owner_states", states);
            json.put("rpc_client", "grpc"); // LynseDB has this key only in single mode
        }
        json.put("owner_count", health.owners().size());
        json.put("healthy_owners", health.healthyCount());
        json.put("quorum", health.quorum());
        json.put("decides", health.hasQuorum());
        json.put(
                "leader",
                health.owners().stream()
                        .filter(owner -> owner.role() == RaftRole.LEADER)
                        .map(owner -> owner.address().uri())
                        .findFirst()
                        .orElse(null));
        json.put("connected_owner", health.followed() == null ? null : health.followed().uri());
        json.put("committed_version", image.metaEpoch());
        json.put(
                "degraded",
                status.isDegraded()
                        || health.rollback() != null
                        || health.healthyCount() < health.owners().size());
        ClusterInfo.putProblems(json, degradedReasons(health, status));
        json.put("warnings", status.warnings());
        json.put("configured_owners", uris(settings.owners()));
        json.put("cache_path", settings.statePath().toString());
        return json;
    }

    private static Map<String, @Nullable Object> owner(QuorumHealth.Owner owner) {
        var out = new LinkedHashMap<String, @Nullable Object>();
        out.put("uri", owner.address().uri());
        out.put("node_id", owner.node() == null ? null : owner.node().value());
        out.put("role", owner.role().toString());
        out.put("healthy", owner.isHealthy());
        out.put("version", owner.position());
        out.put("logical_version", owner.metaEpoch());
        out.put("error", owner.error());
        return out;
    }

    /**
     * Returns the metadata problems for {@code degraded_reasons}, here and in {@code
     * /cluster_info}.
     */
    static List<Problem> degradedReasons(QuorumHealth health, OwnersStatus status) {
        var reasons = new ArrayList<>(health.problems());
        reasons.addAll(status.problems());
        return reasons;
    }

    private static List<String> uris(List<NodeAddress> nodes) {
        return nodes.stream().map(NodeAddress::uri).toList();
    }
}
