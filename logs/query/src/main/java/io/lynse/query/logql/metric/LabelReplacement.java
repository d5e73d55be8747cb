package io.lynse.query.logql.metric;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.Regexes;
import io.lynse.query.logql.label.Labels;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Evaluates {@code label_replace}. Several samples can get the same labels, and an enclosing
 * aggregation then merges them. Not thread-safe.
 */
final class LabelReplacement implements StepSource {

    private static final Pattern REFERENCE = Pattern.compile("\\$(?:(\\$|\\w+)|\\{(\\w+)\\})");

    private final MetricExpr.LabelReplace call;
    private final StepSource operand;
    private final UnaryOperator<Labels> replacement;

    /** The index of each group of the regular expression, by its name and by its number. */
    private final Map<String, Integer> groups;

    LabelReplacement(MetricExpr.LabelReplace call, StepSource operand, LabelCache cache) {
        this.call = call;
        this.operand = operand;

        groups = new HashMap<>(call.regex().namedGroups());
        for (int i = 0; i <= call.regex().groupCount(); i++) groups.put(Integer.toString(i), i);
        replacement = cache.cached(this::replace);
    }

    @Override
    public void forEach(int step, Consumer<Sample> consumer) {
        operand.forEach(
                step,
                sample -> {
                    QueryWork.count(QueryWork.ITEM_STEPS);
                    long mark = QueryWork.mark();
                    consumer.accept(new Sample(replacement.apply(sample.labels()), sample.value()));
                    QueryWork.releaseTo(mark);
                });
    }

    private Labels replace(Labels original) {
        Map<String, String> labels = original.toMap();
        Matcher match = Regexes.matcher(call.regex(), labels.getOrDefault(call.source(), ""));
        if (!match.matches()) return original;
        labels.put(call.target(), expand(match));
        return Labels.of(labels);
    }

    private String expand(Matcher match) {
        String template = call.replacement();
        QueryWork.allocate(QueryBudget.sizeOf(template));
        var text = new StringBuilder();
        int at = 0;
        for (Matcher reference = REFERENCE.matcher(template);
                reference.find();
                at = reference.end()) {
            String value =
                    resolve(
                            Objects.requireNonNullElse(reference.group(1), reference.group(2)),
                            match);
            QueryWork.allocate(QueryBudget.sizeOf(value));
            text.append(template, at, reference.start()).append(value);
        }
        return text.append(template, at, template.length()).toString();
    }

    /** As in Go, a group that does not exist or did not match is empty. */
    private String resolve(String name, Matcher match) {
        if (name.equals("$")) return name;
        Integer group = groups.get(name);
        return group == null ? "" : Objects.requireNonNullElse(match.group(group), "");
    }
}
