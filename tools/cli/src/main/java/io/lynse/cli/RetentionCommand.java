package io.lynse.cli;

import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.TerminalText;
import io.lynse.text.Quantities;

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

/** Shows and changes how long log events are kept. */
@Command(name = "retention", description = "Shows or changes how long log events are kept.")
final class RetentionCommand implements Runnable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
    private static final String PATTERN = "a stream name, in which * matches any text";
    private static final String RATE = "ingest_bytes_per_second";
    private static final String YES = "make the change; without this option, nothing changes";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Mixin private final ConnectionOptions server = new ConnectionOptions();

    @Override
    public void run() {
        show();
    }

    @Command(
            name = "show",
            description =
                    "Shows the retention, each node's setting, the rules and the ingest rates. This"
                            + " is the default.")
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
        if (!data.path("rules").isEmpty()) print("Rules, of which the first match applies:");
        data.path("rules")
                .forEach(
                        rule -> print("  " + rule.path("stream").asString() + ": " + limits(rule)));
        if (!data.path("ingest_rates").isEmpty())
            print("Ingest rates, of which the first match applies:");
        for (JsonNode rate : data.path("ingest_rates"))
            print("  " + rate.path("stream").asString() + ": " + rate(rate.path(RATE)));
        data.path("problems")
                .forEach(each ->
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
            name = "set-rule",
            description =
                    "Shows what a rule for some streams would delete, and sets it with --yes. It"
                            + " replaces the pattern's previous rule.")
    void setRule(
            @Parameters(paramLabel = "PATTERN", description = PATTERN) String pattern,
            @Option(
                            names = "--retention",
                            paramLabel = "DURATION",
                            description = "such as 30d; without it, the default retention applies")
                    @Nullable String retention,
            @Option(
                            names = "--max-size",
                            paramLabel = "SIZE",
                            description =
                                    "limit on the uncompressed lines of each stream, such as 10gb")
                    @Nullable String size,
            @Option(names = "--yes", description = YES) boolean confirmed) {
        if (retention == null && size == null)
            throw new ParameterException(
                    spec.subcommands().getOrDefault("set-rule", spec.commandLine()),
                    "a rule needs --retention, --max-size or both");
        var body = new HashMap<String, Object>(Map.of("stream", pattern, "confirm", confirmed));
        if (retention != null) body.put("retention", retention);
        if (size != null) body.put("max_size", size);
        change(body);
    }

    @Command(
            name = "remove-rule",
            description =
                    "Shows what the removal of a rule would delete, and removes it with --yes.")
    void removeRule(
            @Parameters(paramLabel = "PATTERN", description = PATTERN) String pattern,
            @Option(names = "--yes", description = YES) boolean confirmed) {
        change(Map.of("stream", pattern, "remove", true, "confirm", confirmed));
    }

    @Command(
            name = "set-rate",
            description =
                    "Limits the bytes per second that each node accepts for each stream of a"
                            + " pattern.")
    void setRate(
            @Parameters(paramLabel = "PATTERN", description = PATTERN) String pattern,
            @Parameters(paramLabel = "SIZE", description = "such as 200kb") String size) {
        changeRate(Map.of("stream", pattern, RATE, size, "confirm", true));
    }

    @Command(name = "remove-rate", description = "Removes the ingest rate of a pattern.")
    void removeRate(@Parameters(paramLabel = "PATTERN", description = PATTERN) String pattern) {
        changeRate(Map.of("stream", pattern, "remove_ingest_rate", true, "confirm", true));
    }

    private void changeRate(Map<String, ?> body) {
        try (LynseClient client = connect()) {
            JsonNode result = client.call("/cluster/set-retention", body);
            print(
                    "Ingest rate for %s: %s -> %s"
                            .formatted(
                                    body.get("stream"),
                                    rate(result.path("previous_" + RATE)),
                                    rate(result.path(RATE))));
        }
    }

    private static String rate(JsonNode bytesPerSecond) {
        return bytesPerSecond.isNumber()
                ? Quantities.binarySize(bytesPerSecond.asLong()) + " per second"
                : "no rate";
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
        String verb = changed ? "Deleting " : "Would delete ";
        if (body.containsKey("stream")) {
            print(
                    "Rule for %s: %s -> %s"
                            .formatted(
                                    body.get("stream"),
                                    limits(result.path("previous_rule")),
                                    limits(result.path("rule"))));
            print(verb + size(deletes));
        } else {
            print(
                    "Retention: "
                            + result.path("previous").asString()
                            + " -> "
                            + result.path("retention").asString());
            String reason =
                    result.path("rule_count").asInt(0) > 0
                            ? ", by this retention and the rules"
                            : " that arrived before " + deletes.path("arrived_before").asString();
            print(verb + size(deletes) + reason);
        }
        deletes.path("streams")
                .forEach(each -> print("  " + each.path("name").asString() + ": " + size(each)));
        deletes.path("unavailable_groups")
                .forEach(group ->
                        print(
                                "  shard group "
                                        + group.asString()
                                        + " is unavailable and not counted"));
        if (!changed)
            throw new CommandFailedException("nothing was changed; add --yes to make the change");
    }

    private static String limits(JsonNode rule) {
        if (!rule.isObject()) return "no rule";
        JsonNode retention = rule.path("retention");
        JsonNode size = rule.path("max_size_bytes");
        return (retention.isString() ? retention.asString() : "default retention")
                + (size.isNumber() ? ", at most " + Quantities.binarySize(size.asLong()) : "");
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
        TerminalText.println(spec.commandLine().getOut(), line);
    }
}
