package io.lynse.query.expression;

import io.lynse.query.api.QueryException;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.ScalarFunction;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * A call with its compiled arguments. The methods build its node, and define what the function does
 * with nulls and multivalues.
 */
record FunctionCall(ScalarFunction function, List<Expr> expressions, List<Node> arguments) {
    interface Unary {
        @Nullable Object apply(Object value);
    }

    interface Binary {
        @Nullable Object apply(Object left, Object right);
    }

    interface Variadic {
        @Nullable Object apply(List<Object> values);
    }

    interface NullableVariadic {
        @Nullable Object apply(List<@Nullable Object> values);
    }

    Node compile() {
        return switch (function.family()) {
            case CONDITION -> ConditionFunctions.compile(this);
            case CONVERSION -> ConversionFunctions.compile(this);
            case TEXT -> TextFunctions.compile(this);
            case TIME -> TimeFunctions.compile(this);
            case MATH -> MathFunctions.compile(this);
            case MULTIVALUE -> MultivalueFunctions.compile(this);
            case JSON -> JsonFunctions.compile(this);
            case ADDRESS -> AddressFunctions.compile(this);
        };
    }

    int size() {
        return arguments.size();
    }

    Node argument(int index) {
        return arguments.get(index);
    }

    /** Returns null unless the argument is a string literal. */
    @Nullable String literal(int index) {
        return expressions.get(index) instanceof Expr.Literal(String text) ? text : null;
    }

    /** Adds the value as a last argument, if the call has fewer arguments than {@code size}. */
    FunctionCall withDefault(int size, Object value) {
        if (size() >= size) return this;
        var moreExpressions = new ArrayList<>(expressions);
        moreExpressions.add(new Expr.Literal(value));
        var moreArguments = new ArrayList<>(arguments);
        moreArguments.add(_ -> value);
        return new FunctionCall(function, moreExpressions, moreArguments);
    }

    /** Passes all arguments as they are. */
    Node nullable(NullableVariadic body) {
        return row -> {
            List<@Nullable Object> values = new ArrayList<>(size());
            long chars = 0;
            for (Node argument : arguments) {
                Object value = argument.evaluate(row);
                // Each argument is bounded, but a call can have thousands.
                if (size() > 3) Multivalues.requireChars(chars += Multivalues.chars(value));
                values.add(value);
            }
            return ElementScope.charge(row, body.apply(values));
        };
    }

    /** Gives null if an argument is null. */
    @SuppressWarnings("NullAway") // the list has no nulls
    Node strict(Variadic body) {
        return nullable(values -> values.contains(null) ? null : body.apply(values));
    }

    /** Applies the function to each element of the first argument. */
    Node each(Unary body) {
        Node first = argument(0);
        return row -> {
            Object value = first.evaluate(row);
            return value == null
                    ? null
                    : ElementScope.charge(row, Multivalues.map(value, body::apply));
        };
    }

    /** Is like {@link #each(Unary)}, and also passes the second argument. */
    Node each(Binary body) {
        return eachWithAll(values -> body.apply(values.get(0), values.get(1)));
    }

    /**
     * Replaces the first argument with each of its elements in turn. Gives null if another argument
     * has several elements.
     */
    Node eachWithAll(Variadic body) {
        return strict(values -> {
            for (int i = 1; i < values.size(); i++) {
                Object only = Multivalues.single(values.get(i));
                if (only instanceof List) return null;
                values.set(i, only);
            }
            return Multivalues.map(
                    values.getFirst(),
                    element -> {
                        values.set(0, element);
                        return body.apply(values);
                    });
        });
    }

    /** Tests whether an element of the first argument satisfies the test. */
    Node any(Predicate<Object> test) {
        Node first = argument(0);
        return row -> {
            Object value = first.evaluate(row);
            return value == null ? null : Multivalues.any(value, test);
        };
    }

    /** Tests whether the texts of an element of each of the two arguments satisfy the test. */
    Node anyTexts(BiPredicate<String, String> test) {
        return anyPair(
                argument(0), argument(1), (a, b) -> test.test(Values.text(a), Values.text(b)));
    }

    static Node anyPair(Node left, Node right, Multivalues.PairTest test) {
        return row -> {
            Object a = left.evaluate(row);
            Object b = a == null ? null : right.evaluate(row);
            return (a == null || b == null) ? null : Multivalues.anyPair(a, b, test);
        };
    }

    /** Returns the error for a literal argument that the function cannot use. */
    QueryException invalid(int index, String expected, String suggestion) {
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "Invalid query: argument %d of %s is not %s."
                        .formatted(index + 1, function.name().toLowerCase(Locale.ROOT), expected),
                suggestion);
    }

    IllegalArgumentException wrongFamily() {
        return new IllegalArgumentException(function + " has no code in " + function.family());
    }
}
