package io.lynse.cli;

import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.TerminalText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;

import java.time.Duration;

/** Drops a log stream. */
@Command(
        name = "drop-stream",
        description = "Counts the events of a log stream, and deletes the stream with --yes.")
final class DropStreamCommand implements Runnable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Mixin private final ConnectionOptions server = new ConnectionOptions();

    @Parameters(paramLabel = "NAME", description = "the stream, which queries call an index")
    private String name = "";

    @Option(names = "--yes", description = "drop the stream; without this option, nothing changes")
    private boolean confirmed;

    @Override
    public void run() {
        JsonNode result;
        try (LynseClient client = server.connect(spec.commandLine(), CALL_TIMEOUT)) {
            result = client.dropStream(name, !confirmed);
        }
        print(
                "%s %s with %d events (%d bytes in segments)"
                        .formatted(
                                confirmed ? "Dropped" : "Would drop",
                                name,
                                result.path("events").asLong(),
                                result.path("stored_bytes").asLong()));
        for (JsonNode group : result.path("uncounted_groups"))
            print("  shard group " + group.asString() + " could not be read and is not counted");
        if (!confirmed)
            throw new CommandFailedException("nothing was changed; add --yes to drop the stream");
    }

    private void print(String line) {
        TerminalText.println(spec.commandLine().getOut(), line);
    }
}
