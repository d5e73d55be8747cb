package io.lynse.cli;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.LynseUnreachable;
import io.lynse.cli.status.NodeSummary;

import tools.jackson.databind.JsonNode;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Polls the cluster status and prints progress until a draining node has no member and no vote. */
final class DrainMonitor {

    /** Consecutive failed polls that end the wait. Allows time for a restart or an election. */
    static final int FAILED_POLLS_MAX = 60;

    /**
     * Consecutive polls that must show the node as not draining. A single poll may reach a node
     * with outdated metadata.
     */
    static final int CANCELLED_POLLS_MIN = 10;

    /** Consecutive polls that must show that the vote cannot move. Allows time for a restart. */
    static final int BLOCKED_POLLS_MIN = 30;

    private final LynseClient client;
    private final String name;
    private final Duration interval;
    private final PrintWriter out;

    DrainMonitor(LynseClient client, String name, Duration interval, PrintWriter out) {
        this.client = client;
        this.name = name;
        this.interval = interval;
        this.out = out;
    }

    /**
     * Returns when the node hosts nothing. There is no timeout, because a move takes as long as its
     * data needs.
     *
     * @throws CommandFailedException if the drain is cancelled, the vote cannot move, or the status
     *     stays unavailable
     */
    void await() throws InterruptedException {
        List<String> printed = List.of();
        int cancelledPolls = 0;
        int blockedPolls = 0;
        while (true) {
            JsonNode status = poll();
            JsonNode node =
                    status.path("nodes")
                            .valueStream()
                            .filter(each -> name.equals(each.path("id").asString("")))
                            .findFirst()
                            .orElse(null);
            if (node == null) {
                print(List.of(name + " is no longer a node of the cluster"));
                return;
            }
            if (isDrained(node)) {
                print(
                        List.of(
                                name
                                        + " is drained. To remove the node, stop it and run: lynse"
                                        + " cluster forget "
                                        + name));
                return;
            }
            cancelledPolls = node.path("state").asString("").equals("up") ? cancelledPolls + 1 : 0;
            if (cancelledPolls >= CANCELLED_POLLS_MIN) {
                throw new CommandFailedException(
                        "the drain of "
                                + name
                                + " was cancelled, and the node still hosts data. To continue, run"
                                + " the command again.");
            }
            blockedPolls = node.has("drain_blocked") ? blockedPolls + 1 : 0;
            if (blockedPolls >= BLOCKED_POLLS_MIN) {
                throw new CommandFailedException(
                        "the drain of "
                                + name
                                + " cannot finish: "
                                + node.path("drain_blocked").asString("")
                                + " Then run the command again.");
            }
            List<String> progress = progress(node, status);
            if (!progress.equals(printed)) print(progress);
            printed = progress;
            Thread.sleep(interval);
        }
    }

    /** A server that does not report voters does not report {@code drained} either. */
    private static boolean isDrained(JsonNode node) {
        if (node.has("voter")) return node.path("drained").asBoolean(false);
        return node.path("primaries").asInt(-1) == 0 && node.path("replicas").asInt(-1) == 0;
    }

    private List<String> progress(JsonNode node, JsonNode status) {
        var lines = new ArrayList<String>();
        lines.add(
                "%s (%s): primaries %s, replicas %s"
                        .formatted(
                                name,
                                node.path("state").asString("?"),
                                node.path("primaries"),
                                node.path("replicas")));
        if (node.path("voter").asBoolean(false))
            lines.add("  moving the metadata vote; keep the node running");
        for (JsonNode move : status.path("moves")) lines.add("  " + NodeSummary.move(move));
        return lines;
    }

    private JsonNode poll() throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.clusterStatus()
                        .filter(status -> !status.path("nodes").isEmpty())
                        .orElseThrow(() -> statusUnavailable("the server does not list its nodes"));
            } catch (HttpStatusException failure) {
                // A load balancer returns 502 while the node behind it restarts.
                boolean isTransient = failure.isRetryableIfIdempotent() || failure.isBadGateway();
                if (!isTransient || attempt == FAILED_POLLS_MAX) {
                    throw statusUnavailable(String.valueOf(failure.getMessage()));
                }
            } catch (LynseUnreachable failure) {
                if (attempt == FAILED_POLLS_MAX) {
                    throw statusUnavailable(String.valueOf(failure.getMessage()));
                }
            }
            Thread.sleep(interval);
        }
    }

    private CommandFailedException statusUnavailable(String cause) {
        return new CommandFailedException(
                "cannot read the progress of the drain of "
                        + name
                        + ": "
                        + cause
                        + ". The drain continues. Check it with lynse status, or run the command"
                        + " again with the --url of another node.");
    }

    private void print(List<String> lines) {
        lines.forEach(out::println);
        out.flush();
    }
}
