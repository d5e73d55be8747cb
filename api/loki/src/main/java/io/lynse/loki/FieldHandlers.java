package io.lynse.loki;

import static org.springframework.web.bind.annotation.RequestMethod.GET;
import static org.springframework.web.bind.annotation.RequestMethod.POST;

import io.lynse.http.error.LogErrors;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.query.logql.LogEntry;
import io.lynse.query.logql.LogQl;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Detects the fields in a sample of the newest entries of a log query. */
@RestController
final class FieldHandlers {
    private static final int DEFAULT_LIMIT = 1_000;

    /** The sampled values of a field, and the LogQL parsers that extract it. */
    private record Field(Set<String> values, Set<String> parsers) {
        String type() {
            if (all(value -> value.matches("-?\\d{1,18}"))) return "int";
            if (all(LogQl::isNumber)) return "float";
            if (all(value -> value.equals("true") || value.equals("false"))) return "boolean";
            if (all(LogQl::isDuration)) return "duration";
            return all(LogQl::isSize) ? "bytes" : "string";
        }

        private boolean all(Predicate<String> test) {
            return values.stream().allMatch(test);
        }

        Map<String, @Nullable Object> describe(String name) {
            Map<String, @Nullable Object> description = new LinkedHashMap<>();
            description.put("label", name);
            description.put("type", type());
            description.put("cardinality", values.size());
            description.put("parsers", parsers.isEmpty() ? null : parsers);
            return description;
        }
    }

    private final LokiQueries queries;

    FieldHandlers(LokiQueries queries) {
        this.queries = queries;
    }

    @RequestMapping(
            path = "/loki/api/v1/detected_fields",
            method = {GET, POST})
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void fields(HttpServletRequest http, HttpServletResponse response) throws IOException {
        LokiRequest request = LokiRequest.of(http);
        int limit = limit(request);
        var fields =
                detect(request).entrySet().stream()
                        .limit(limit)
                        .map(field -> field.getValue().describe(field.getKey()))
                        .toList();
        LokiResponses.send(response, LokiResponses.object("fields", fields, "limit", limit));
    }

    @RequestMapping(
            path = "/loki/api/v1/detected_field/{name}/values",
            method = {GET, POST})
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void values(@PathVariable String name, HttpServletRequest http, HttpServletResponse response)
            throws IOException {
        LokiRequest request = LokiRequest.of(http);
        int limit = limit(request);
        Field field = detect(request).get(name);
        List<String> values =
                field == null ? List.of() : field.values().stream().limit(limit).toList();
        LokiResponses.send(response, LokiResponses.object("values", values, "limit", limit));
    }

    private static int limit(LokiRequest request) {
        return request.limit("limit", request.limit("field_limit", DEFAULT_LIMIT));
    }

    /** The query's own parsers do the extraction, so that every reported name works in a query. */
    private SortedMap<String, Field> detect(LokiRequest request) {
        if (LogQl.kind(request.query()) != LogQl.Kind.LOG)
            throw LogErrors.validation("query must be a log query, not a metric query");
        int lines = request.limit("line_limit", 100);
        var fields = new TreeMap<String, Field>();
        for (String parser : List.of("json", "logfmt")) {
            // The line break ends a trailing comment.
            String query =
                    request.query() + "\n| " + parser + " | drop __error__, __error_details__";
            for (LogEntry entry :
                    queries.entries(request, query, lines, LogQl.Direction.BACKWARD)) {
                if (entry.line().stripLeading().startsWith("{") != parser.equals("json")) continue;
                add(fields, entry.parsed(), Set.of(parser));
                add(fields, entry.metadata(), Set.of());
                add(fields, entry.fields(), Set.of());
                String level = entry.stream().get("detected_level");
                if (level != null) add(fields, Map.of("detected_level", level), Set.of());
            }
        }
        return fields;
    }

    private static void add(
            Map<String, Field> fields, Map<String, String> labels, Set<String> parsers) {
        labels.forEach(
                (name, value) -> {
                    Field field =
                            fields.computeIfAbsent(
                                    name, _ -> new Field(new TreeSet<>(), new TreeSet<>()));
                    field.values().add(value);
                    field.parsers().addAll(parsers);
                });
    }
}
