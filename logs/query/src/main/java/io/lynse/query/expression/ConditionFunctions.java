package io.lynse.query.expression;

import io.lynse.query.syntax.ComparisonOperator;
import io.lynse.query.syntax.Expr;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The functions that choose a value, or test its type. */
final class ConditionFunctions {
    private ConditionFunctions() {}

    static Node compile(FunctionCall call) {
        Node first = call.argument(0);
        return switch (call.function()) {
            case IF -> row -> call.argument(first.isTrue(row) ? 1 : 2).evaluate(row);
            case CASE -> firstCase(call, true);
            case VALIDATE -> firstCase(call, false);
            case COALESCE -> row -> firstNonNull(call.arguments(), row);
            case NULLIF -> call.nullable(values -> nullIf(values.get(0), values.get(1)));
            case XOR -> call.strict(ConditionFunctions::exclusiveOr);
            case BETWEEN -> call.strict(all -> between(all.get(0), all.get(1), all.get(2)));
            case ISNULL -> is(first, value -> value == null);
            case ISNOTNULL -> is(first, value -> value != null);
            case ISNUM -> is(first, value -> Values.exactNumber(value) != null);
            case ISINT -> is(first, ConditionFunctions::isInteger);
            case ISSTR -> is(first, value -> value instanceof String);
            case ISBOOL -> is(first, value -> value instanceof Boolean);
            case ISMV -> is(first, value -> value instanceof List);
            case TYPEOF -> {
                boolean isField = call.expressions().getFirst() instanceof Expr.Field;
                yield row -> typeOf(single(first.evaluate(row)), isField);
            }
            default -> throw call.wrongFamily();
        };
    }

    private static Node firstCase(FunctionCall pairs, boolean wanted) {
        return row -> {
            for (int i = 0; i < pairs.size(); i += 2) {
                if (pairs.argument(i).isTrue(row) == wanted)
                    return pairs.argument(i + 1).evaluate(row);
            }
            return null;
        };
    }

    private static @Nullable Object firstNonNull(List<Node> arguments, FieldLookup row) {
        for (Node argument : arguments) {
            Object value = argument.evaluate(row);
            if (value != null) return value;
        }
        return null;
    }

    private static @Nullable Object nullIf(@Nullable Object value, @Nullable Object other) {
        Boolean equal = Values.compare(value, ComparisonOperator.EQUAL, other);
        return Boolean.TRUE.equals(equal) ? null : value;
    }

    private static @Nullable Object exclusiveOr(List<Object> operands) {
        boolean result = false;
        for (Object operand : operands) {
            if (!(operand instanceof Boolean value)) return null;
            result ^= value;
        }
        return result;
    }

    /** One element must satisfy both bounds. */
    private static @Nullable Object between(Object value, Object low, Object high) {
        if (Multivalues.single(high) instanceof List) return null;
        return Multivalues.anyPair(
                value,
                low,
                (element, from) -> {
                    Boolean above =
                            Values.compare(element, ComparisonOperator.GREATER_OR_EQUAL, from);
                    Boolean below = Values.compare(element, ComparisonOperator.LESS_OR_EQUAL, high);
                    if (Boolean.FALSE.equals(above) || Boolean.FALSE.equals(below)) return false;
                    return (above == null || below == null) ? null : true;
                });
    }

    private interface TypeTest {
        boolean test(@Nullable Object value);
    }

    private static Node is(Node operand, TypeTest test) {
        return row -> test.test(single(operand.evaluate(row)));
    }

    private static @Nullable Object single(@Nullable Object value) {
        return value == null ? null : Multivalues.single(value);
    }

    private static boolean isInteger(@Nullable Object value) {
        Number number = Values.exactNumber(value);
        return number instanceof Double real ? real == Math.rint(real) : number != null;
    }

    /** Fields of logfmt and {@code rex} are strings, so a field's text decides its type. */
    private static String typeOf(@Nullable Object value, boolean isField) {
        return switch (value) {
            case null -> "Invalid";
            case Boolean _ -> "Bool";
            case List<?> _ -> "Multivalue";
            case String text -> isField && Values.exactNumber(text) != null ? "Number" : "String";
            default -> "Number";
        };
    }
}
