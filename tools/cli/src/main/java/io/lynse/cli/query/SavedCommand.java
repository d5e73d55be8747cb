package io.lynse.cli.query;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.LogsClient;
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

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Saves, lists, runs and deletes saved queries. */
@Command(name = "saved", description = "Saves, lists, runs and deletes named log queries.")
public final class SavedCommand implements Runnable {

    private static final String QUERIES = "/queries";
    private static final String NAME = "the name of the saved query";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given");
    }

    @Command(name = "list", description = "Lists the saved queries.")
    void list(
            @Option(
                            names = "--format",
                            paramLabel = "FORMAT",
                            defaultValue = "table",
                            description = "table, json (one object per line) or csv; default table")
                    ResultFormat format,
            @Mixin ConnectionOptions connection) {
        try (LogsClient client = connection.connect(subcommand("list"))) {
            JsonNode queries = client.call("GET", QUERIES, null);
            try (RowPrinter printer = format.printer(spec.commandLine().getOut(), List.of())) {
                for (JsonNode query : queries)
                    printer.print(
                            format == ResultFormat.JSON
                                    ? query
                                    : query.asObject().retain("name", "q", "from", "updated_at"));
            }
            spec.commandLine().getOut().flush();
            if (queries.isEmpty()) note("No saved queries.");
        }
    }

    @Command(name = "create", description = "Saves a query under a name.")
    void create(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Parameters(paramLabel = "QUERY", description = "the text of the query") String query,
            @Option(
                            names = "--from",
                            paramLabel = "TIME",
                            description = "the default start of its time range, such as -1h")
                    @Nullable String from,
            @Option(names = "--replace", description = "replace a query with the same name")
                    boolean replace,
            @Mixin ConnectionOptions connection) {
        QueryText.requireDecoded(subcommand("create"), name + query);
        Map<String, String> body =
                Map.of("name", name, "q", query, "from", Objects.requireNonNullElse(from, ""));
        try (LogsClient client = connection.connect(subcommand("create"))) {
            JsonNode existing = replace ? find(client, name) : null;
            if (existing == null) {
                client.call("POST", QUERIES, body);
            } else {
                client.call("PUT", path(existing), body);
            }
        }
        note("Saved the query " + name + ".");
    }

    @Command(
            name = "run",
            description = "Runs a saved query and prints the result.",
            sortOptions = false)
    int execute(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Mixin QueryRun options) {
        JsonNode saved;
        try (LogsClient client = options.connect()) {
            saved = require(client, name);
        }
        return options.run(
                saved.path("q").asString(),
                saved.has("from") ? saved.path("from").asString() : null);
    }

    @Command(name = "delete", description = "Deletes a saved query.")
    void delete(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Mixin ConnectionOptions connection) {
        try (LogsClient client = connection.connect(subcommand("delete"))) {
            client.call("DELETE", path(require(client, name)), null);
        }
        note("Deleted the saved query " + name + ".");
    }

    private static @Nullable JsonNode find(LogsClient client, String name) {
        for (JsonNode query : client.call("GET", QUERIES, null)) {
            if (query.path("name").asString().equalsIgnoreCase(name)) return query;
        }
        return null;
    }

    private static JsonNode require(LogsClient client, String name) {
        JsonNode query = find(client, name);
        if (query != null) return query;
        throw new CommandFailedException(
                "there is no saved query named "
                        + TerminalText.escape(name)
                        + ". To see the names, run: lynse saved list");
    }

    private static String path(JsonNode query) {
        return QUERIES + "/" + LogsClient.encode(query.path("id").asString());
    }

    private CommandLine subcommand(String name) {
        return Objects.requireNonNull(spec.subcommands().get(name));
    }

    private void note(String message) {
        spec.commandLine().getErr().println(TerminalText.escape(message));
    }
}
