package io.lynse.cli;

import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;
import io.lynse.cli.client.TargetConverter;
import io.lynse.cli.client.TerminalText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Starts the erasure of a collection's deleted rows, or shows its status. */
@Command(
        name = "erase",
        description =
                "Removes the deleted and overwritten rows of a collection from all disks and the"
                        + " object store.",
        sortOptions = false)
final class EraseCommand implements Runnable {
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(5);

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(
            paramLabel = "DATABASE/COLLECTION",
            converter = TargetConverter.class,
            description = "the collection, or one of its aliases")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Target target;

    @Option(
            names = "--yes",
            description = "start the erasure; deleted rows can then no longer be restored")
    private boolean confirmed;

    @Option(names = "--dropped", description = "with --yes: erase a collection that was dropped")
    private boolean dropped;

    @Option(
            names = "--status",
            description =
                    "show what can still have the rows, and exit with 1 unless the erasure is"
                            + " complete")
    private boolean status;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "with --status: an erasure other than the latest")
    private @Nullable String id;

    @Mixin private final ConnectionOptions server = new ConnectionOptions();

    @Override
    public void run() {
        if (confirmed == status || (dropped && status) || (id != null && confirmed)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "nothing was changed; use either --yes [--dropped] to erase, or --status [--id"
                            + " ID]");
        }
        var body =
                new HashMap<String, Object>(
                        Map.of(
                                "database_name",
                                target.database(),
                                "collection_name",
                                target.collection()));
        if (dropped) body.put("dropped", true);
        if (id != null) body.put("erasure_id", id);
        try (LynseClient client = server.connect(spec.commandLine(), CALL_TIMEOUT)) {
            if (status) printStatus(client.call("/erasure_status", body));
            else printStart(client.call("/erase", body));
        }
    }

    private void printStart(JsonNode started) {
        print(
                "Erasure %s has started, and compacted %d deleted rows."
                        .formatted(
                                started.path("erasure_id").asString(),
                                started.path("vectors_removed").asLong()));
        print(
                "With the defaults, the bytes leave the disks within 10 minutes after their"
                        + " segments are rewritten,");
        print("and the object store within 26 hours. Older backups and snapshots keep them.");
        print("Use --status to follow the erasure, and to list those copies.");
    }

    private void printStatus(JsonNode result) {
        String state = result.path("state").asString();
        print(
                "Erasure %s, requested at %s: %s"
                        .formatted(
                                result.path("erasure_id").asString(),
                                result.path("requested").asString(),
                                state));
        for (JsonNode member : result.path("pending_members")) {
            String error = member.path("error").asString();
            print(
                    "  member %s of %s: %s"
                            .formatted(
                                    member.path("node").asString(),
                                    member.path("group").asString(),
                                    error.isEmpty() ? "not erased yet" : error));
        }
        long objects = result.path("pending_objects").asLong();
        if (objects > 0) print("  object store: " + objects + " older objects");
        for (JsonNode backup : result.path("backups")) print("  backup " + backup.asString());
        for (JsonNode path : result.path("snapshots")) print("  snapshot " + path.asString());
        if (state.equals("complete")) return;
        throw new CommandFailedException(
                switch (state) {
                    case "interrupted" ->
                            "a shard group has not received the erasure; repeat it with --yes";
                    case "copies_remain" ->
                            "the listed copies can have the rows; create new ones, and then delete"
                                    + " these";
                    default -> "the erasure continues in the background";
                });
    }

    private void print(String line) {
        TerminalText.println(spec.commandLine().getOut(), line);
    }
}
