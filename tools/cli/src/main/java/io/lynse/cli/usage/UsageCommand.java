package io.lynse.cli.usage;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.TerminalText;
import io.lynse.cli.query.ResultFormat;
import io.lynse.cli.query.RowPrinter;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** Lists what each key uses, or the largest streams or collections. */
@Command(
        name = "usage",
        description = "Lists each key's usage and quotas, or the largest streams or collections.",
        sortOptions = false)
public final class UsageCommand implements Callable<Integer> {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    enum Subject {
        KEYS,
        STREAMS,
        COLLECTIONS
    }

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "SUBJECT",
            description = "keys, streams or collections; default keys")
    private Subject subject = Subject.KEYS;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "number of streams or collections to list; default 20")
    private int limit = 20;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "table, json (one object per line) or csv; default table")
    private ResultFormat format = ResultFormat.TABLE;

    @Mixin
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private ConnectionOptions connection;

    @Override
    public Integer call() {
        if (limit < 1)
            throw new ParameterException(spec.commandLine(), "--limit must be at least 1");
        switch (subject) {
            case KEYS -> listKeys();
            case STREAMS -> {
                JsonNode streams = fetch("/api/v1/indexes").path("indexes");
                listLargest(streams, streams.size(), "streams");
            }
            case COLLECTIONS -> {
                JsonNode data = fetch("/api/v1/collections?sort=stored_bytes&limit=" + limit);
                JsonNode page = data.path("collections");
                listLargest(page, data.path("matching").asInt(page.size()), "collections");
            }
        }
        return spec.commandLine().getOut().checkError() ? 1 : 0;
    }

    private void listKeys() {
        JsonNode data = fetch("/api/v1/cluster/usage");
        print(UsageRows.byKey(data), UsageRows::keyRow);
        List<String> unreachable =
                data.path("unreachable_nodes").valueStream().map(JsonNode::asString).toList();
        if (!unreachable.isEmpty()) {
            throw new CommandFailedException(
                    "the list is incomplete. These nodes are unreachable, or run release 0.4.0 or"
                            + " older: "
                            + TerminalText.escape(String.join(", ", unreachable)));
        }
    }

    private void listLargest(JsonNode entries, int total, String kind) {
        List<JsonNode> largest = UsageRows.largest(entries, limit);
        print(largest, UsageRows::sizeRow);
        PrintWriter err = spec.commandLine().getErr();
        if (total == 0) err.println("No " + kind + ".");
        if (total > largest.size())
            err.println(largest.size() + " of " + total + " " + kind + ". --limit lists more.");
        // A script must not take the ranking for a complete one.
        if (largest.stream().anyMatch(entry -> !entry.hasNonNull("stored_bytes"))) {
            throw new CommandFailedException(
                    "some sizes are unknown, because a shard group is unavailable or runs release"
                            + " 0.6.0 or older. Run lynse status.");
        }
    }

    private void print(List<JsonNode> rows, UnaryOperator<JsonNode> tableRow) {
        if (rows.isEmpty()) return;
        PrintWriter out = spec.commandLine().getOut();
        try (RowPrinter printer = format.printer(out, List.of())) {
            for (JsonNode row : rows)
                printer.print(format == ResultFormat.TABLE ? tableRow.apply(row) : row);
        }
        out.flush();
    }

    private JsonNode fetch(String path) {
        try (LynseClient client = connection.connect(spec.commandLine(), CALL_TIMEOUT)) {
            JsonNode data = client.getIfPresent(path).path("data");
            if (data.isObject()) return data;
            throw new CommandFailedException(
                    "%s does not serve %s. Check --url, or upgrade the server."
                            .formatted(client.base(), path));
        }
    }
}
