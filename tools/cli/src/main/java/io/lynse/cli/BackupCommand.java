package io.lynse.cli;

import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.TerminalText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.Map;

/**
 * The backup commands that a running node or cluster executes. {@code bin/lynse} sends {@code
 * restore}, {@code import}, {@code check-store} and the {@code --offline} forms to the node's jar,
 * which can read the object store.
 */
@Command(
        name = "backup",
        description = "Creates, checks and restores backups in the object store.",
        subcommands = {
            BackupCommand.RestoreHelp.class,
            BackupCommand.ImportHelp.class,
            BackupCommand.CheckStoreHelp.class
        },
        footer = {
            "",
            "Without a running server, add --offline and the store's options to list and verify."
        })
final class BackupCommand implements Runnable {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Mixin private final ConnectionOptions server = new ConnectionOptions();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given");
    }

    @Command(name = "create", description = "Takes a backup. Writes continue meanwhile.")
    int create(
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..1",
                            description = "default: the current time in UTC")
                    @Nullable String name) {
        return runJob("create", name == null ? Map.of() : Map.of("name", name));
    }

    @Command(name = "list", description = "Lists the backups in the store.")
    int list() {
        return runJob("list", Map.of());
    }

    @Command(
            name = "verify",
            description = "Reads every object of a backup and checks its checksum.")
    int verify(@Parameters(paramLabel = "NAME", description = "the backup's name") String name) {
        return runJob("verify", Map.of("name", name));
    }

    @Command(name = "delete", description = "Deletes a backup. A later sweep frees its space.")
    int delete(@Parameters(paramLabel = "NAME", description = "the backup's name") String name) {
        return runJob("delete", Map.of("name", name));
    }

    @Command(
            name = "sweep",
            description = "Deletes the objects that no backup or restore point needs.")
    int sweep(
            @Option(names = "--dry-run", description = "only list the objects and the reasons")
                    boolean dryRun) {
        return runJob("sweep", Map.of("dry_run", dryRun));
    }

    /** Starts a job, prints its progress to standard error, and then prints its report. */
    private int runJob(String command, Map<String, ?> body) {
        try (var client = server.connect(spec.commandLine(), CALL_TIMEOUT)) {
            JsonNode job = client.call("/cluster/backup/" + command, body);
            String shown = "";
            while (job.path("state").asString().equals("running")) {
                String progress = job.path("progress").asString();
                if (!progress.equals(shown))
                    TerminalText.println(spec.commandLine().getErr(), progress);
                shown = progress;
                // The server delays its response while the job runs.
                job =
                        client.callWithRetry(
                                "/cluster/backup/progress",
                                Map.of("job", job.path("job").asString()),
                                HttpStatusException::isRetryableIfIdempotent);
            }
            job.path("report")
                    .forEach(line ->
                            TerminalText.println(spec.commandLine().getOut(), line.asString()));
            if (job.path("state").asString().equals("done")) return 0;
            throw new CommandFailedException(TerminalText.escape(job.path("error").asString()));
        }
    }

    /** Lists {@code restore} in the help. */
    @Command(
            name = "restore",
            customSynopsis =
                    "lynse backup restore NAME [--from-copy DIR]... (server | serve) [OPTIONS]",
            description = {
                "Starts an empty node or a coordinator that restores a backup.",
                "OPTIONS are those of lynse server or lynse serve, and must name the store.",
                "With --from-copy, first creates the backup from copies of the primaries' data"
                        + " directories."
            })
    static class RestoreHelp implements Runnable {
        @Unmatched
        @SuppressWarnings("UnusedVariable") // accepts any arguments
        private String[] arguments = {};

        @Override
        public void run() {
            throw new CommandFailedException(
                    "run this command through bin/lynse, which starts the node's jar");
        }
    }

    /** Lists {@code import} in the help. */
    @Command(
            name = "import",
            description = "Creates a backup from copies of the primaries' data directories.")
    static final class ImportHelp extends RestoreHelp {}

    /** Lists {@code check-store} in the help. */
    @Command(
            name = "check-store",
            description = "Writes, lists, reads and deletes a test object in the object store.")
    static final class CheckStoreHelp extends RestoreHelp {}
}
