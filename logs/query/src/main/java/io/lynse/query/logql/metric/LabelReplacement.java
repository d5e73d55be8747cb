package io.lynse.query.logql.metric;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.Regexes;
import io.lynse.query.logql.label.Labels;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Evaluates {@code label_replace}. Several samples can get the same labels, and an enclosing
 * aggregation then merges them. Not thread-safe.
 */
final class LabelReplacement implements StepSource {
    private static final int ENTRY_BYTES = 128;
    private static final Pattern REFERENCE = Pattern.compile("\\$(?:(\\$|\\w+)|\\{(\\w+)\\})");

    private final MetricExpr.LabelReplace call;
    private final StepSource operand;
    private final QueryBudget budget;
    private final Map<Labels, Labels> cache = new HashMap<>();

    /** The index of each group of the regular expression, by its name and by its number. */
    private final Map<String, Integer> groups;

    LabelReplacement(MetricExpr.LabelReplace call, StepSource operand, QueryBudget budget) {
        this.call = call;
        this.operand = operand;
        this.budget = budget;
        groups = new HashMap<>(call.regex().namedGroups());
        for (int i = 0; i <= call.regex().groupCount(); i++) groups.put(Integer.toString(i), i);
    }

    @Override
    public List<Sample> at(int step) {
        var samples = new ArrayList<Sample>();
        for (Sample sample : operand.at(step))
            samples.add(
                    new Sample(
                            cache.computeIfAbsent(sample.labels(), this::replace), sample.value()));
        return samples;
    }

    private Labels replace(Labels original) {
        budget.checkDeadline(cache.size());
        budget.reserve(ENTRY_BYTES + QueryBudget.sizeOf(original.text()));
        Map<String, String> labels = original.toMap();
        Matcher match = Regexes.matcher(call.regex(), labels.getOrDefault(call.source(), ""));
        if (!match.matches()) return original;
        labels.put(call.target(), expand(match));
        return Labels.of(labels);
    }

    private String expand(Matcher match) {
        String template = call.replacement();
        budget.reserve(QueryBudget.sizeOf(template));
        var text = new StringBuilder();
        int at = 0;
        for (Matcher reference = REFERENCE.matcher(template);
                reference.find();
                at = reference.end()) {
            String value = resolve(reference.group(reference.group(1) != null ? 1 : 2), match);
            budget.reserve(QueryBudget.sizeOf(value));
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
