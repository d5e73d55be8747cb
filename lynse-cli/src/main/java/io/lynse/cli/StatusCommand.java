package io.lynse.cli;

import io.lynse.cli.client.LynseClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.Callable;

/** Prints the cluster status that a coordinator reports. */
@Command(
        name = "status",
        description =
                "Shows the shard groups, their members and the collections of a cluster. For equal"
                        + " nodes, also shows each node and the replica moves in progress.")
final class StatusCommand implements Callable<Integer> {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "the URL of any coordinator or equal node; default ${DEFAULT-VALUE}")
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
            PrintWriter out = out();
            ClusterSummary.lines(client.clusterInfo()).forEach(out::println);
            out.flush();
            // Only equal nodes report moves. In other layouts, the table would add nothing.
            client.clusterStatus()
                    .filter(status -> status.has("moves"))
                    .map(NodeSummary::lines)
                    .ifPresent(
                            lines -> {
                                out.println();
                                lines.forEach(out::println);
                                out.flush();
                            });
            return 0;
        }
    }

    private PrintWriter out() {
        if (spec == null) {
            throw new IllegalStateException("picocli did not inject the command spec");
        }
        return spec.commandLine().getOut();
    }
}
