package io.lynse.cli.adopt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.TerminalText;

import tools.jackson.databind.JsonNode;

import java.util.LinkedHashMap;
import java.util.List;

/** Copies the saved queries and lookup tables whose names the destination lacks. */
record SavedObjectCopy(Endpoint source, Endpoint destination, Adoption.Listener listener) {

    private static final String QUERIES = "/queries";
    private static final String LOOKUPS = "/lookups";
    private static final String ALERTS = "/alerts";

    void run() {
        warnAboutAlertRules();
        if (!source.hasRoute("/api/v1" + QUERIES)) return;
        JsonNode queries = get(source, QUERIES);
        JsonNode tables = get(source, LOOKUPS).path("lookups");
        if (queries.isEmpty() && tables.isEmpty()) return;
        if (!destination.hasRoute("/api/v1" + QUERIES)) {
            throw new AdoptionFailedException(
                    "the data is complete, but the destination does not support saved queries and"
                            + " lookup tables. Upgrade the destination, and run the same command"
                            + " again.");
        }
        JsonNode existingQueries = get(destination, QUERIES);
        for (JsonNode query : queries) copyQuery(query, existingQueries);
        List<String> existingTables = get(destination, LOOKUPS).findValuesAsString("name");
        for (JsonNode table : tables) copyTable(table, existingTables);
    }

    /**
     * A copied rule would notify from both sides, and fire on streams that shippers do not fill
     * yet.
     */
    private void warnAboutAlertRules() {
        if (!source.hasRoute("/api/v1" + ALERTS)) return;
        try {
            for (JsonNode rule : source.logs().call("GET", ALERTS, null).path("rules"))
                listener.onWarning(
                        "alert rule " + TerminalText.escape(rule.path("name").asString()),
                        "not copied; create it on the destination after the shippers have moved");
        } catch (LogRequestException unreadable) {
            listener.onWarning(
                    "alert rules",
                    "not copied, and could not be listed: " + unreadable.getMessage());
        }
    }

    private void copyQuery(JsonNode query, JsonNode existing) {
        String name = query.path("name").asString();
        for (JsonNode other : existing) {
            if (!other.path("name").asString().equalsIgnoreCase(name)) continue;
            if (!other.path("q").equals(query.path("q")))
                listener.onWarning(
                        "saved query " + TerminalText.escape(name),
                        "the destination has another query with this name, which was not changed");
            return;
        }
        var body = new LinkedHashMap<String, JsonNode>();
        query.forEachEntry(body::put);
        destination.send(() -> destination.logs().call("POST", QUERIES, body));
    }

    private void copyTable(JsonNode table, List<String> existing) {
        String name = table.path("name").asString();
        String subject = "lookup table " + name;
        String path = LOOKUPS + "/" + LogsClient.encode(name);
        String csv = source.send(() -> source.logs().getText(path));
        if (existing.contains(name)) {
            if (!destination.send(() -> destination.logs().getText(path)).equals(csv))
                listener.onWarning(
                        subject,
                        "the destination has another table with this name, which was not changed");
        } else if (table.path("columns").isEmpty()) {
            listener.onWarning(subject, "the table has no columns, and was not copied");
        } else {
            JsonNode copy =
                    destination.send(() ->
                            destination
                                    .logs()
                                    .putCsv(
                                            path + "?delimiter=%2C&header_line=1",
                                            csv.getBytes(UTF_8)));
            if (!copy.path("rows").equals(table.path("rows")))
                listener.onWarning(
                        subject,
                        "the copy has %s rows, and the source has %s"
                                .formatted(copy.path("rows"), table.path("rows")));
        }
    }

    private static JsonNode get(Endpoint endpoint, String path) {
        return endpoint.send(() -> endpoint.logs().call("GET", path, null));
    }
}
