package io.lynse.query.expression;

import com.google.re2j.Pattern;

import io.lynse.query.syntax.ComparisonOperator;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.ScalarFunction;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** An expression that is ready for evaluation. Thread-safe. */
public final class CompiledExpression {
    private interface Node {
        @Nullable Object evaluate(FieldLookup row);
    }

    private interface Unary {
        @Nullable Object apply(Object value);
    }

    private interface Binary {
        @Nullable Object apply(Object left, Object right);
    }

    private final Set<String> fields = new LinkedHashSet<>();
    private final Node root;

    private CompiledExpression(Expr expression) {
        root = compile(expression);
    }

    public static CompiledExpression of(Expr expression) {
        return new CompiledExpression(expression);
    }

    /** Returns the names of the fields that the expression reads, as written. */
    public Set<String> fields() {
        return Collections.unmodifiableSet(fields);
    }

    /** Returns the value. Throws QUERY_MEMORY_EXCEEDED if a computed string is too long. */
    public @Nullable Object evaluate(FieldLookup row) {
        return root.evaluate(row);
    }

    public boolean isTrue(FieldLookup row) {
        return isTrue(root, row);
    }

    private static boolean isTrue(Node condition, FieldLookup row) {
        return condition.evaluate(row) instanceof Boolean result && result;
    }

    private Node compile(Expr expression) {
        return switch (expression) {
            case Expr.Literal literal -> {
                Object value = Values.of(literal.value());
                yield _ -> value;
            }
            case Expr.Field(String name) -> {
                fields.add(name);
                yield row -> row.get(name);
            }
            case Expr.Or(var operands) -> logic(compileAll(operands), true);
            case Expr.And(var operands) -> logic(compileAll(operands), false);
            case Expr.Not(var operand) ->
                    unary(compile(operand), value -> value instanceof Boolean is ? !is : null);
            case Expr.Compare(var left, var operator, var right) ->
                    binary(compile(left), compile(right), (a, b) -> Values.compare(a, operator, b));
            case Expr.Like(var value, var pattern) ->
                    binary(
                            compile(value),
                            compile(pattern),
                            (a, b) -> TextFunctions.like(Values.text(a), Values.text(b)));
            case Expr.In(var value, var options) -> in(compile(value), compileAll(options));
            case Expr.Calculate(var first, var steps) -> calculate(compile(first), steps);
            case Expr.Call(var function, var arguments) -> call(function, arguments);
        };
    }

    private Node[] compileAll(List<Expr> expressions) {
        return expressions.stream().map(this::compile).toArray(Node[]::new);
    }

    /** Three-valued logic, in which one operand with the deciding value outweighs any null. */
    private static Node logic(Node[] operands, boolean deciding) {
        return row -> {
            boolean unknown = false;
            for (Node operand : operands) {
                if (!(operand.evaluate(row) instanceof Boolean value)) unknown = true;
                else if (value == deciding) return deciding;
            }
            return unknown ? null : !deciding;
        };
    }

    private static Node in(Node operand, Node[] options) {
        return row -> {
            Object value = operand.evaluate(row);
            boolean unknown = false;
            for (Node option : options) {
                Boolean equal =
                        Values.compare(value, ComparisonOperator.EQUAL, option.evaluate(row));
                if (equal == null) unknown = true;
                else if (equal) return true;
            }
            return unknown ? null : false;
        };
    }

    private Node calculate(Node first, List<Expr.Step> steps) {
        Node[] operands = compileAll(steps.stream().map(Expr.Step::operand).toList());
        return row -> {
            Object result = first.evaluate(row);
            for (int i = 0; i < operands.length && result != null; i++) {
                Object operand = operands[i].evaluate(row);
                if (operand == null) return null;
                result = Arithmetic.apply(result, steps.get(i).operator(), operand);
            }
            return result;
        };
    }

    private Node call(ScalarFunction function, List<Expr> expressions) {
        Node[] arguments = compileAll(expressions);
        Node first = arguments[0];
        return switch (function) {
            case IF -> row -> arguments[isTrue(first, row) ? 1 : 2].evaluate(row);
            case CASE -> row -> firstMatchingCase(arguments, row);
            case COALESCE -> row -> firstNonNull(arguments, row);
            case ISNULL -> row -> first.evaluate(row) == null;
            case ISNOTNULL -> row -> first.evaluate(row) != null;
            case TONUMBER -> unary(first, value -> Values.of(Values.exactNumber(value)));
            case TOSTRING -> unary(first, Values::text);
            case LEN -> unary(first, TextFunctions::length);
            case LOWER -> unary(first, TextFunctions::lower);
            case UPPER -> unary(first, TextFunctions::upper);
            case SUBSTR -> substring(first, arguments[1], optional(arguments, 2, Long.MAX_VALUE));
            case STARTSWITH ->
                    binary(
                            first,
                            arguments[1],
                            (a, b) -> Values.text(a).startsWith(Values.text(b)));
            case ENDSWITH ->
                    binary(first, arguments[1], (a, b) -> Values.text(a).endsWith(Values.text(b)));
            case CONTAINS -> binary(first, arguments[1], TextFunctions::contains);
            case MATCH -> match(first, expressions.get(1));
            case ABS -> unary(first, Arithmetic::abs);
            case CEIL -> unary(first, value -> Arithmetic.toWhole(value, Math::ceil));
            case FLOOR -> unary(first, value -> Arithmetic.toWhole(value, Math::floor));
            case SQRT -> unary(first, value -> Arithmetic.applyReal(value, Math::sqrt));
            // StrictMath gives the same result on every node.
            case LN -> unary(first, value -> Arithmetic.applyReal(value, StrictMath::log));
            case ROUND -> binary(first, optional(arguments, 1, 0L), Arithmetic::round);
            case STRFTIME -> binary(first, arguments[1], TextFunctions::formatTime);
        };
    }

    private static Node optional(Node[] arguments, int index, Object defaultValue) {
        return index < arguments.length ? arguments[index] : _ -> defaultValue;
    }

    private static @Nullable Object firstMatchingCase(Node[] pairs, FieldLookup row) {
        for (int i = 0; i < pairs.length; i += 2) {
            if (isTrue(pairs[i], row)) return pairs[i + 1].evaluate(row);
        }
        return null;
    }

    private static @Nullable Object firstNonNull(Node[] arguments, FieldLookup row) {
        for (Node argument : arguments) {
            Object value = argument.evaluate(row);
            if (value != null) return value;
        }
        return null;
    }

    private static Node substring(Node operand, Node start, Node length) {
        return row -> {
            Object text = operand.evaluate(row);
            Number first = Values.number(start.evaluate(row));
            Number count = Values.number(length.evaluate(row));
            if (text == null || first == null || count == null) return null;
            return TextFunctions.substring(Values.text(text), first.longValue(), count.longValue());
        };
    }

    private static Node match(Node operand, Expr regex) {
        if (!(regex instanceof Expr.Literal(String text)))
            throw new IllegalArgumentException("the pattern of match must be a literal: " + regex);
        Pattern pattern = Pattern.compile(text);
        return unary(operand, value -> pattern.matcher(Values.text(value)).find());
    }

    /** Applies a function that gives null for null. */
    private static Node unary(Node operand, Unary function) {
        return row -> {
            Object value = operand.evaluate(row);
            return value == null ? null : function.apply(value);
        };
    }

    /** Applies a function that gives null if either operand is null. */
    private static Node binary(Node left, Node right, Binary function) {
        return row -> {
            Object a = left.evaluate(row);
            Object b = a == null ? null : right.evaluate(row);
            return a == null || b == null ? null : function.apply(a, b);
        };
    }
}
