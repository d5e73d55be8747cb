package io.lynse.query.syntax;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** An expression. Chains of operators are lists, so only explicit nesting makes the tree deep. */
public sealed interface Expr {
    /** The value is a String, Long, Double, Boolean or null. */
    record Literal(@Nullable Object value) implements Expr {}

    record Field(String name) implements Expr {}

    record Or(List<Expr> operands) implements Expr {}

    record And(List<Expr> operands) implements Expr {}

    record Not(Expr operand) implements Expr {}

    record Compare(Expr left, ComparisonOperator operator, Expr right) implements Expr {}

    record Like(Expr value, Expr pattern) implements Expr {}

    record In(Expr value, List<Expr> options) implements Expr {}

    /** Applies the steps to {@code first}, from left to right. */
    record Calculate(Expr first, List<Step> steps) implements Expr {}

    /** The operator is one of {@code + - * / %}. */
    record Step(char operator, Expr operand) {}

    /** Is true if the row matches the search. */
    record Matches(SearchCondition search) implements Expr {}

    /** The start of the bucket that contains a time or a number. */
    record Bucket(Expr value, Span span) implements Expr {}

    record Call(ScalarFunction function, List<Expr> arguments) implements Expr {}
}
