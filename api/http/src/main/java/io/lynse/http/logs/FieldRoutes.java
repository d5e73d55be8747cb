package io.lynse.http.logs;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.query.QueryArgument;
import io.lynse.events.query.QueryBuilder;
import io.lynse.http.error.LogErrors;
import io.lynse.http.limit.BodyFilter;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.Names;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.source.FieldSummary;
import io.lynse.query.source.StreamSummary;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Serves {@code /fields} and {@code /fields/{name}/values}. */
final class FieldRoutes {

    private static final int VALUES_DEFAULT = 10;
    private static final int VALUES_MAX = 100;
    private static final String VALUES_SUFFIX = "/values";

    /** The columns that {@code top} adds. */
    private static final Set<String> TOP_COLUMNS = Set.of("count", "percent");

    private final LogQueries queries;
    private final QueryGate gate;

    FieldRoutes(LogQueries queries, QueryGate gate) {
        this.queries = queries;
        this.gate = gate;
    }

    /** Serves every path under {@code /fields}. */
    void serve(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String path = request.getPathInfo();
        if (path == null) {
            list(request, response);
        } else if (path.endsWith(VALUES_SUFFIX) && path.length() > VALUES_SUFFIX.length() + 1) {
            values(path.substring(1, path.length() - VALUES_SUFFIX.length()), request, response);
        } else {
            LogErrors.notFound(request, response);
        }
    }

    private void list(HttpServletRequest request, HttpServletResponse response) throws IOException {
        record Listing(LogQueries.StoredFields stored, long events) {}
        LogParameters parameters = LogParameters.of(request);
        String stream = parameters.has("index") ? parameters.text("index", "") : null;
        if (stream != null && !Names.isStream(stream))
            throw LogErrors.validation(
                    "index must be the name of one index: " + LogParameters.abridged(stream));
        Listing listing =
                gate.run(deadline ->
                        new Listing(
                                queries.fields(stream, deadline), countEvents(stream, deadline)));
        LogEnvelope.send(
                response,
                Map.of(
                        "fields",
                        fields(
                                listing.stored.fields(),
                                listing.events,
                                BodyFilter.memory(request))),
                listing.stored.truncated() ? Map.of("truncated", true) : Map.of());
    }

    private long countEvents(@Nullable String stream, Deadline deadline) {
        return queries.streams(deadline).stream()
                .flatMap(shard -> shard.streams().stream())
                .filter(each -> stream == null || each.name().equals(stream))
                .mapToLong(StreamSummary::events)
                .sum();
    }

    private static List<Map<String, Object>> fields(
            List<FieldSummary> counts, long events, RequestMemory memory) {
        // The buffer charges the response to the request's memory.
        var buffer =
                new RowBuffer(memory, "Set the parameter index to list the fields of one index.");
        Map<String, List<FieldSummary>> stored =
                counts.stream().collect(Collectors.groupingBy(FieldSummary::name));
        if (events == 0) return List.of();
        var fields = new TreeMap<String, Map<String, Object>>();
        stored.forEach((name, summaries) -> {
            long count = summaries.stream().mapToLong(FieldSummary::count).sum();
            Map<String, Object> field = field(name, typeName(summaries), count, events);
            buffer.accept(field);
            fields.put(name, field);
        });
        fields.put(LogEvent.TIME, field(LogEvent.TIME, "datetime", events, events));
        for (String name :
                List.of(LogEvent.RAW, LogEvent.INDEX, LogEvent.SOURCE, LogEvent.SOURCE_TYPE)) {
            fields.put(name, field(name, "string", events, events));
        }
        return List.copyOf(fields.values());
    }

    private static Map<String, Object> field(String name, String type, long count, long events) {
        var field = new LinkedHashMap<String, Object>();
        field.put("name", name);
        field.put("type", type);
        // Retention can delete events between the two calls that gave these numbers.
        field.put("coverage", Math.min(100, 100.0 * count / events));
        field.put("total_count", count);
        return field;
    }

    /** Returns the narrowest type that can represent all values of a field. */
    private static String typeName(List<FieldSummary> summaries) {
        Set<FieldType> types =
                summaries.stream().map(FieldSummary::type).collect(Collectors.toSet());
        if (types.equals(Set.of(FieldType.BOOLEAN))) return "bool";
        if (types.equals(Set.of(FieldType.LONG))) return "int";
        return Set.of(FieldType.LONG, FieldType.DOUBLE).containsAll(types) ? "float" : "string";
    }

    private void values(String name, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        long limit = LogParameters.of(request).integer("limit", VALUES_DEFAULT, 1, VALUES_MAX);
        String column = TOP_COLUMNS.contains(name) ? "value" : name;
        QueryArgument field = QueryArgument.field(column);
        QueryBuilder source = QueryBuilder.from("*");
        if (!column.equals(name))
            source = source.pipe("rename ? as ?", QueryArgument.field(name), field);
        LogQuery top =
                LogQuery.of(source.pipe("top ? ?", QueryArgument.number(limit), field).text());
        LogQuery totals =
                LogQuery.of(
                        source.pipe("stats count(?) as total, dc(?) as unique", field, field)
                                .text());
        var buffer = new RowBuffer(BodyFilter.memory(request), "Lower the limit.");
        // The first row has the totals, and the other rows have the values.
        gate.run(deadline -> {
            queries.run(totals, 0, 1, buffer, deadline);
            return queries.run(top, 0, limit, buffer, deadline);
        });
        List<Map<String, Object>> rows = buffer.rows();
        var values = new ArrayList<Map<String, @Nullable Object>>();
        for (Map<String, Object> row : rows.subList(1, rows.size())) {
            var value = new LinkedHashMap<String, @Nullable Object>();
            value.put("value", row.get(column));
            value.put("count", row.get("count"));
            value.put("percent", row.get("percent"));
            values.add(value);
        }
        var data = new LinkedHashMap<String, Object>();
        data.put("field", name);
        data.put("total_count", Objects.requireNonNull(rows.getFirst().get("total")));
        data.put("unique_count", Objects.requireNonNull(rows.getFirst().get("unique")));
        data.put("values", values);
        LogEnvelope.send(response, data);
    }
}
