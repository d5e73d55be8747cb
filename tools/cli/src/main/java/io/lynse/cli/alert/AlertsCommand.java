package io.lynse.cli.alert;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.TerminalText;
import io.lynse.cli.query.ResultFormat;
import io.lynse.cli.query.RowPrinter;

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
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Manages alert rules. */
@Command(name = "alerts", description = "Manages alert rules on log queries.")
public final class AlertsCommand implements Runnable {
    private static final String NAME = "the name of the rule";
    private static final String QUERY =
            "a log query without a time range, or a metric query with --logql";
    private static final String NO_DESTINATION =
            "No notifications are sent. Start the server with LYNSE_ALERTS_ALERTMANAGER_URL or"
                    + " LYNSE_ALERTS_WEBHOOK_URL.";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    static final class FormatOption {
        @Option(
                names = "--format",
                paramLabel = "FORMAT",
                description = "table, json (one object per line) or csv; default table")
        ResultFormat format = ResultFormat.TABLE;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given");
    }

    @Command(name = "list", description = "Lists the rules and their states.")
    void list(@Mixin FormatOption output, @Mixin ConnectionOptions connection) {
        print(
                overview(connection).valueStream(),
                output,
                status -> {
                    ObjectNode row = status.asObject().deepCopy().retain("name", "state");
                    row.put("alerts", status.path("alerts").size());
                    for (String field : List.of("condition", "window", "for", "query"))
                        row.put(field, status.path("rule").path(field).asString(""));
                    return row;
                },
                "No alert rules.");
    }

    @Command(name = "active", description = "Lists the pending and firing alerts.")
    void active(@Mixin FormatOption output, @Mixin ConnectionOptions connection) {
        print(
                overview(connection)
                        .valueStream()
                        .flatMap(status -> status.path("alerts").valueStream()),
                output,
                AlertsCommand::alertRow,
                "No pending or firing alerts.");
    }

    /** Returns the rules, and prints the failures of rules and destinations. */
    private JsonNode overview(ConnectionOptions connection) {
        JsonNode data = call(connection, "GET", "/alerts", null);
        if (data.path("destinations").isEmpty()) note(NO_DESTINATION);
        for (String kind : List.of("rule", "destination")) {
            for (JsonNode each : data.path(kind + "s")) {
                if (each.has("error"))
                    note(
                            "The %s %s fails: %s"
                                    .formatted(
                                            kind,
                                            each.path("name").asString(),
                                            each.path("error").asString()));
            }
        }
        return data.path("rules");
    }

    @Command(name = "show", description = "Prints a rule and its alerts as JSON.")
    void show(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Mixin ConnectionOptions connection) {
        call(connection, "GET", path(name), null)
                .toPrettyString()
                .lines()
                .map(TerminalText::escape)
                .forEach(spec.commandLine().getOut()::println);
    }

    @Command(
            name = "set",
            description = "Creates a rule, or replaces its whole definition.",
            sortOptions = false)
    void set(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Parameters(paramLabel = "QUERY", description = QUERY) String query,
            @Mixin RuleOptions rule,
            @Mixin ConnectionOptions connection) {
        Map<String, ?> body = rule.body(subcommand(), query);
        JsonNode saved = call(connection, "PUT", path(name), body);
        note("Saved the alert rule " + name + ".");
        if (saved.path("destinations").isEmpty()) note(NO_DESTINATION);
        // A rule with a misspelled stream or field is valid, but never fires.
        try {
            call(connection, "POST", "/alerts/test", body)
                    .path("hints")
                    .forEach(hint -> note(hint.asString()));
        } catch (LogRequestException failed) {
            note("A test of the rule failed: " + failed.getMessage());
        }
    }

    @Command(
            name = "test",
            description = "Evaluates a rule once, without saving or sending anything.",
            sortOptions = false)
    void test(
            @Parameters(paramLabel = "QUERY", description = QUERY) String query,
            @Mixin RuleOptions rule,
            @Option(
                            names = "--at",
                            paramLabel = "TIME",
                            description = "the end of the window, in RFC 3339; default now")
                    @Nullable String at,
            @Mixin FormatOption output,
            @Mixin ConnectionOptions connection) {
        String path = "/alerts/test" + (at == null ? "" : "?at=" + LogsClient.encode(at));
        JsonNode result = call(connection, "POST", path, rule.body(subcommand(), query));
        print(
                result.path("matches").valueStream(),
                output,
                AlertsCommand::alertRow,
                "Nothing meets the condition.");
        if (result.path("has_more").asBoolean())
            note("More groups meet the condition than a rule can have.");
        result.path("hints").forEach(hint -> note(hint.asString()));
    }

    @Command(
            name = "import",
            description = "Creates or updates rules from Loki's rule files, all or none.",
            sortOptions = false)
    void importFiles(
            @Parameters(
                            paramLabel = "FILE",
                            arity = "1..*",
                            description = "a YAML file with rule groups")
                    List<Path> files,
            @Mixin ImportOptions options,
            @Mixin FormatOption output,
            @Mixin ConnectionOptions connection) {
        Map<String, Object> body = options.body(subcommand(), files);
        // Only the response to a dry run lists every refused part.
        body.put("dry_run", true);
        JsonNode result = call(connection, "PUT", "/alerts/import", body);
        requireValid(result);
        if (!options.dryRun) {
            body.put("dry_run", false);
            result = call(connection, "PUT", "/alerts/import", body);
        }
        print(
                result.path("rules").valueStream(),
                output,
                UnaryOperator.identity(),
                "The files have no alert rule to import.");
        result.path("refused").forEach(each -> note("Skipped " + each.path("message").asString()));
        if (result.path("rules").findValuesAsString("action").contains("obsolete"))
            note(
                    "The obsolete rules keep running. --prune deletes them, except in a group with"
                            + " a refused alert rule.");
        List<String> destinations =
                result.path("destinations").valueStream().map(JsonNode::asString).toList();
        note(
                destinations.isEmpty()
                        ? NO_DESTINATION
                        : "Destinations: " + String.join(", ", destinations) + ".");
        if (options.stream != null) warnIfMissing(options.stream, connection);
        if (options.dryRun) note("This was a dry run, so nothing has changed.");
    }

    private void requireValid(JsonNode result) {
        if (result.path("valid").asBoolean()) return;
        JsonNode refused = result.path("refused");
        refused.forEach(each -> note(each.path("message").asString()));
        boolean skippable =
                refused.valueStream().allMatch(each -> each.path("skippable").asBoolean());
        throw new CommandFailedException(
                "nothing was imported. Correct the files"
                        + (skippable ? ", or pass --skip-refused to import the rest." : "."));
    }

    /** The rules of a misspelled stream are valid, but see no event. */
    private void warnIfMissing(String stream, ConnectionOptions connection) {
        try {
            if (!call(connection, "GET", "/indexes", null)
                    .findValuesAsString("name")
                    .contains(stream))
                note("The stream " + stream + " does not exist yet, so the rules see no events.");
        } catch (LogRequestException failed) {
            note("Could not check that the stream exists: " + failed.getMessage());
        }
    }

    @Command(name = "enable", description = "Resumes the evaluation of a rule.")
    void enable(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Mixin ConnectionOptions connection) {
        setEnabled(name, true, connection);
    }

    @Command(
            name = "disable",
            description = "Stops the evaluation of a rule, and resolves its alerts.")
    void disable(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Mixin ConnectionOptions connection) {
        setEnabled(name, false, connection);
    }

    private void setEnabled(String name, boolean enabled, ConnectionOptions connection) {
        var rule = new LinkedHashMap<String, Object>();
        call(connection, "GET", path(name), null).path("rule").forEachEntry(rule::put);
        rule.put("enabled", enabled);
        call(connection, "PUT", path(name), rule);
        note((enabled ? "Enabled" : "Disabled") + " the alert rule " + name + ".");
    }

    @Command(name = "delete", description = "Deletes a rule, and resolves its alerts.")
    void delete(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Mixin ConnectionOptions connection) {
        call(connection, "DELETE", path(name), null);
        note("Deleted the alert rule " + name + ".");
    }

    private static JsonNode alertRow(JsonNode alert) {
        ObjectNode row = alert.asObject();
        for (String field : List.of("labels", "annotations"))
            row.put(
                    field,
                    alert.path(field)
                            .propertyStream()
                            .map(each -> each.getKey() + "=" + each.getValue().asString())
                            .collect(Collectors.joining(", ")));
        return row;
    }

    private void print(
            Stream<JsonNode> items,
            FormatOption output,
            UnaryOperator<JsonNode> flatten,
            String emptyNote) {
        List<JsonNode> rows =
                (output.format == ResultFormat.JSON ? items : items.map(flatten)).toList();
        try (RowPrinter printer = output.format.printer(spec.commandLine().getOut(), List.of())) {
            rows.forEach(printer::print);
        }
        spec.commandLine().getOut().flush();
        if (rows.isEmpty()) note(emptyNote);
    }

    private JsonNode call(
            ConnectionOptions connection,
            String method,
            String path,
            @Nullable Map<String, ?> body) {
        try (LogsClient client = connection.connect(subcommand())) {
            return client.call(method, path, body);
        }
    }

    private static String path(String name) {
        return "/alerts/rules/" + LogsClient.encode(name);
    }

    private CommandLine subcommand() {
        return spec.commandLine().getParseResult().subcommand().commandSpec().commandLine();
    }

    private void note(String message) {
        spec.commandLine().getErr().println(TerminalText.escape(message));
    }
}
