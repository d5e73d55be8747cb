package io.lynse.cli;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;
import io.lynse.cli.client.TargetConverter;
import io.lynse.cli.client.TerminalText;
import io.lynse.cli.status.ReshardingText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** Starts, cancels or finishes the resharding of a collection. */
@Command(
        name = "reshard",
        description =
                "Changes the number of shard groups of a collection while it is in use, and waits"
                        + " until the new shards serve it.",
        sortOptions = false)
final class ReshardCommand implements Callable<Integer> {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    enum OutputFormat {
        TEXT,
        JSON;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private ClusterCommand cluster;

    @Parameters(
            paramLabel = "DATABASE/COLLECTION",
            converter = TargetConverter.class,
            description = "the collection, or one of its aliases")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Target target;

    @Option(names = "--shards", paramLabel = "N", description = "the new number of shard groups")
    private @Nullable Integer shards;

    @Option(
            names = "--dry-run",
            description = "only show the groups, and the estimate of disk space and memory")
    private boolean dryRun;

    @Option(names = "--force", description = "start without the estimate")
    private boolean force;

    @Option(names = "--cancel", description = "cancel a resharding that has not switched")
    private boolean cancel;

    @Option(
            names = "--finish",
            description = "after the switch, drop the old shards without the grace period")
    private boolean finish;

    @Option(
            names = "--repair",
            description = "fill and open the shards that a recovery has left incomplete")
    private boolean repair;

    @Option(names = "--accept-data-loss", description = "repair even if rows may be missing")
    private boolean acceptDataLoss;

    @Option(
            names = "--discard-old-shards",
            description = "if rows may be missing, repair without the remaining old shards")
    private boolean discardOldShards;

    @Option(
            names = {"--detach", "--no-wait"},
            description = "return as soon as the cluster has accepted the command")
    private boolean detach;

    @Option(
            names = {"--output", "--format"},
            paramLabel = "FORMAT",
            description = "text, or json with the progress on standard error; default text")
    private OutputFormat format = OutputFormat.TEXT;

    @Override
    public Integer call() throws InterruptedException {
        validate();
        try (LynseClient client = cluster.connect()) {
            JsonNode result =
                    shards != null ? start(client, shards) : repair ? repair(client) : end(client);
            if (format == OutputFormat.JSON)
                TerminalText.println(spec.commandLine().getOut(), result.toString());
            return result.path("obstacles").isEmpty() ? 0 : 1;
        }
    }

    private void validate() {
        int actions =
                (shards != null ? 1 : 0) + (cancel ? 1 : 0) + (finish ? 1 : 0) + (repair ? 1 : 0);
        if (actions != 1)
            throw usage("give exactly one of --shards, --cancel, --finish and --repair");
        if (!repair && (acceptDataLoss || discardOldShards))
            throw usage("--accept-data-loss and --discard-old-shards apply only to --repair");
        if (shards == null && (dryRun || force))
            throw usage("--dry-run and --force apply only to --shards");
        if (dryRun && (force || detach))
            throw usage("--dry-run cannot be combined with --force or --detach");
    }

    private JsonNode start(LynseClient client, int count) throws InterruptedException {
        Map<String, Object> body = LynseClient.requestBody(target);
        body.putAll(Map.of("shards", count, "dry_run", dryRun, "force", force));
        JsonNode plan = post(client, ReshardMonitor.PATH, body);
        String name = ReshardingText.name(plan);
        String width = ReshardingText.shards(plan.path("to_shards"));
        if (plan.path("switched").asBoolean(false)) {
            report(name + " already has " + width);
            return plan;
        }
        String groups =
                plan.path("groups")
                        .valueStream()
                        .map(JsonNode::asString)
                        .collect(Collectors.joining(" "));
        report(
                (dryRun ? "would reshard " : "resharding ")
                        + ReshardingText.change(plan)
                        + ": "
                        + groups);
        if (dryRun) {
            ReshardingText.estimate(plan).forEach(this::report);
            plan.path("obstacles").forEach(each -> report("obstacle: " + each.asString("")));
            return plan;
        }
        report("The cluster does the work, also if this command ends. To stop it, use --cancel.");
        if (detach) return plan;
        JsonNode switched = monitor(client, plan).awaitSwitch(count);
        report(name + " has " + width + ". The old shards are dropped after a grace period.");
        return switched;
    }

    private JsonNode repair(LynseClient client) {
        Map<String, Object> body = LynseClient.requestBody(target);
        body.putAll(
                Map.of("accept_data_loss", acceptDataLoss, "discard_old_shards", discardOldShards));
        JsonNode result = post(client, ReshardMonitor.PATH + "/repair", body);
        String name = ReshardingText.name(result);
        report(
                result.path("groups").isEmpty()
                        ? name + " has no incomplete shard"
                        : "repairing "
                                + name
                                + "; lynse status reports shard_incomplete until the shards are"
                                + " open");
        return result;
    }

    private JsonNode end(LynseClient client) throws InterruptedException {
        String path = ReshardMonitor.PATH + (cancel ? "/cancel" : "/finish");
        JsonNode result = post(client, path, LynseClient.requestBody(target));
        String name = ReshardingText.name(result);
        String width = ReshardingText.shards(result.path("shards"));
        if (!result.path("changed").asBoolean(false)) {
            report(name + " is not being resharded, and has " + width);
        } else if (detach) {
            report((cancel ? "cancelling" : "finishing") + " the resharding of " + name);
        } else if (cancel) {
            monitor(client, result).awaitCancellation();
            report("the resharding of " + name + " is cancelled, and the collection has " + width);
        } else {
            monitor(client, result).awaitFinish();
            report("the resharding of " + name + " is complete, and the collection has " + width);
        }
        return result;
    }

    /** Every command can be repeated, so an unknown outcome is retried. A refusal is not. */
    private static JsonNode post(LynseClient client, String path, Map<String, Object> body) {
        try {
            return client.callWithRetry(
                    path,
                    body,
                    failure -> failure.isRetryableIfIdempotent() && !failure.isTemporary());
        } catch (HttpStatusException failure) {
            if (!failure.isUnknownRoute()) throw failure;
            JsonNode leader = client.getIfPresent("/coordinator_status").at("/params/leader");
            String nodes =
                    leader.has("leader_uri")
                            ? client.base()
                                    + " or its leader "
                                    + leader.path("leader_uri").asString("")
                            : client.base().toString();
            throw new CommandFailedException(
                    TerminalText.escape(nodes)
                            + " runs a version without resharding; upgrade every node, or check"
                            + " --url",
                    failure);
        }
    }

    /** The response names the collection, also if the request has named an alias. */
    private ReshardMonitor monitor(LynseClient client, JsonNode response) {
        var resolved =
                new Target(
                        response.path("database_name").asString(""),
                        response.path("collection_name").asString(""));
        return new ReshardMonitor(client, resolved, POLL_INTERVAL, this::report);
    }

    private void report(String line) {
        boolean text = format == OutputFormat.TEXT;
        TerminalText.println(
                text ? spec.commandLine().getOut() : spec.commandLine().getErr(), line);
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
