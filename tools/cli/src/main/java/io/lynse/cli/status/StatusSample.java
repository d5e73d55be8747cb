package io.lynse.cli.status;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.LynseUnreachable;
import io.lynse.model.cluster.HostedUri;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The responses of one server to the status routes. A route that the server lacks is a missing
 * node.
 *
 * @param info the {@code params} of {@code /cluster_info}, which a standalone node lacks
 * @param status the {@code data} of {@code /api/v1/cluster/status}
 * @param health the {@code data} of {@code /api/v1/cluster/health}, which older servers lack
 * @param standaloneVersion the version of a standalone node, or an empty string
 * @param coordinator the {@code params} of {@code /coordinator_status}, in a cluster of shard nodes
 * @param reshardings the running reshardings, with their progress if the leader has responded
 * @param indexBuilds the entries of {@code /api/v1/collections} whose index is being built
 */
record StatusSample(
        JsonNode info,
        JsonNode status,
        JsonNode health,
        String standaloneVersion,
        JsonNode coordinator,
        JsonNode reshardings,
        List<JsonNode> indexBuilds) {

    /**
     * The warnings that degrade the status, but do not make the restart of a node less safe. The
     * CLI holds this list, so that it also applies to older servers. Only release 0.7.0 degrades
     * the status for a warning about capacity.
     */
    private static final Set<String> RESTART_SAFE_WARNINGS =
            Set.of(
                    "alert_delivery_failed",
                    "alert_rule_failed",
                    "capacity_near_limit",
                    "certificate_expiring",
                    "partition_count_mismatch",
                    "retention_mismatch");

    static StatusSample fetch(LynseClient client) {
        JsonNode missing = MissingNode.getInstance();
        JsonNode info =
                client.getIfPresent("/cluster_info?tables=false&collections=false").path("params");
        JsonNode status = client.clusterStatus().orElse(missing);
        if (!info.isObject() && !status.isObject()) {
            throw new CommandFailedException(
                    client.base()
                            + " has neither /cluster_info nor /api/v1/cluster/status. Set --url to"
                            + " a coordinator, an equal node or a standalone node.");
        }
        JsonNode health = client.getIfPresent("/api/v1/cluster/health").path("data");
        JsonNode self = info.isObject() ? missing : client.getIfPresent("/health");
        JsonNode coordinator =
                info.isObject() && !status.has("moves")
                        ? client.getIfPresent("/coordinator_status").path("params")
                        : missing;
        return new StatusSample(
                info,
                status,
                health,
                self.at("/data/version").asString(""),
                coordinator,
                reshardings(
                        client,
                        status), // Listing the collections would wait for the groups that are down.
                health.path("status").asString("").equals("down")
                        ? List.of()
                        : indexBuilds(client));
    }

    /** The status must also work while the collections cannot be listed. */
    private static List<JsonNode> indexBuilds(LynseClient client) {
        try {
            return client.getIfPresent("/api/v1/collections?unready=true")
                    .at("/data/collections")
                    .valueStream()
                    .filter(each -> each.path("index_state").asString("").equals("building"))
                    .toList();
        } catch (HttpStatusException | LynseUnreachable unavailable) {
            return List.of();
        }
    }

    /** Describes how far a rollback can go, unless the server does not report it. */
    List<String> upgradeLines() {
        JsonNode upgrade = status.path("upgrade");
        if (!upgrade.isObject()) return List.of();
        String oldest =
                "oldest release that can run: " + upgrade.path("oldest_release").asString("?");
        return List.of(
                upgrade.path("finalized").asBoolean(false)
                        ? oldest
                        : oldest + "; finalization pending (lynse cluster finalize-upgrade)");
    }

    /** Describes each index build in one line. The caller escapes the text. */
    List<String> indexBuildLines() {
        return indexBuilds.stream().map(StatusSample::indexBuildLine).toList();
    }

    private static String indexBuildLine(JsonNode collection) {
        String line =
                "indexing %s/%s"
                        .formatted(
                                collection.path("database").asString("?"),
                                collection.path("name").asString("?"));
        if (!collection.hasNonNull("unindexed_rows")) return line;
        return String.format(
                Locale.ROOT,
                "%s: %,d of %,d rows are not indexed yet",
                line,
                collection.path("unindexed_rows").asLong(0),
                collection.path("rows").asLong(0));
    }

    /** Only the leader knows the progress, and the status must also work without a leader. */
    private static JsonNode reshardings(LynseClient client, JsonNode status) {
        JsonNode local = status.path("reshardings");
        if (local.isEmpty()) return local;
        try {
            JsonNode listed = client.getIfPresent("/cluster/reshard").at("/params/reshardings");
            return listed.isArray() ? listed : local;
        } catch (HttpStatusException | LynseUnreachable noLeader) {
            return local;
        }
    }

    boolean isStandalone() {
        return !info.isObject();
    }

    /** Returns whether the cluster consists of equal nodes. No other layout reports moves. */
    boolean hasEqualNodes() {
        return status.has("moves");
    }

    /**
     * The routes respond at different moments, so the level is healthy only if all of them agree.
     */
    HealthLevel level() {
        HealthLevel diagnosed = diagnosedLevel();
        if (diagnosed != HealthLevel.HEALTHY) return diagnosed;
        return showsFault() ? HealthLevel.DEGRADED : HealthLevel.HEALTHY;
    }

    /** Returns whether the status is degraded only by warnings that do not endanger a restart. */
    boolean isDegradedButRestartable() {
        List<JsonNode> causes = problems().stream().filter(StatusSample::affectsStatus).toList();
        return diagnosedLevel() == HealthLevel.DEGRADED
                && !showsFault()
                && !causes.isEmpty()
                && causes.stream().allMatch(StatusSample::isRestartSafe);
    }

    private static boolean isRestartSafe(JsonNode problem) {
        return problem.path("severity").asString("").equals("warning")
                && RESTART_SAFE_WARNINGS.contains(problem.path("code").asString(""));
    }

    private boolean showsFault() {
        return groups().stream().anyMatch(group -> group.level() != HealthLevel.HEALTHY)
                || status.path("nodes").valueStream().anyMatch(StatusSample::isDownWithMembers);
    }

    /**
     * Returns the groups that are receiving replicas and have fewer in-sync members than the
     * replication factor. That does not affect {@link #level}.
     */
    List<String> groupsAwaitingReplicas() {
        List<JsonNode> copying =
                problems().stream()
                        .filter(problem ->
                                problem.path("code").asString("").equals("replica_copying"))
                        .flatMap(problem -> problem.path("groups").valueStream())
                        .toList();
        int factor = status.path("replication_factor").asInt(1);
        return info.path("shard_groups")
                .valueStream()
                .filter(group -> copying.contains(group.path("name")))
                .filter(group -> inSyncMembers(group) < factor)
                .map(group -> group.path("name").asString("?"))
                .toList();
    }

    private static long inSyncMembers(JsonNode group) {
        return 1
                + group.path("replicas")
                        .valueStream()
                        .filter(replica -> replica.path("state").asString("").equals("active"))
                        .count();
    }

    private static boolean isDownWithMembers(JsonNode node) {
        return node.path("state").asString("").equals("down")
                && node.path("primaries").asInt(0) + node.path("replicas").asInt(0) > 0;
    }

    private HealthLevel diagnosedLevel() {
        if (health.has("status")) return HealthLevel.of(health.path("status").asString(""));
        HealthLevel reported = HealthLevel.of(status.path("status").asString("healthy"));
        if (groups().stream().anyMatch(group -> group.level() == HealthLevel.DOWN)) {
            return HealthLevel.DOWN;
        }
        boolean hasProblem = problems().stream().anyMatch(StatusSample::affectsStatus);
        return reported == HealthLevel.HEALTHY && hasProblem ? HealthLevel.DEGRADED : reported;
    }

    /** Returns the problems in the format of the health route, also if the server lacks it. */
    List<JsonNode> problems() {
        if (health.has("status")) return health.path("problems").valueStream().toList();
        var problems = new ArrayList<JsonNode>();
        JsonNode reasons = info.path("degraded_reasons");
        for (int i = 0; i < reasons.size(); i++) {
            String code = info.path("degraded_codes").path(i).asString("");
            problems.add(
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("code", code)
                            .put(
                                    "severity",
                                    code.equals("metadata_not_replicated") ? "info" : "warning")
                            .put("cause", reasons.path(i).asString("")));
        }
        return problems;
    }

    /** Servers up to release 0.7.0 omit the key. Only their {@code info} has no effect. */
    static boolean affectsStatus(JsonNode problem) {
        return problem.path("affects_status")
                .asBoolean(!problem.path("severity").asString("").equals("info"));
    }

    /** Returns the nodes of the status route, each with a {@code version}, which may be null. */
    List<JsonNode> nodes() {
        var versions = new HashMap<String, String>();
        for (JsonNode group : info.path("shard_groups")) {
            for (JsonNode member : group.path("nodes")) {
                String release = member.path("release").asString("");
                if (!release.isEmpty()) {
                    versions.put(nodeName(member.path("uri").asString("")), release);
                }
            }
        }
        var nodes = new ArrayList<JsonNode>();
        for (JsonNode node : status.path("nodes")) {
            String version = versions.getOrDefault(node.path("id").asString(""), standaloneVersion);
            ObjectNode copy = JsonNodeFactory.instance.objectNode();
            node.forEachEntry(copy::set);
            nodes.add(copy.put("version", version.isEmpty() ? null : version));
        }
        return nodes;
    }

    /**
     * Returns the live coordinators, each with a {@code uri} and a {@code version}, which may be
     * null.
     */
    List<JsonNode> coordinators() {
        if (!coordinator.isObject()) return List.of();
        var all = new ArrayList<JsonNode>(List.of(coordinator(coordinator, "coordinator_uri")));
        coordinator.path("other_coordinators").forEach(other -> all.add(coordinator(other, "uri")));
        return all;
    }

    private static JsonNode coordinator(JsonNode entry, String uriKey) {
        String version = entry.path("version").asString("");
        ObjectNode json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("uri", entry.path(uriKey).asString(""))
                        .put("version", version.isEmpty() ? null : version);
        return entry.has("memory") ? json.set("memory", entry.get("memory")) : json;
    }

    List<GroupCondition> groups() {
        return info.path("shard_groups")
                .valueStream()
                .map(group -> GroupCondition.of(group, this::nodeName, plannedTargets(group)))
                .toList();
    }

    /** Returns whether a member is being added for a move or for a higher replication factor. */
    boolean isPlannedCopy(JsonNode group, String memberUri) {
        return plannedTargets(group).contains(nodeName(memberUri));
    }

    private List<String> plannedTargets(JsonNode group) {
        return status.path("moves")
                .valueStream()
                .filter(move -> move.path("group").equals(group.path("name")))
                .filter(move -> List.of("move", "add").contains(move.path("kind").asString("")))
                .map(move -> move.path("to").asString(""))
                .toList();
    }

    /** Returns the document that {@code --output json} prints. */
    ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("status", level().label());
        json.putArray("problems").addAll(problems());
        json.putArray("nodes").addAll(nodes());
        json.putArray("coordinators").addAll(coordinators());
        json.putArray("groups").addAll(groups().stream().map(GroupCondition::toJson).toList());
        json.putArray("moves").addAll(status.path("moves").valueStream().toList());
        json.putArray("reshardings").addAll(reshardings.valueStream().toList());
        json.putArray("reshard_suggestions")
                .addAll(status.path("reshard_suggestions").valueStream().toList());
        json.putArray("index_builds").addAll(indexBuilds);
        json.put("collection_count", isStandalone() ? null : collectionCount());
        for (String key :
                List.of(
                        "replication_factor",
                        "index_count",
                        "events",
                        "pending_uploads",
                        "object_store",
                        "restore",
                        "upgrade")) {
            json.set(key, status.get(key));
        }
        return json;
    }

    /** Returns the name of the equal node that hosts a member, or else the member's URI. */
    private String nodeName(String memberUri) {
        Optional<String> address = HostedUri.parse(memberUri).map(HostedUri::address);
        if (address.isEmpty()) return memberUri;
        return status.path("nodes")
                .valueStream()
                .filter(node -> node.path("address").asString("").equals(address.get()))
                .map(node -> node.path("id").asString(memberUri))
                .findFirst()
                .orElse(memberUri);
    }

    /** Servers up to release 0.6.0 list the collections instead of counting them. */
    int collectionCount() {
        return info.path("collection_count").asInt(info.path("collections").size());
    }
}
