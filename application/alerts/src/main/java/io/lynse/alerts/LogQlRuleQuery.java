package io.lynse.alerts;

import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.logql.AlertTemplate;
import io.lynse.query.logql.LogQl;
import io.lynse.query.logql.MetricResult;
import io.lynse.query.logql.Series;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Evaluates a LogQL expression at the end of a window. As in Loki's ruler, each series is an alert.
 */
final class LogQlRuleQuery extends RuleQuery {
    private static final String METRIC_NAME_LABEL = "__name__";

    /** Loki's default limit for the value of a stream label. */
    private static final int LABEL_CHARS_MAX = 2048;

    /**
     * The limit for all labels of an alert, and for all its annotations. It bounds the stored
     * state.
     */
    private static final int TOTAL_CHARS_MAX = 8192;

    private static final String DEFAULT_STREAM = "main";

    /** Finds the label in a selector, a label filter or a grouping. */
    private static final Pattern NAMES_INDEX = Pattern.compile("[({,|]\\s*index\\s*[,)=!]");

    private final String expression;
    private final boolean namesIndex;
    private final LogQlOptions options;
    private final LogQl logQl;
    private final Map<String, AlertTemplate> labelTemplates;
    private final Map<String, AlertTemplate> annotationTemplates;

    LogQlRuleQuery(AlertRule rule, LogQlOptions options, DistributedQueries queries) {
        this.expression = rule.query();
        this.namesIndex = NAMES_INDEX.matcher(expression).find();
        this.options = options;
        if (LogQl.kind(expression) == LogQl.Kind.LOG)
            throw AlertRule.invalid(
                    "query", "must be a metric query; use count_over_time to count lines");
        if (rule.labels().containsKey(METRIC_NAME_LABEL))
            throw AlertRule.invalid("labels", "cannot set " + METRIC_NAME_LABEL);
        String stream = options.stream();
        logQl =
                stream == null
                        ? new LogQl(queries)
                        : new LogQl(
                                queries.scoped(
                                        () -> NamePatterns.parse(stream), UnaryOperator.identity()),
                                () -> List.of(stream));
        labelTemplates = parse("labels", rule.labels());
        annotationTemplates = parse("annotations", rule.annotations());
    }

    @SuppressWarnings("UnusedException") // the message has the cause
    private static Map<String, AlertTemplate> parse(String field, Map<String, String> texts) {
        var templates = new HashMap<String, AlertTemplate>();
        texts.forEach((name, text) -> {
            try {
                templates.put(name, new AlertTemplate(text));
            } catch (IllegalArgumentException invalid) {
                throw AlertRule.invalid(
                        field + "." + name, "is not a valid template: " + invalid.getMessage());
            }
        });
        return templates;
    }

    @Override
    Result run(
            long endMillis,
            Set<Map<String, String>> active,
            boolean wantsHints,
            Deadline deadline) {
        MetricResult result =
                logQl.instant(expression, TimeUnit.MILLISECONDS.toNanos(endMillis), deadline);
        // One query thread runs all templates. Otherwise each would wait for a thread of its own.
        List<Alert> matches = QueryThreads.parse(() -> alerts(result, endMillis, active, deadline));
        List<String> hints =
                wantsHints && result.scanned() == 0
                        ? List.of(
                                "The query found no events in its time range. Check the rule's"
                                        + " stream.")
                        : List.of();
        return new Result(matches, result.scanned(), hints);
    }

    private List<Alert> alerts(
            MetricResult result,
            long endMillis,
            Set<Map<String, String>> active,
            Deadline deadline) {
        var matches = new ArrayList<Alert>();
        var fingerprints = new HashSet<String>();
        for (Series series : result.series()) {
            var input =
                    new AlertTemplate.Input(
                            seriesLabels(series),
                            series.value(0),
                            options.externalLabels(),
                            Instant.ofEpochMilli(endMillis));
            Map<String, String> labels = labels(input, deadline);
            if (!fingerprints.add(Alert.fingerprint(labels)))
                throw AlertRule.invalid(
                        "labels",
                        "make two series the same alert; remove the rule's label that replaces a"
                                + " label of the series, or aggregate the series");
            if (matches.size() <= RuleState.ALERTS_MAX || active.contains(labels))
                matches.add(
                        new Alert(
                                labels,
                                annotations(input, deadline),
                                AlertTemplate.valueText(input),
                                false,
                                endMillis));
        }
        return matches;
    }

    /**
     * Omits the label that Lynse adds for the rule's own stream, unless the expression names it.
     * Loki has no such label, so it would change the identity of an imported alert.
     */
    private Map<String, String> seriesLabels(Series series) {
        if (namesIndex) return series.labels();
        var labels = new HashMap<>(series.labels());
        labels.remove(LogEvent.INDEX, Objects.requireNonNullElse(options.stream(), DEFAULT_STREAM));
        return labels;
    }

    private Map<String, String> labels(AlertTemplate.Input input, Deadline deadline) {
        var labels = new HashMap<>(input.labels());
        labels.remove(METRIC_NAME_LABEL);
        labels.putAll(render(labelTemplates, input, deadline));
        labels.put(Alert.NAME_LABEL, options.alertName());
        labels.values().removeIf(String::isEmpty);
        options.addExternalLabels(labels);
        labels.replaceAll((_, text) -> AlertText.labelValue(text, LABEL_CHARS_MAX));
        if (chars(labels) > TOTAL_CHARS_MAX)
            throw AlertRule.invalid(
                    "labels",
                    "of a series exceed "
                            + TOTAL_CHARS_MAX
                            + " characters in total; aggregate by fewer labels");
        return labels;
    }

    private Map<String, String> annotations(AlertTemplate.Input input, Deadline deadline) {
        Map<String, String> texts = render(annotationTemplates, input, deadline);
        int charsMax =
                chars(texts) <= TOTAL_CHARS_MAX ? TOTAL_CHARS_MAX : TOTAL_CHARS_MAX / texts.size();
        texts.replaceAll((_, text) -> AlertText.abridge(text, charsMax));
        return texts;
    }

    private static Map<String, String> render(
            Map<String, AlertTemplate> templates, AlertTemplate.Input input, Deadline deadline) {
        var texts = new HashMap<String, String>();
        templates.forEach((name, template) -> {
            long mark = QueryWork.mark();
            texts.put(name, template.render(input));
            QueryWork.releaseTo(mark);
            // A template that was stopped returns an error text, which must not be sent.
            QueryWork.checkRunning();
            if (deadline.control().isCancelled()) throw QueryBudget.cancelled();
            if (deadline.passed()) throw QueryBudget.timeout();
        });
        return texts;
    }

    private static long chars(Map<String, String> texts) {
        return texts.entrySet().stream()
                .mapToLong(each -> each.getKey().length() + each.getValue().length())
                .sum();
    }
}
