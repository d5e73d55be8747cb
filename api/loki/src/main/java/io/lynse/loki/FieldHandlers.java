package io.lynse.loki;

import static org.springframework.web.bind.annotation.RequestMethod.GET;
import static org.springframework.web.bind.annotation.RequestMethod.POST;

import io.lynse.http.error.LogErrors;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.query.logql.DetectedField;
import io.lynse.query.logql.FieldDetection;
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
import java.util.SortedMap;

/** Detects the fields in a sample of the newest entries of a log query. */
@RestController
final class FieldHandlers {
    private static final int DEFAULT_LIMIT = 1_000;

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
                        .map(field -> describe(field.getKey(), field.getValue()))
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
        DetectedField field = detect(request).get(name);
        List<String> values =
                field == null ? List.of() : field.values().stream().limit(limit).toList();
        LokiResponses.send(response, LokiResponses.object("values", values, "limit", limit));
    }

    private static int limit(LokiRequest request) {
        return request.limit("limit", request.limit("field_limit", DEFAULT_LIMIT));
    }

    private SortedMap<String, DetectedField> detect(LokiRequest request) {
        if (LogQl.kind(request.query()) != LogQl.Kind.LOG)
            throw LogErrors.validation("query must be a log query, not a metric query");
        return FieldDetection.detect(
                queries.entries(
                        request,
                        FieldDetection.sampleQuery(request.query()),
                        request.limit("line_limit", 100),
                        LogQl.Direction.BACKWARD));
    }

    /** Logs Drilldown recognizes structured metadata by a null in {@code parsers}. */
    private static Map<String, @Nullable Object> describe(String name, DetectedField field) {
        Map<String, @Nullable Object> description = new LinkedHashMap<>();
        description.put("label", name);
        description.put("type", field.type());
        description.put("cardinality", field.values().size());
        description.put("parsers", field.parsers().isEmpty() ? null : field.parsers());
        if (!field.jsonPath().isEmpty()) description.put("jsonPath", field.jsonPath());
        return description;
    }
}
