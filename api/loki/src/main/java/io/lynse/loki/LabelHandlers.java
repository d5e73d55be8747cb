package io.lynse.loki;

import static org.springframework.web.bind.annotation.RequestMethod.GET;
import static org.springframework.web.bind.annotation.RequestMethod.POST;

import io.lynse.events.model.PushedLabels;
import io.lynse.events.query.QueryArgument;
import io.lynse.events.query.QueryBuilder;
import io.lynse.http.error.LogErrors;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.query.logql.LabelStats;
import io.lynse.query.logql.LogQl;
import io.lynse.query.logql.label.StoredLabel;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Lists the labels, label values and label sets of the entries in a time range. */
@RestController
final class LabelHandlers {
    private static final String DEFAULT_SINCE = "6h";
    private static final int RESULTS_MAX = 50_000;
    private static final int SELECTORS_MAX = 20;

    private final LokiQueries queries;

    LabelHandlers(LokiQueries queries) {
        this.queries = queries;
    }

    /**
     * The query reads stored columns only, which is much faster than computing each entry's labels.
     */
    @RequestMapping(
            path = {"/loki/api/v1/labels", "/loki/api/v1/label"},
            method = {GET, POST})
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void labels(HttpServletRequest http, HttpServletResponse response) throws IOException {
        LokiRequest request = LokiRequest.of(http);
        QueryBuilder commands =
                QueryBuilder.command(
                        "stats count(host) as host, count(source) as source, count(sourcetype) as"
                                + " sourcetype by ?",
                        QueryArgument.field(PushedLabels.LABELS));
        var names = new TreeSet<String>();
        if (TenantFilter.tenants().size() > 1) names.add(StoredLabel.TENANT);
        for (Map<String, Object> row :
                aggregate(request, selector(request), List.of(LogQl.KEYS_ONLY), commands)) {
            if (row.get(PushedLabels.LABELS) instanceof String pushed) {
                names.addAll(LogQl.pushedLabelNames(pushed));
                continue;
            }
            names.addAll(List.of("index", "detected_level", "service_name"));
            for (String name : List.of("host", "source", "sourcetype")) {
                if (LokiQueries.number(row, name) > 0) names.add(name);
            }
        }
        LokiResponses.sendData(response, names);
    }

    @RequestMapping(
            path = "/loki/api/v1/label/{name}/values",
            method = {GET, POST})
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void values(@PathVariable String name, HttpServletRequest http, HttpServletResponse response)
            throws IOException {
        LokiRequest request = LokiRequest.of(http);
        var values = new TreeSet<String>();
        for (Map<String, Object> row : distinct(request, selector(request), name)) {
            if (row.get(name) instanceof String value) values.add(value);
        }
        LokiResponses.sendData(response, values);
    }

    @RequestMapping(
            path = "/loki/api/v1/series",
            method = {GET, POST})
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void series(HttpServletRequest http, HttpServletResponse response) throws IOException {
        LokiRequest request = LokiRequest.of(http);
        var selectors = new ArrayList<>(request.all("match[]"));
        selectors.addAll(request.all("match"));
        if (selectors.isEmpty()) selectors.add(selector(request));
        if (selectors.size() > SELECTORS_MAX)
            throw LogErrors.validation("match[] may occur at most " + SELECTORS_MAX + " times");
        var streams = new LinkedHashSet<Map<String, String>>();
        for (String selector : selectors) {
            distinct(request, selector, LogQl.STREAM)
                    .forEach(row -> streams.add(LokiQueries.streamOf(request, row)));
            checkSize(streams);
        }
        LokiResponses.sendData(response, streams);
    }

    @RequestMapping(
            path = "/loki/api/v1/detected_labels",
            method = {GET, POST})
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void detectedLabels(HttpServletRequest http, HttpServletResponse response) throws IOException {
        LokiRequest request = LokiRequest.of(http);
        LabelStats stats =
                queries.labelStats(
                        request,
                        request.range(DEFAULT_SINCE),
                        selector(request),
                        /* measuresBytes= */ false);
        var labels = new ArrayList<Object>();
        stats.valuesByLabel()
                .forEach((name, count) ->
                        labels.add(LokiResponses.object("label", name, "cardinality", count)));
        LokiResponses.send(response, Map.of("detectedLabels", labels));
    }

    private static String selector(LokiRequest request) {
        return request.text("query", LokiRequest.ALL_STREAMS);
    }

    private List<Map<String, Object>> distinct(LokiRequest request, String selector, String label) {
        LokiQueries.validateLabel(label);
        return aggregate(
                request,
                selector,
                List.of(label, LogQl.KEYS_ONLY),
                QueryBuilder.command("stats count as __count__ by ?", QueryArgument.field(label)));
    }

    private List<Map<String, Object>> aggregate(
            LokiRequest request, String selector, List<String> labels, QueryBuilder commands) {
        List<Map<String, Object>> rows =
                queries.aggregate(
                        request,
                        request.range(DEFAULT_SINCE),
                        selector,
                        labels,
                        commands.pipe("head ?", QueryArgument.number(RESULTS_MAX + 1)));
        checkSize(rows);
        return rows;
    }

    private static void checkSize(Collection<?> results) {
        if (results.size() > RESULTS_MAX)
            throw LogErrors.validation(
                    "the result has more than "
                            + RESULTS_MAX
                            + " label values or label sets; narrow the selector or the time range");
    }
}
