package io.lynse.query.logql.syntax;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.logql.label.Quantities;
import io.lynse.query.logql.metric.Grouping;
import io.lynse.query.logql.metric.MetricExpr;
import io.lynse.query.logql.metric.Operator;
import io.lynse.query.logql.metric.RangeFunction;
import io.lynse.query.logql.metric.VectorFunction;
import io.lynse.query.logql.pipeline.LogSelection;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/**
 * Parses LogQL. Every method throws QueryException for text that is invalid, unsupported or too
 * large.
 */
public final class LogQlParser {
    /** Quoting can double the text, which must then still fit into a native query. */
    static final int CHARS_MAX = 30_000;

    static final int OPERANDS_MAX = 200;
    static final int RANGES_MAX = 30;

    private final LogQlScanner in;
    private int operands;
    private int ranges;

    private LogQlParser(String text, LogQlContext context) {
        if (text.length() > CHARS_MAX) {
            throw new QueryException(
                    QueryException.Code.QUERY_TOO_LARGE,
                    "The query has "
                            + text.length()
                            + " characters. The limit is "
                            + CHARS_MAX
                            + ".",
                    "Split it into several queries.");
        }
        in = new LogQlScanner(text, context);
    }

    /** Returns whether the text starts like a query for log lines. */
    public static boolean isLogQuery(String text) {
        return new LogQlParser(text, LogQlContext.DETACHED).in.atSelector();
    }

    public static LogSelection parseLogQuery(String text) {
        return parseLogQuery(text, LogQlContext.DETACHED);
    }

    public static LogSelection parseLogQuery(String text, LogQlContext context) {
        return QueryThreads.parse(() -> readLogQuery(text, context));
    }

    private static LogSelection readLogQuery(String text, LogQlContext context) {
        LogQlScanner in = new LogQlParser(text, context).in;
        if (!in.atSelector()) throw in.unexpected("a stream selector such as {index=\"main\"}");
        LogSelection selection = new SelectionParser(in, false).read().selection();
        in.expectEnd();
        return selection;
    }

    public static MetricExpr parseMetricQuery(String text) {
        return parseMetricQuery(text, LogQlContext.DETACHED);
    }

    public static MetricExpr parseMetricQuery(String text, LogQlContext context) {
        return QueryThreads.parse(() -> readMetricQuery(text, context));
    }

    private static MetricExpr readMetricQuery(String text, LogQlContext context) {
        var parser = new LogQlParser(text, context);
        MetricExpr expression = parser.expression(0);
        parser.in.expectEnd();
        return expression;
    }

    /** Reads operands, and the operators of at least this precedence between them. */
    private MetricExpr expression(int precedence) {
        MetricExpr left = operand();
        while (true) {
            Operator operator =
                    Stream.of(Operator.values())
                            .filter(each -> in.at(each.symbol()))
                            .findFirst()
                            .orElse(null);
            if (operator == null || operator.precedence() < precedence) return left;
            left = binary(left, operator);
        }
    }

    private MetricExpr binary(MetricExpr left, Operator operator) {
        int start = in.mark();
        in.expect(operator.symbol());
        boolean returnsBool = in.take("bool");
        if (returnsBool && !operator.isComparison())
            throw in.invalid(start, "bool applies only to comparisons");
        MetricExpr.Matching matching = matching();
        MetricExpr right =
                in.nested(() ->
                        expression(operator.precedence() + (operator == Operator.POWER ? 0 : 1)));
        boolean hasScalar = left instanceof MetricExpr.Scalar || right instanceof MetricExpr.Scalar;
        if (hasScalar && operator.isSetOperator())
            throw in.invalid(
                    start,
                    "this operator needs series on both sides; write vector(0) instead of 0");
        // Release 0.3.0 refuses a modifier that has no effect.
        if (hasScalar
                ? !matching.equals(MetricExpr.Matching.DEFAULT)
                : operator.isSetOperator()
                        && matching.cardinality() != MetricExpr.Cardinality.ONE_TO_ONE)
            in.context().newSyntax().run();
        if (left instanceof MetricExpr.Scalar(double a)
                && right instanceof MetricExpr.Scalar(double b))
            return new MetricExpr.Scalar(operator.apply(a, b));
        return new MetricExpr.Binary(left, operator, returnsBool, matching, right);
    }

    private MetricExpr.Matching matching() {
        Grouping labels = grouping("on", "ignoring");
        if (labels == null) return MetricExpr.Matching.DEFAULT;
        MetricExpr.Cardinality cardinality;
        if (in.take("group_left")) cardinality = MetricExpr.Cardinality.MANY_TO_ONE;
        else if (in.take("group_right")) cardinality = MetricExpr.Cardinality.ONE_TO_MANY;
        else return new MetricExpr.Matching(labels, MetricExpr.Cardinality.ONE_TO_ONE, List.of());
        return new MetricExpr.Matching(labels, cardinality, in.at("(") ? names() : List.of());
    }

    private @Nullable Grouping grouping(String keeping, String dropping) {
        if (in.take(keeping)) return new Grouping(true, names());
        return in.take(dropping) ? new Grouping(false, names()) : null;
    }

    private List<String> names() {
        return in.inParentheses(() ->
                in.at(")")
                        ? List.<String>of()
                        : in.list(",", in::name).stream().distinct().toList());
    }

    private MetricExpr operand() {
        if (++operands > OPERANDS_MAX) throw in.tooLarge(OPERANDS_MAX + " operands");
        if (in.at("(")) return in.inParentheses(() -> expression(0));
        if (in.atQuantity()) return new MetricExpr.Scalar(number());
        if (in.take("vector")) return new MetricExpr.Constant(in.inParentheses(this::number));
        if (in.take("label_replace")) return in.inParentheses(this::labelReplace);
        for (RangeFunction function : RangeFunction.values()) {
            if (in.at(function.name())) return range(function);
        }
        for (VectorFunction function : VectorFunction.values()) {
            if (in.at(function.name())) return aggregate(function);
        }
        if (in.at("{"))
            throw in.invalid(
                    in.mark(),
                    "a log query needs a range function here, as in"
                            + " count_over_time({index=\"main\"}[5m])");
        if (!in.atName()) throw in.unexpected("a stream selector, a function or a number");
        throw in.unsupported(
                "function",
                "A log query starts with a selector, such as {index=\"main\"}. The LogQL reference"
                        + " lists the functions.");
    }

    private MetricExpr labelReplace() {
        int start = in.mark();
        MetricExpr operand = expression(0);
        if (operand instanceof MetricExpr.Scalar)
            throw in.invalid(start, "label_replace needs series, not a number");
        in.expect(",");
        int targetStart = in.mark();
        String target = stringParameter();
        if (!LogQlScanner.isName(target))
            throw in.invalid(targetStart, "label_replace needs a valid label name");
        String replacement = stringParameter();
        int sourceStart = in.mark();
        String source = stringParameter();
        if (!source.isEmpty() && !LogQlScanner.isName(source))
            throw in.invalid(sourceStart, "label_replace needs a valid label name");
        return new MetricExpr.LabelReplace(operand, target, replacement, source, in.regex("(?s)"));
    }

    private String stringParameter() {
        String value = in.string();
        in.expect(",");
        return value;
    }

    private double number() {
        return in.quantity("a number", Quantities::number);
    }

    private double parameter() {
        double value = number();
        in.expect(",");
        return value;
    }

    private MetricExpr range(RangeFunction function) {
        if (++ranges > RANGES_MAX) throw in.tooLarge(RANGES_MAX + " range functions");
        int start = in.mark();
        String name = in.name();
        in.expect("(");
        double parameter = function == RangeFunction.QUANTILE_OVER_TIME ? parameter() : 0;
        MetricExpr.Range range = new SelectionParser(in, true).read().range(function, parameter);
        in.expect(")");
        if (range.unwrap() == null && function.needsUnwrap())
            throw in.invalid(start, name + " needs unwrap");
        if (range.unwrap() != null && !function.acceptsUnwrap())
            throw in.invalid(start, name + " does not accept unwrap");
        Grouping grouping = grouping("by", "without");
        if (grouping == null) return range;
        if (!function.acceptsGrouping())
            throw in.invalid(start, name + " does not accept grouping; enclose it in sum by");
        return range.groupedBy(grouping);
    }

    private MetricExpr aggregate(VectorFunction function) {
        int start = in.mark();
        String name = in.name();
        Grouping grouping = grouping("by", "without");
        in.expect("(");
        double count = function.takesCount() ? parameter() : 0;
        if (function.takesCount() && (count < 1 || count != Math.rint(count)))
            throw in.invalid(start, name + " needs a positive whole number");
        MetricExpr operand = in.nested(() -> expression(0));
        in.expect(")");
        if (operand instanceof MetricExpr.Scalar)
            throw in.invalid(start, name + " needs series, not a number");
        if (grouping == null) grouping = grouping("by", "without");
        if (grouping != null && function.onlySorts())
            throw in.invalid(start, name + " does not accept grouping");
        return new MetricExpr.Aggregate(
                function, (int) count, grouping == null ? Grouping.NO_LABELS : grouping, operand);
    }
}
