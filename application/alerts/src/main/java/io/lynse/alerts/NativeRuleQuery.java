package io.lynse.alerts;

import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryHint;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.RowSink;
import io.lynse.query.command.ParsedQuery;
import io.lynse.query.command.Pipeline;
import io.lynse.query.command.QueryParser;
import io.lynse.query.command.Rename;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.AggregateStage;
import io.lynse.query.stage.Stage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs a native query on one window, and returns the groups that meet the rule's condition. */
final class NativeRuleQuery extends RuleQuery {
    private static final String COUNT = "count";
    private static final String VALUE = "value";

    private final AlertRule rule;
    private final LogQueries queries;
    private final Threshold threshold;
    private final boolean countsEvents;
    private final Map<String, String> columnsByLabel = new HashMap<>();

    NativeRuleQuery(AlertRule rule, LogQueries queries) {
        this.rule = rule;
        this.queries = queries;
        this.threshold = Threshold.parse(rule.condition());
        LogQuery query = LogQuery.of(rule.query());
        if (queries.isDeletion(query) || queries.writesLookups(query))
            throw AlertRule.invalid(
                    "query", "cannot contain delete or outputlookup, because a rule only reads");
        ParsedQuery parsed = QueryParser.parse(rule.query());
        if (parsed.pipelines().values().stream().anyMatch(each -> !each.timeBounds().isEmpty()))
            throw AlertRule.invalid("query", "cannot contain a time range; set window instead");
        if (rule.labels().values().stream()
                .anyMatch(each -> !AlertText.placeholders(each).isEmpty()))
            throw AlertRule.invalid(
                    "labels",
                    "cannot contain placeholders; group by the field, or use an annotation");
        this.countsEvents = parsed.main().type() == QueryOutcome.Type.EVENTS;
        if (countsEvents) checkEventRule();
        else bindColumns(parsed.main());
    }

    private void checkEventRule() {
        if (!threshold.field().equals(COUNT))
            throw AlertRule.invalid(
                    "condition",
                    "must compare count, because the query returns events; use stats to compute"
                            + " another value");
        if (!rule.groupBy().isEmpty())
            throw AlertRule.invalid(
                    "group_by", "requires a table; end the query with stats count by FIELD");
        if (placeholders().anyMatch(name -> name.startsWith("$") || name.startsWith(".")))
            throw AlertRule.invalid(
                    "annotations", "cannot contain Go templates; write {{value}} or {{FIELD}}");
    }

    private Stream<String> placeholders() {
        return rule.annotations().values().stream()
                .flatMap(each -> AlertText.placeholders(each).stream());
    }

    private void bindColumns(Pipeline pipeline) {
        List<String> columns = pipeline.columns();
        requireColumn("condition", threshold.field(), columns);
        placeholders()
                .filter(name -> !name.equals(VALUE))
                .forEach(name -> requireColumn("annotations", name, columns));
        List<String> keys = rule.groupBy().isEmpty() ? groupKeys(pipeline) : rule.groupBy();
        if (rule.groupBy().isEmpty() && !columns.containsAll(keys))
            throw AlertRule.invalid(
                    "group_by",
                    "is required, because the result lacks a key of the last aggregation; choose"
                            + " from "
                            + columns);
        if (keys.size() > AlertRule.GROUP_COLUMNS_MAX)
            throw AlertRule.invalid(
                    "group_by", "must have at most " + AlertRule.GROUP_COLUMNS_MAX + " columns");
        for (String key : keys) {
            requireColumn("group_by", key, columns);
            String label = AlertText.labelName(key);
            if (label.equals(Alert.NAME_LABEL)
                    || rule.labels().containsKey(label)
                    || columnsByLabel.put(label, key) != null)
                throw AlertRule.invalid(
                        "labels", "would contain " + label + " twice; rename the column " + key);
        }
    }

    private static void requireColumn(String field, String column, List<String> columns) {
        if (!columns.contains(column))
            throw AlertRule.invalid(
                    field, "needs the column '" + column + "', but the query returns " + columns);
    }

    /**
     * Returns the keys of the last aggregation. A time bucket would make a new alert in each
     * window.
     */
    private static List<String> groupKeys(Pipeline pipeline) {
        var keys = new ArrayList<String>();
        for (Stage stage : pipeline.stages()) {
            if (stage instanceof AggregateStage aggregate) {
                keys.clear();
                keys.addAll(aggregate.aggregation().columns());
                keys.removeAll(aggregate.aggregation().results());
                keys.remove(LogEvent.TIME);
            } else if (stage instanceof Rename(String from, String to)) {
                keys.replaceAll(key -> key.equals(from) ? to : key);
            }
        }
        return keys;
    }

    @Override
    Result run(
            long endMillis,
            Set<Map<String, String>> active,
            boolean wantsHints,
            Deadline deadline) {
        var query =
                new LogQuery(
                        rule.query(),
                        TimeUnit.MILLISECONDS.toNanos(endMillis - rule.windowMillis()),
                        TimeUnit.MILLISECONDS.toNanos(endMillis),
                        /* allowPartial= */ false,
                        Instant.ofEpochMilli(endMillis),
                        wantsHints);
        var matches = new LinkedHashMap<Map<String, String>, Alert>();
        RowSink collect =
                row -> {
                    if (!meetsCondition(row)) return;
                    Map<String, String> labels = labels(row);
                    if (matches.size() <= RuleState.ALERTS_MAX || active.contains(labels))
                        matches.computeIfAbsent(labels, _ -> alert(labels, row, endMillis));
                };
        QueryOutcome outcome;
        if (countsEvents) {
            var first = new HashMap<String, Object>();
            outcome = queries.run(query, 0, 1, first::putAll, deadline);
            first.put(COUNT, outcome.total());
            collect.accept(first);
        } else {
            outcome = queries.run(query, 0, Long.MAX_VALUE, collect, deadline);
        }
        var hints = new LinkedHashSet<QueryHint>();
        if (wantsHints) queries.omittedStreams(rule.query()).ifPresent(hints::add);
        hints.addAll(outcome.hints());
        return new Result(
                List.copyOf(matches.values()),
                outcome.scanned(),
                hints.stream().map(hint -> hint.message() + " " + hint.suggestion()).toList());
    }

    private boolean meetsCondition(Map<String, Object> row) {
        Object value = row.get(threshold.field());
        if (value == null) return false;
        Number number = Values.number(value);
        if (number == null)
            throw AlertRule.invalid(
                    "condition",
                    "compares the column '"
                            + threshold.field()
                            + "', which has a value that is not a number");
        return threshold.isMetBy(number.doubleValue());
    }

    private Map<String, String> labels(Map<String, Object> row) {
        var labels = new HashMap<>(rule.labels());
        labels.put(Alert.NAME_LABEL, rule.name());
        columnsByLabel.forEach((label, column) -> {
            // Alertmanager treats an empty label as absent.
            String text = AlertText.field(row, column);
            if (!text.isEmpty()) labels.put(label, AlertText.labelValue(text));
        });
        return labels;
    }

    private Alert alert(Map<String, String> labels, Map<String, Object> row, long endMillis) {
        String value = AlertText.labelValue(AlertText.field(row, threshold.field()));
        var fields = new HashMap<>(row);
        fields.put(VALUE, value);
        var annotations = new HashMap<>(rule.annotations());
        annotations.replaceAll((_, template) -> AlertText.expand(template, fields));
        return new Alert(labels, annotations, value, false, endMillis);
    }
}
