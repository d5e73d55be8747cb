package io.lynse.cli.vectors;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.TerminalText;
import io.lynse.cli.query.ResultFormat;
import io.lynse.cli.query.RowPrinter;
import io.lynse.cli.status.NodeSummary;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** Lists the collections of all databases. */
@Command(
        name = "collections",
        description = "Lists the vector collections with their sizes and indexes.",
        sortOptions = false)
public final class CollectionsCommand implements Callable<Integer> {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
    private static final String MISSING = "-";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(
            names = {"--output", "--format"},
            paramLabel = "FORMAT",
            description = "table, json (one object per line) or csv; default table")
    private ResultFormat format = ResultFormat.TABLE;

    @Mixin
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private ConnectionOptions connection;

    @Override
    public Integer call() {
        JsonNode collections = fetch();
        PrintWriter out = spec.commandLine().getOut();
        var unavailable = new TreeSet<String>();
        try (RowPrinter printer = format.printer(out, List.of())) {
            for (JsonNode collection : collections) {
                printer.print(format == ResultFormat.TABLE ? tableRow(collection) : collection);
                collection
                        .path("unavailable_groups")
                        .forEach(g -> unavailable.add(g.asString("?")));
            }
        }
        out.flush();
        PrintWriter err = spec.commandLine().getErr();
        if (collections.isEmpty()) err.println("No collections.");
        if (!unavailable.isEmpty()) {
            err.println(
                    "Some sizes are unknown, because these shard groups did not respond: "
                            + TerminalText.escape(String.join(", ", unavailable))
                            + ". Run lynse status.");
        }
        return out.checkError() ? 1 : 0;
    }

    private JsonNode fetch() {
        try (LynseClient client = connection.connect(spec.commandLine(), CALL_TIMEOUT)) {
            JsonNode collections =
                    client.getIfPresent("/api/v1/collections").at("/data/collections");
            if (collections.isArray()) return collections;
            throw new CommandFailedException(
                    client.base()
                            + " does not serve /api/v1/collections. Check --url, or upgrade the"
                            + " server. lynse status --verbose lists the collections of any"
                            + " cluster.");
        }
    }

    private static JsonNode tableRow(JsonNode collection) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("COLLECTION", text(collection, "database") + "/" + text(collection, "name"))
                .put("ROWS", text(collection, "rows"))
                .put("DIM", text(collection, "dim"))
                .put("TYPE", text(collection, "dtype"))
                .put("VECTORS", size(collection.path("vector_bytes")))
                .put("INDEX", text(collection, "index_mode"))
                .put("STATE", text(collection, "index_state"))
                .put("STORED", size(collection.path("stored_bytes")));
    }

    private static String size(JsonNode bytes) {
        return bytes.isNumber() ? NodeSummary.size(bytes.asLong()) : MISSING;
    }

    private static String text(JsonNode collection, String key) {
        return collection.hasNonNull(key) ? collection.path(key).asString(MISSING) : MISSING;
    }
}
