package io.lynse.cli.running;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.client.LogsClient;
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

import java.util.List;
import java.util.concurrent.Callable;

/** Lists the running queries of a cluster, and cancels one. */
@Command(
        name = "queries",
        description = "Lists the running queries of all APIs and nodes, or cancels one.",
        sortOptions = false)
public final class QueriesCommand implements Callable<Integer> {

    private static final String PATH = "/cluster/queries";

    /** An unknown id has the same status and code, so only this text identifies an old server. */
    private static final String UNKNOWN_ROUTE = "NOT_FOUND: no such route";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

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
        JsonNode data = send("GET", PATH);
        JsonNode queries = data.path("queries");
        if (!queries.isEmpty()) print(queries);
        List<String> unreachable =
                data.path("unreachable_nodes").valueStream().map(JsonNode::asString).toList();
        if (!unreachable.isEmpty()) {
            // A script must not take an incomplete list for a complete one.
            throw new CommandFailedException(
                    "the list is incomplete. These nodes are unreachable, or run release 0.3.0 or"
                            + " older: "
                            + TerminalText.escape(String.join(", ", unreachable)));
        }
        if (queries.isEmpty()) note("No running queries.");
        return 0;
    }

    @Command(name = "cancel", description = "Cancels a query, on whichever node it runs.")
    void cancel(@Parameters(paramLabel = "ID", description = "an id from the list") String id) {
        if (!id.matches("\\w+"))
            throw new ParameterException(
                    spec.commandLine(), "ID must be an id that `lynse queries` lists");
        JsonNode data = send("DELETE", PATH + "/" + id);
        note("Cancelled the query %s on %s.".formatted(id, data.path("node").asString()));
    }

    private void print(JsonNode queries) {
        try (RowPrinter printer = format.printer(spec.commandLine().getOut(), List.of())) {
            for (JsonNode query : queries)
                printer.print(format == ResultFormat.TABLE ? QueryRows.tableRow(query) : query);
        }
        spec.commandLine().getOut().flush();
    }

    private JsonNode send(String method, String path) {
        try (LogsClient client = connection.connect(spec.commandLine())) {
            return client.call(method, path, null);
        } catch (LogRequestException failure) {
            if (!String.valueOf(failure.getMessage()).startsWith(UNKNOWN_ROUTE)) throw failure;
            throw new CommandFailedException(
                    "the server cannot list or cancel queries, because it runs release 0.3.0 or"
                            + " older. Upgrade the server.",
                    failure);
        }
    }

    private void note(String message) {
        spec.commandLine().getErr().println(TerminalText.escape(message));
    }
}
