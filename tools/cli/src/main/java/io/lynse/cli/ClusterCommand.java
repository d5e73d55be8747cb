package io.lynse.cli;

import io.lynse.cli.adopt.Adoption;
import io.lynse.cli.adopt.AdoptionPrinter;
import io.lynse.cli.adopt.Endpoint;
import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.TerminalText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;

import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Operator commands for a running cluster. Each subcommand except {@code adopt} sends one {@code
 * POST /cluster/<command>} request to a coordinator.
 */
@Command(
        name = "cluster",
        description = "Administers a running cluster.",
        subcommands = ReshardCommand.class)
final class ClusterCommand implements Runnable {

    /** Allows time for a new metadata owner to receive all metadata before it can vote. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    /** Allows time for an index build. */
    private static final Duration ADOPTION_CALL_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration DRAIN_POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RESTORE_POLL_INTERVAL = Duration.ofSeconds(1);

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Mixin private final ConnectionOptions connection = new ConnectionOptions();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given");
    }

    @Command(
            name = "change-owners",
            description =
                    "Sets the shard nodes that store the cluster metadata. Specify an odd number of"
                            + " nodes, such as 1, 3 or 5.")
    int changeOwners(
            @Parameters(
                            paramLabel = "URI",
                            arity = "1..*",
                            description = "http://HOST:PORT of a shard node")
                    List<String> owners) {
        return post("change-owners", Map.of("owners", owners));
    }

    @Command(
            name = "add-group",
            description =
                    "Adds a shard group of empty nodes. New collections use it, and reshard"
                            + " spreads an existing collection over it.")
    int addGroup(
            @Parameters(
                            index = "0",
                            paramLabel = "NAME",
                            description = "the name of the new shard group")
                    String name,
            @Parameters(
                            index = "1",
                            paramLabel = "PRIMARY",
                            description = "http://HOST:PORT of the primary")
                    String primary,
            @Parameters(
                            index = "2..*",
                            arity = "0..*",
                            paramLabel = "REPLICA",
                            description = "http://HOST:PORT of a replica")
                    @Nullable List<String> replicas) {
        return post(
                "add-group",
                Map.of(
                        "name",
                        name,
                        "primary",
                        primary,
                        "replicas",
                        replicas == null ? List.of() : replicas));
    }

    @Command(
            name = "set-min-active-members",
            description =
                    "Sets how many members of a shard group must be in sync (active) for the group"
                            + " to accept writes. Applies to all groups.")
    int setMinActiveMembers(
            @Parameters(paramLabel = "N", description = "at least 1; includes the primary")
                    int minActiveMembers) {
        return post("set-min-active-members", Map.of("min_active_members", minActiveMembers));
    }

    @Command(
            name = "set-replication-factor",
            description =
                    "Shows the effect of another number of members per shard group, and sets it."
                            + " Requires a cluster of equal nodes.")
    int setReplicationFactor(
            @Parameters(paramLabel = "N", description = "from 1 to 9; includes the primary")
                    int factor,
            @Option(
                            names = "--yes",
                            description =
                                    "also set a factor that is lower, or that does not fit the"
                                            + " nodes")
                    boolean confirmed,
            @Option(names = "--dry-run", description = "only show the effect") boolean dryRun) {
        try (var client = connect()) {
            new ReplicationFactorChange(client, this::print).run(factor, confirmed, dryRun);
            return 0;
        }
    }

    @Command(
            name = "finalize-upgrade",
            description =
                    "Enables all formats of this release on a cluster or a standalone node."
                            + " Afterwards, a rollback is impossible.")
    int finalizeUpgrade() {
        try (var client = connect()) {
            JsonNode result = client.call("/cluster/finalize-upgrade", Map.of());
            print(
                    "The upgrade %s finalized. The oldest release that can run is %s."
                            .formatted(
                                    result.path("changed").asBoolean() ? "is" : "was already",
                                    TerminalText.escape(
                                            result.path("oldest_release").asString("?"))));
            return 0;
        } catch (HttpStatusException failure) {
            if (!failure.isUnknownRoute()) throw failure;
            throw new CommandFailedException(
                    connection.url()
                            + " runs a release without finalize-upgrade. Upgrade every node first.",
                    failure);
        }
    }

    @Command(
            name = "discard-shard",
            description = "Deletes a shard that lynse status reports as shard_unknown.")
    int discardShard(
            @Parameters(paramLabel = "GROUP", description = "the shard group's name") String group,
            @Parameters(paramLabel = "ID", description = "the shard's collection id") long id,
            @Option(
                            names = "--accept-data-loss",
                            description = "delete the rows; without it, only name their collection")
                    boolean lossAccepted) {
        return post(
                "discard-shard",
                Map.of("group", group, "collection_id", id, "accept_data_loss", lossAccepted));
    }

    @Command(
            name = "resume-uploads",
            description =
                    "Replaces a shard group's restore point with the primary's data, even if the"
                            + " restore point has writes that the primary lacks.")
    int resumeUploads(
            @Parameters(paramLabel = "GROUP", description = "the shard group's name")
                    String group) {
        return post("resume-uploads", Map.of("group", group));
    }

    @Command(
            name = "switchover",
            description =
                    "Makes an in-sync (active) replica the primary of its shard group, without"
                            + " failing requests.")
    int switchover(
            @Parameters(paramLabel = "GROUP", description = "the shard group's name") String group,
            @Option(
                            names = "--to",
                            paramLabel = "URI",
                            description =
                                    "http://HOST:PORT of the new primary; default: the in-sync"
                                            + " replica with the longest log")
                    @Nullable String to) {
        return post(
                "switchover",
                to == null ? Map.of("group", group) : Map.of("group", group, "to", to));
    }

    @Command(
            name = "add-replica",
            description =
                    "Adds an empty node to a shard group as a replica. The replica joins the"
                            + " in-sync set when it has caught up.")
    int addReplica(
            @Parameters(paramLabel = "GROUP", description = "the shard group's name") String group,
            @Parameters(paramLabel = "URI", description = "http://HOST:PORT of the node")
                    String uri) {
        return post("add-replica", Map.of("group", group, "uri", uri));
    }

    @Command(name = "remove-replica", description = "Removes a replica from a shard group.")
    int removeReplica(
            @Parameters(paramLabel = "GROUP", description = "the shard group's name") String group,
            @Parameters(paramLabel = "URI", description = "http://HOST:PORT of the replica")
                    String uri) {
        return post("remove-replica", Map.of("group", group, "uri", uri));
    }

    @Command(
            name = "mark-stale",
            description =
                    "Removes a replica from the in-sync set until it has caught up. Meanwhile"
                            + " writes do not wait for it, and it is not promoted automatically.")
    int markStale(
            @Parameters(paramLabel = "GROUP", description = "the shard group's name") String group,
            @Parameters(paramLabel = "URI", description = "http://HOST:PORT of the replica")
                    String uri) {
        return post("mark-stale", Map.of("group", group, "uri", uri));
    }

    @Command(
            name = "rebuild",
            description =
                    "Replaces a replica's data with a checkpoint of its primary. The replica then"
                            + " rejoins the in-sync set automatically.")
    int rebuild(
            @Parameters(paramLabel = "GROUP", description = "the shard group's name") String group,
            @Parameters(paramLabel = "URI", description = "http://HOST:PORT of the replica")
                    String uri) {
        return post("rebuild", Map.of("group", group, "uri", uri));
    }

    @Command(
            name = "move",
            description = "Records a new address for a member that kept its data directory.")
    int move(
            @Parameters(paramLabel = "GROUP", description = "the shard group's name") String group,
            @Parameters(paramLabel = "OLD_URI", description = "the member's old http://HOST:PORT")
                    String from,
            @Parameters(paramLabel = "NEW_URI", description = "the member's new http://HOST:PORT")
                    String to) {
        return post("move", Map.of("group", group, "from", from, "to", to));
    }

    @Command(
            name = "force-promote",
            description =
                    "Promotes a member even if it may lack acknowledged writes. Without"
                            + " --accept-data-loss, only reports what could be lost.")
    int forcePromote(
            @Parameters(paramLabel = "GROUP", description = "the shard group's name") String group,
            @Parameters(
                            paramLabel = "URI",
                            description = "http://HOST:PORT of the member to promote")
                    String to,
            @Option(
                            names = "--accept-data-loss",
                            description =
                                    "perform the promotion, even if acknowledged writes are lost")
                    boolean acceptDataLoss) {
        return post(
                "force-promote",
                Map.of("group", group, "to", to, "accept_data_loss", acceptDataLoss));
    }

    @Command(
            name = "restore-group",
            description =
                    "Restores a shard group that has lost every replica from the object store, and"
                            + " waits until it has a primary.")
    int restoreGroup(
            @Parameters(paramLabel = "GROUP", description = "the shard group's name") String group,
            @Option(
                            names = "--accept-data-loss",
                            description =
                                    "also restore if a member is unreachable or corrupt, and"
                                        + " discard its data; or if the checkpoint may predate a"
                                        + " resharding")
                    boolean acceptDataLoss)
            throws InterruptedException {
        try (var client = connect()) {
            new RestoreMonitor(client, group, RESTORE_POLL_INTERVAL, spec.commandLine().getOut())
                    .run(acceptDataLoss);
            return 0;
        }
    }

    @Command(
            name = "drain",
            description =
                    "Moves all primaries and replicas off a node, and waits until the node hosts"
                            + " nothing. Requires a cluster of equal nodes.")
    int drain(
            @Parameters(paramLabel = "NODE", description = "the node's cluster.node_id")
                    String node,
            @Option(names = "--no-wait", description = "start the drain and return immediately")
                    boolean noWait,
            @Option(
                            names = "--cancel",
                            description = "end the drain, so that the node receives replicas again")
                    boolean cancel)
            throws InterruptedException {
        try (var client = connect()) {
            if (cancel) {
                postNodeCommand(client, "drain", Map.of("node", node, "cancel", true));
                print("drain of " + node + " cancelled");
                return 0;
            }
            postNodeCommand(client, "drain", Map.of("node", node));
            print(
                    "draining "
                            + node
                            + ". To cancel, run: lynse cluster drain "
                            + node
                            + " --cancel");
            if (!noWait) {
                new DrainMonitor(client, node, DRAIN_POLL_INTERVAL, spec.commandLine().getOut())
                        .await();
            }
            return 0;
        }
    }

    @Command(
            name = "forget",
            description = "Removes a node that is down for good from a cluster of equal nodes.")
    int forget(
            @Parameters(paramLabel = "NODE", description = "the node's cluster.node_id")
                    String node) {
        try (var client = connect()) {
            postNodeCommand(client, "forget", Map.of("node", node));
            print(node + " removed from the cluster");
            return 0;
        }
    }

    @Command(
            name = "adopt",
            description =
                    "Copies the collections and log streams of a standalone node or of another"
                            + " cluster into the cluster, and verifies the counts. If it is"
                            + " interrupted, run it again to resume.")
    int adopt(
            @Parameters(
                            paramLabel = "URI",
                            description =
                                    "http://HOST:PORT of the source, which is not modified: a"
                                            + " standalone node, or any coordinator of a cluster")
                    URI source,
            @Option(
                            names = {"--source-key", "--node-key"},
                            paramLabel = "KEY",
                            description = "the source's API key, if required")
                    @Nullable String sourceKey) {
        CommandLine line = spec.commandLine();
        if (!List.of("http", "https")
                        .contains(String.valueOf(source.getScheme()).toLowerCase(Locale.ROOT))
                || source.getHost() == null) {
            throw new ParameterException(
                    line.getSubcommands().get("adopt"),
                    "URI must have the form http://HOST:PORT or https://HOST:PORT");
        }
        try (var from = endpoint("source", source, sourceKey);
                var to =
                        endpoint(
                                "destination",
                                connection.uri(spec.commandLine()),
                                connection.key(spec.commandLine()))) {
            new Adoption(from, to, new AdoptionPrinter(line.getOut(), line.getErr())).run();
            return 0;
        }
    }

    private Endpoint endpoint(String side, URI server, @Nullable String key) {
        return new Endpoint(
                side,
                new LynseClient(
                        server,
                        key,
                        ADOPTION_CALL_TIMEOUT,
                        connection.tls(spec.commandLine(), server)),
                new LogsClient(server, key, connection.tls(spec.commandLine(), server)));
    }

    LynseClient connect() {
        return connection.connect(spec.commandLine(), CALL_TIMEOUT);
    }

    private int post(String command, Map<String, Object> body) {
        try (var client = connect()) {
            print(client.runOperatorCommand(command, body));
            return 0;
        }
    }

    /** Sends a command that only a cluster of equal nodes supports. */
    private void postNodeCommand(LynseClient client, String command, Map<String, Object> body) {
        try {
            client.runOperatorCommand(command, body);
        } catch (HttpStatusException failure) {
            if (!failure.isUnknownRoute()) throw failure;
            throw new CommandFailedException(
                    connection.url()
                            + " does not support cluster "
                            + command
                            + ", which requires nodes started with lynse server. Check --url. In a"
                            + " cluster started from cluster.json, use add-replica, switchover and"
                            + " remove-replica.",
                    failure);
        }
    }

    private void print(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
