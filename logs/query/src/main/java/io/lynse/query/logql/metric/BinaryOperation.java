package io.lynse.query.logql.metric;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.Labels;

import java.util.HashSet;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Applies a binary operator to the samples of each step. Two vectors are combined by a hash join,
 * which keeps only one side in memory. Not thread-safe.
 */
final class BinaryOperation implements StepSource {
    private static final int MATCH_BYTES = 40;

    private final MetricExpr.Binary binary;
    private final StepSource left;
    private final StepSource right;
    private final UnaryOperator<Labels> keys;
    private final PartitionedGroups<Match> matches;
    private final boolean swapped;

    /** Whether two samples of the side with several series can give results with equal labels. */
    private final boolean resultsMayCollide;

    /** The samples of the kept side that have one key. */
    private final class Match implements PartitionedGroups.State {
        Labels labels = Labels.NONE;
        double value;
        int samples;
        int uses;

        @Override
        public void add(Sample sample) {
            if (!binary.matching().copied().isEmpty()) labels = sample.labels();
            value = sample.value();
            samples++;
        }

        @Override
        public long bytes() {
            return MATCH_BYTES + QueryBudget.sizeOf(labels.text());
        }
    }

    BinaryOperation(
            MetricExpr.Binary binary,
            StepSource left,
            StepSource right,
            LabelCache cache,
            QueryBudget budget) {
        this.binary = binary;
        this.left = left;
        this.right = right;
        keys = cache.groupsOf(binary.matching().labels());
        matches = new PartitionedGroups<>(Match::new, budget);
        swapped = binary.matching().cardinality() == MetricExpr.Cardinality.ONE_TO_MANY;
        resultsMayCollide =
                !binary.matching().copied().isEmpty()
                        || mayRepeatLabels(swapped ? binary.right() : binary.left());
    }

    private static boolean mayRepeatLabels(MetricExpr expression) {
        return switch (expression) {
            case MetricExpr.LabelReplace _ -> true;
            case MetricExpr.Aggregate each ->
                    (each.function().takesCount() || each.function().onlySorts())
                            && mayRepeatLabels(each.operand());
            case MetricExpr.Binary each ->
                    mayRepeatLabels(each.left()) || mayRepeatLabels(each.right());
            case MetricExpr.Scalar _, MetricExpr.Constant _, MetricExpr.Range _ -> false;
        };
    }

    @Override
    public void forEach(int step, Consumer<Sample> result) {
        QueryWork.count(QueryWork.ITEM_STEPS);
        if (binary.left() instanceof MetricExpr.Scalar(double scalar)) {
            right.forEach(step, sample -> add(sample, scalar, sample.value(), result));
        } else if (binary.right() instanceof MetricExpr.Scalar(double scalar)) {
            left.forEach(step, sample -> add(sample, sample.value(), scalar, result));
        } else if (binary.operator() == Operator.OR) {
            matches.forEachPartition(() -> {
                left.forEach(
                        step, matches.isFirstPartition() ? result.andThen(this::keep) : this::keep);
                right.forEach(step, filter(false, result));
            });
        } else if (binary.operator().isSetOperator()) {
            matches.forEachPartition(() -> {
                right.forEach(step, this::keep);
                left.forEach(step, filter(binary.operator() == Operator.AND, result));
            });
        } else {
            matches.forEachPartition(() -> {
                (swapped ? left : right).forEach(step, this::keep);
                (swapped ? right : left).forEach(step, join(result));
            });
        }
    }

    private void keep(Sample sample) {
        matches.add(keys.apply(sample.labels()), sample);
    }

    private Consumer<Sample> filter(boolean keepsMatches, Consumer<Sample> result) {
        return sample -> {
            QueryWork.count(QueryWork.ITEM_STEPS);
            Labels key = keys.apply(sample.labels());
            if (matches.isInPartition(key) && matches.states().containsKey(key) == keepsMatches)
                result.accept(sample);
        };
    }

    private Consumer<Sample> join(Consumer<Sample> result) {
        boolean oneToOne = binary.matching().cardinality() == MetricExpr.Cardinality.ONE_TO_ONE;
        var seen = new HashSet<Labels>();
        return many -> {
            Labels key = keys.apply(many.labels());
            Match one = matches.states().get(key);
            if (one == null) return;
            var sample =
                    new Sample(
                            oneToOne ? key : resultLabels(many, one),
                            swapped ? one.value : many.value());
            boolean repeats = oneToOne && ++one.uses > 1;
            if (!oneToOne && resultsMayCollide) {
                matches.reserveForPass(sample.bytes());
                repeats = !seen.add(sample.labels());
            }
            if (one.samples > 1 || repeats) throw severalMatches(key);
            add(sample, sample.value(), swapped ? many.value() : one.value, result);
        };
    }

    private QueryException severalMatches(Labels key) {
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "The operator %s has several matches for the labels %s."
                        .formatted(binary.operator().symbol(), key.text()),
                "Aggregate the operands, or name the side with several series by group_left"
                        + " or group_right.");
    }

    private Labels resultLabels(Sample many, Match one) {
        if (binary.matching().copied().isEmpty()) return many.labels();
        Map<String, String> labels = many.labels().toMap();
        Map<String, String> source = one.labels.toMap();
        for (String name : binary.matching().copied())
            labels.put(name, source.getOrDefault(name, ""));
        return Labels.of(labels);
    }

    /**
     * @param sample the labels of the result, and the value that a comparison keeps
     */
    private void add(Sample sample, double leftValue, double rightValue, Consumer<Sample> result) {
        QueryWork.count(QueryWork.ITEM_STEPS);
        double value = binary.operator().apply(leftValue, rightValue);
        if (!binary.operator().isComparison() || binary.returnsBool())
            result.accept(new Sample(sample.labels(), value));
        else if (value == 1) result.accept(sample);
    }
}
