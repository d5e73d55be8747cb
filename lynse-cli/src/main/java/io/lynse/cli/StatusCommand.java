package io.lynse.cli;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;

import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Prints the cluster status that a coordinator or a standalone node reports. */
@Command(
        name = "status",
        description =
                "Shows the shard groups, their members and the collections of a cluster. For equal"
                        + " nodes, also shows each node and the replica moves in progress. With an"
                        + " object store, also shows the uploads.")
final class StatusCommand implements Callable<Integer> {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description =
                    "the URL of a coordinator, an equal node or a standalone node; default"
                            + " ${DEFAULT-VALUE}")
    @SuppressWarnings("NullAway.Init") // picocli sets it, by default from DefaultPort
    private URI url;

    @Option(
            names = "--api-key",
            paramLabel = "KEY",
            defaultValue = "${env:LYNSE_API_KEY}",
            description = "the coordinator's API key, if required (LYNSE_API_KEY)")
    private @Nullable String apiKey;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    @Override
    public Integer call() {
        try (var client = new LynseClient(url, apiKey, CALL_TIMEOUT)) {
            boolean clustered = printClusterInfo(client);
            Optional<JsonNode> status = client.clusterStatus();
            if (!clustered) {
                print(List.of(standaloneLine(status.orElseThrow(this::noStatusRoute))));
            }
            // Only equal nodes report moves. In other layouts, the table would add nothing.
            status.filter(data -> data.has("moves"))
                    .map(NodeSummary::lines)
                    .ifPresent(this::printSection);
            status.map(ObjectStoreSummary::lines).ifPresent(this::printSection);
            return 0;
        }
    }

    /** Returns false if the server is not a coordinator. */
    private boolean printClusterInfo(LynseClient client) {
        try {
            print(ClusterSummary.lines(client.clusterInfo()));
            return true;
        } catch (HttpStatusException failure) {
            if (failure.isNotFound()) return false;
            throw failure;
        }
    }

    private static String standaloneLine(JsonNode status) {
        return "single node %s, %s, indexes: %d"
                .formatted(
                        status.path("nodes").path(0).path("id").asString("?"),
                        status.path("status").asString("?"),
                        status.path("index_count").asLong(0));
    }

    private CommandFailedException noStatusRoute() {
        return new CommandFailedException(
                url
                        + " returned HTTP 404 for /cluster_info and /api/v1/cluster/status; check"
                        + " --url");
    }

    private void printSection(List<String> lines) {
        if (lines.isEmpty()) return;
        out().println();
        print(lines);
    }

    private void print(List<String> lines) {
        PrintWriter out = out();
        lines.forEach(out::println);
        out.flush();
    }

    private PrintWriter out() {
        if (spec == null) {
            throw new IllegalStateException("picocli did not inject the command spec");
        }
        return spec.commandLine().getOut();
    }
}
