package io.lynse.query.logql.metric;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.Labels;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Applies a binary operator to the samples of each step. */
record BinaryOperation(
        MetricExpr.Binary binary,
        StepSource left,
        StepSource right,
        GroupKeys keys,
        QueryBudget budget,
        Set<Labels> combined)
        implements StepSource {
    BinaryOperation(
            MetricExpr.Binary binary, StepSource left, StepSource right, QueryBudget budget) {
        this(
                binary,
                left,
                right,
                new GroupKeys(binary.matching().labels(), budget),
                budget,
                new HashSet<>());
    }

    @Override
    public List<Sample> at(int step) {
        List<Sample> lefts = left.at(step);
        List<Sample> rights = right.at(step);
        QueryWork.count((long) QueryWork.ITEM_STEPS * (1 + lefts.size() + rights.size()));
        var result = new ArrayList<Sample>();
        if (binary.left() instanceof MetricExpr.Scalar(double scalar)) {
            for (Sample sample : rights) add(sample, scalar, sample.value(), result);
        } else if (binary.right() instanceof MetricExpr.Scalar(double scalar)) {
            for (Sample sample : lefts) add(sample, sample.value(), scalar, result);
        } else if (binary.operator() == Operator.OR) {
            result.addAll(lefts);
            result.addAll(filter(rights, lefts, false));
        } else if (binary.operator().isSetOperator()) {
            result.addAll(filter(lefts, rights, binary.operator() == Operator.AND));
        } else {
            join(lefts, rights, result);
        }
        return result;
    }

    private List<Sample> filter(List<Sample> samples, List<Sample> others, boolean keepsMatches) {
        Set<Labels> present = keys.group(others).keySet();
        return samples.stream()
                .filter(sample -> present.contains(keys.of(sample)) == keepsMatches)
                .toList();
    }

    private void join(List<Sample> lefts, List<Sample> rights, List<Sample> result) {
        boolean swapped = binary.matching().cardinality() == MetricExpr.Cardinality.ONE_TO_MANY;
        Map<Labels, List<Sample>> ones = keys.group(swapped ? lefts : rights);
        var seen = new HashSet<Labels>();
        for (Sample many : swapped ? rights : lefts) {
            List<Sample> matches = ones.get(keys.of(many));
            if (matches == null) continue;
            Sample one = matches.getFirst();
            Labels labels = resultLabels(many, one);
            if (matches.size() > 1 || !seen.add(labels)) {
                throw new QueryException(
                        QueryException.Code.INVALID_QUERY,
                        "The operator %s has several matches for the labels %s."
                                .formatted(binary.operator().symbol(), keys.of(many).text()),
                        "Aggregate the operands, or name the side with several series by group_left"
                                + " or group_right.");
            }
            double leftValue = (swapped ? one : many).value();
            add(new Sample(labels, leftValue), leftValue, (swapped ? many : one).value(), result);
        }
    }

    private Labels resultLabels(Sample many, Sample one) {
        if (binary.matching().cardinality() == MetricExpr.Cardinality.ONE_TO_ONE)
            return keys.of(many);
        if (binary.matching().copied().isEmpty()) return many.labels();
        Map<String, String> labels = many.labels().toMap();
        Map<String, String> source = one.labels().toMap();
        for (String name : binary.matching().copied())
            labels.put(name, source.getOrDefault(name, ""));
        Labels result = Labels.of(labels);
        if (combined.add(result)) budget.reserve(2 * QueryBudget.sizeOf(result.text()));
        return result;
    }

    /**
     * @param sample the labels of the result, and the value that a comparison keeps
     */
    private void add(Sample sample, double leftValue, double rightValue, List<Sample> result) {
        double value = binary.operator().apply(leftValue, rightValue);
        if (!binary.operator().isComparison() || binary.returnsBool())
            result.add(new Sample(sample.labels(), value));
        else if (value == 1) result.add(sample);
    }
}
