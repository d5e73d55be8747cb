package io.lynse.cli;

import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.TerminalText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;

/** Shows and changes how long log events are kept. */
@Command(name = "retention", description = "Shows or changes how long log events are kept.")
final class RetentionCommand implements Runnable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
    private static final String YES = "make the change; without this option, nothing changes";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Mixin private final AdminOptions server = new AdminOptions();

    @Override
    public void run() {
        show();
    }

    @Command(
            name = "show",
            description = "Shows the retention and each node's setting. This is the default.")
    void show() {
        JsonNode data;
        try (LynseClient client = connect()) {
            data = client.getIfPresent("/api/v1/cluster/retention").path("data");
        }
        if (data.isMissingNode())
            throw new CommandFailedException(
                    server.url() + " does not report its retention; upgrade that node");
        print("Retention: " + data.path("retention").asString());
        print("Partition count: " + data.path("partition_count").asString());
        for (JsonNode node : data.path("nodes")) {
            JsonNode own = node.path("retention");
            print(
                    "  "
                            + node.path("node").asString()
                            + (own.isString() ? " sets " + own.asString() : " sets no retention"));
        }
        data.path("silent_nodes")
                .forEach(node -> print("  " + node.asString() + " has not reported"));
        data.path("problems")
                .forEach(
                        each ->
                                print(
                                        each.path("cause").asString()
                                                + " "
                                                + each.path("action").asString()));
    }

    @Command(
            name = "set",
            description = "Shows what a new retention would delete, and sets it with --yes.")
    void set(
            @Parameters(paramLabel = "DURATION", description = "such as 30d or 12h")
                    String retention,
            @Option(names = "--yes", description = YES) boolean confirmed) {
        change(Map.of("retention", retention, "confirm", confirmed));
    }

    @Command(
            name = "accept-clock",
            description =
                    "Ends the gradual catch-up after downtime or a clock jump. Shows what that"
                            + " would delete, and does it with --yes.")
    void acceptClock(@Option(names = "--yes", description = YES) boolean confirmed) {
        change(Map.of("accept_clock", true, "confirm", confirmed));
    }

    private void change(Map<String, ?> body) {
        JsonNode result;
        try (LynseClient client = connect()) {
            result = client.call("/cluster/set-retention", body);
        }
        boolean changed = result.path("changed").asBoolean();
        JsonNode deletes = result.path("deletes");
        print(
                "Retention: "
                        + result.path("previous").asString()
                        + " -> "
                        + result.path("retention").asString());
        print(
                "%s %s that arrived before %s"
                        .formatted(
                                changed ? "Deleting" : "Would delete",
                                size(deletes),
                                deletes.path("arrived_before").asString()));
        deletes.path("streams")
                .forEach(each -> print("  " + each.path("name").asString() + ": " + size(each)));
        deletes.path("unavailable_groups")
                .forEach(
                        group ->
                                print(
                                        "  shard group "
                                                + group.asString()
                                                + " is unavailable and not counted"));
        if (!changed)
            throw new CommandFailedException("nothing was changed; add --yes to make the change");
    }

    private static String size(JsonNode part) {
        return part.path("events").asLong()
                + " events ("
                + part.path("stored_bytes").asLong()
                + " bytes in segments)";
    }

    private LynseClient connect() {
        return server.connect(spec.commandLine(), CALL_TIMEOUT);
    }

    private void print(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(TerminalText.escape(line));
        out.flush();
    }
}
