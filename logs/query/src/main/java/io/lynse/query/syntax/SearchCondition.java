package io.lynse.query.syntax;

import java.util.List;

/** A search. Unlike an expression, it is always true or false, and never null. */
public sealed interface SearchCondition {
    record All(List<SearchCondition> operands) implements SearchCondition {}

    record Any(List<SearchCondition> operands) implements SearchCondition {}

    record Not(SearchCondition operand) implements SearchCondition {}

    /** A substring of the raw line, in which {@code *} matches any text. */
    record Text(String pattern) implements SearchCondition {}

    /** Like {@link Text}, but the case must match. */
    record ExactText(String pattern) implements SearchCondition {}

    /** Matches if the expression is true. */
    record Holds(Expr condition) implements SearchCondition {}

    /** Text in the raw line that has no ASCII letter or digit directly before or after it. */
    record Term(String token) implements SearchCondition {}

    record FieldTest(String field, ComparisonOperator operator, String value)
            implements SearchCondition {}

    record FieldIn(String field, List<String> values) implements SearchCondition {}
}
