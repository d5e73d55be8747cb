package io.lynse.query.command;

import io.lynse.model.filter.RegexSyntax;
import io.lynse.query.api.QueryException;
import io.lynse.query.expression.CompiledExpression;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.ComparisonOperator;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.ScalarFunction;
import io.lynse.query.syntax.SearchCondition;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Refuses the conditions of a deletion that match everything because a part is empty. The usual
 * causes are an unset shell variable and a subsearch with a misspelled stream name.
 */
public final class DeletionConditions {
    /** These functions are true for every text if their second argument is empty. */
    private static final Set<ScalarFunction> TEXT_TESTS =
            Set.of(ScalarFunction.STARTSWITH, ScalarFunction.ENDSWITH, ScalarFunction.CONTAINS);

    /** A single wildcard is deliberate. Two wildcards remain of a missing text between them. */
    private static final Pattern ONLY_WILDCARDS = Pattern.compile("\\*{2,}|%{2,}");

    private DeletionConditions() {}

    /**
     * Checks the streams and filters of a pipeline that was parsed with the results of its
     * subsearches.
     *
     * @throws QueryException INVALID_QUERY if a condition is empty
     */
    public static void requireNonEmpty(Pipeline pipeline) {
        pipeline.sources().forEach(DeletionConditions::checkPattern);
        for (Stage stage : pipeline.stages()) {
            if (stage instanceof Search(SearchCondition search)) check(search, false);
            if (stage instanceof Where(Expr expression)) check(expression);
        }
    }

    private static void check(SearchCondition condition, boolean negated) {
        switch (condition) {
            case SearchCondition.All(var operands) ->
                    operands.forEach(each -> check(each, negated));
            case SearchCondition.Any(var operands) -> {
                // Only a subsearch without rows has no alternatives.
                if (negated && operands.isEmpty()) {
                    throw new QueryException(
                            QueryException.Code.INVALID_QUERY,
                            "A subsearch under NOT returned no rows, so delete would keep no"
                                    + " events.",
                            "Correct the subsearch, or remove the condition.");
                }
                operands.forEach(each -> check(each, negated));
            }
            case SearchCondition.Not(var operand) -> check(operand, !negated);
            case SearchCondition.Text(String text) -> checkText(text);
            case SearchCondition.ExactText(String text) -> checkText(text);
            case SearchCondition.Term(String token) -> checkText(token);
            case SearchCondition.FieldTest(_, var operator, String value) -> {
                checkPattern(value);
                if (isOrdering(operator) && value.isBlank()) throw empty("bound");
            }
            case SearchCondition.FieldIn(_, var values) ->
                    values.forEach(DeletionConditions::checkPattern);
            case SearchCondition.Holds(var expression) -> check(expression);
        }
    }

    private static void check(Expr expression) {
        switch (expression) {
            case Expr.And(var operands) -> operands.forEach(DeletionConditions::check);
            case Expr.Or(var operands) -> operands.forEach(DeletionConditions::check);
            case Expr.Not(var operand) -> check(operand);
            case Expr.Matches(var search) -> check(search, false);
            case Expr.Like(var value, var pattern) -> {
                checkLike(pattern);
                check(value);
            }
            case Expr.In(var value, var options) -> {
                check(value);
                options.forEach(DeletionConditions::check);
            }
            case Expr.Calculate(var first, var steps) -> {
                check(first);
                steps.forEach(step -> check(step.operand()));
            }
            case Expr.Bucket(var value, _) -> check(value);
            case Expr.Compare(var left, var operator, var right) -> {
                if (isOrdering(operator) && (isEmptyText(left) || isEmptyText(right)))
                    throw empty("bound");
                check(left);
                check(right);
            }
            case Expr.Call(var function, List<Expr> arguments) -> {
                if (TEXT_TESTS.contains(function) && isEmptyText(arguments.getLast()))
                    throw empty("search text");
                if (function == ScalarFunction.BETWEEN
                        && arguments.stream().anyMatch(DeletionConditions::isEmptyText))
                    throw empty("bound");
                if (function == ScalarFunction.ILIKE) checkLike(arguments.getLast());
                if (function == ScalarFunction.MATCH || function == ScalarFunction.MVFIND)
                    checkRegex(arguments.getLast());
                arguments.forEach(DeletionConditions::check);
            }
            case Expr.Literal _, Expr.Field _ -> {}
        }
    }

    private static void checkText(String text) {
        if (text.isBlank()) throw empty("search text");
        checkPattern(text);
    }

    private static void checkPattern(String pattern) {
        if (ONLY_WILDCARDS.matcher(pattern).matches()) throw empty("text between two wildcards");
    }

    private static void checkLike(Expr pattern) {
        if (!(constant(pattern) instanceof String text)) return;
        if (text.equals("%")) throw empty("prefix or suffix");
        checkPattern(text);
    }

    private static void checkRegex(Expr pattern) {
        if (constant(pattern) instanceof String regex
                && RegexSyntax.requiresNoText(regex, DeletionConditions::finds))
            throw empty("regular expression or alternative");
    }

    private static boolean finds(String regex, String text) {
        List<Expr> arguments = List.of(new Expr.Literal(text), new Expr.Literal(regex));
        return Boolean.TRUE.equals(constant(new Expr.Call(ScalarFunction.MATCH, arguments)));
    }

    private static boolean isEmptyText(Expr expression) {
        return "".equals(constant(expression));
    }

    /** Returns the value of an expression, or null if it depends on the event. */
    private static @Nullable Object constant(Expr expression) {
        CompiledExpression compiled = CompiledExpression.of(expression);
        return compiled.fields().isEmpty() ? compiled.evaluate(_ -> null) : null;
    }

    private static boolean isOrdering(ComparisonOperator operator) {
        return operator != ComparisonOperator.EQUAL && operator != ComparisonOperator.NOT_EQUAL;
    }

    private static QueryException empty(String part) {
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "delete cannot run with an empty " + part + ", which does not limit the deletion.",
                "Check for an unset variable. Write the value, or remove the condition.");
    }
}
