package io.lynse.cli;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.TerminalText;
import io.lynse.text.Quantities;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs {@code lynse cluster set-replication-factor}, and prints the effect of the change. */
final class ReplicationFactorChange {

    private final LynseClient client;
    private final Consumer<String> out;

    ReplicationFactorChange(LynseClient client, Consumer<String> out) {
        this.client = client;
        this.out = out;
    }

    /**
     * Sends the request.
     *
     * @throws CommandFailedException if the change needs a confirmation, or the server lacks the
     *     route
     */
    void run(int factor, boolean confirmed, boolean dryRun) {
        JsonNode result;
        try {
            result =
                    client.call(
                            "/cluster/set-replication-factor",
                            Map.of(
                                    "replication_factor",
                                    factor,
                                    "confirm",
                                    confirmed,
                                    "dry_run",
                                    dryRun));
        } catch (HttpStatusException failure) {
            if (!failure.isUnknownRoute()) throw failure;
            throw new CommandFailedException(explainMissingRoute(), failure);
        }
        int previous = result.path("previous").asInt();
        if (previous == factor) {
            out.accept("The replication factor is already " + factor + ".");
        } else {
            out.accept("Replication factor: %d -> %d".formatted(previous, factor));
        }
        printMembers(result, factor);
        printTolerance(result, factor);
        if (result.path("changed").asBoolean()) {
            out.accept(
                    "The cluster changes its replicas in the background; follow it with lynse"
                            + " status.");
            out.accept(
                    "Also set cluster.replication_factor to %d on each node, because a restore uses that setting."
                            .formatted(factor));
        } else if (dryRun) {
            out.accept("Nothing was changed.");
        } else if (previous != factor) {
            throw new CommandFailedException("nothing was changed; add --yes to make the change");
        }
    }

    private void printMembers(JsonNode result, int factor) {
        printCount("Members to copy", result.path("members_added"), result.path("bytes_copied"));
        printCount("Members to delete", result.path("members_removed"), result.path("bytes_freed"));
        int nodes = result.path("ingest_nodes").asInt();
        if (nodes < factor) {
            out.accept(
                    "Too few nodes: the factor needs %d ingest nodes, but the cluster has %d. The groups grow when you add nodes."
                            .formatted(factor, nodes));
        }
        List<String> withoutSpace =
                result.path("groups_without_space").valueStream().map(JsonNode::asString).toList();
        if (!withoutSpace.isEmpty()) {
            out.accept(
                    "Too little disk space for the new members of "
                            + TerminalText.escape(String.join(", ", withoutSpace))
                            + ". Add a node or free disk space.");
        }
        if (result.path("fits").asBoolean() && result.path("members_added").asInt() > 0) {
            out.accept("The copies fit on the disks of the %d ingest nodes.".formatted(nodes));
        }
    }

    private void printCount(String label, JsonNode members, JsonNode bytes) {
        if (members.asInt() == 0) return;
        out.accept(
                "%s: %d (%s)"
                        .formatted(label, members.asInt(), Quantities.binarySize(bytes.asLong())));
    }

    private void printTolerance(JsonNode result, int factor) {
        int previous = result.path("previous_min_active_members").asInt();
        int next = result.path("min_active_members").asInt();
        int target = result.path("target_min_active_members").asInt();
        String minimum =
                "min_active_members: " + (next == previous ? next : previous + " -> " + next);
        if (target > next) {
            minimum += ", and %d once every group has %d in-sync members".formatted(target, target);
        } else if (next == 1 && factor > 1) {
            minimum +=
                    ", so a write can be acknowledged with one copy. To require two, run: lynse"
                            + " cluster set-min-active-members 2";
        }
        out.accept(minimum);
        out.accept(
                "Node failures that a complete group tolerates for writes: "
                        + result.path("node_failures_tolerated").asInt());
        out.accept(
                "Disk losses that a complete group tolerates for its data: "
                        + result.path("disk_losses_tolerated").asInt());
    }

    private String explainMissingRoute() {
        JsonNode cluster =
                client.getIfPresent("/cluster_info?tables=false&collections=false").path("params");
        if (cluster.has("topology")) {
            JsonNode leader = client.getIfPresent("/coordinator_status").at("/params/leader");
            return "%s or the leader %s runs a version without changes of the replication factor; upgrade every node"
                    .formatted(
                            client.base(),
                            TerminalText.escape(leader.path("leader_id").asString("")));
        }
        if (cluster.has("shard_groups")) {
            return "a cluster from cluster.json has no replication factor. Change each shard group"
                    + " with 'lynse cluster add-replica GROUP URI' or 'lynse cluster"
                    + " remove-replica GROUP URI', and the minimum with 'lynse cluster"
                    + " set-min-active-members N'.";
        }
        return client.base()
                + " is not a coordinator or an equal node. Check --url. A standalone node has no"
                + " replicas: start a cluster with 'lynse server', and copy the data into it with"
                + " 'lynse cluster adopt'.";
    }
}
