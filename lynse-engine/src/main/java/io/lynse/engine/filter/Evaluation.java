package io.lynse.engine.filter;

import com.google.re2j.Pattern;
import io.lynse.engine.filter.Expression.Absent;
import io.lynse.engine.filter.Expression.And;
import io.lynse.engine.filter.Expression.Arithmetic;
import io.lynse.engine.filter.Expression.Between;
import io.lynse.engine.filter.Expression.Call;
import io.lynse.engine.filter.Expression.Choice;
import io.lynse.engine.filter.Expression.Compared;
import io.lynse.engine.filter.Expression.Comparison;
import io.lynse.engine.filter.Expression.Constant;
import io.lynse.engine.filter.Expression.Field;
import io.lynse.engine.filter.Expression.Holding;
import io.lynse.engine.filter.Expression.Like;
import io.lynse.engine.filter.Expression.Listed;
import io.lynse.engine.filter.Expression.Not;
import io.lynse.engine.filter.Expression.Numeral;
import io.lynse.engine.filter.Expression.Operation;
import io.lynse.engine.filter.Expression.Or;
import io.lynse.engine.filter.Expression.Regexp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates an expression for one row with SQL's three-valued logic. A missing field is null, an operation on null gives null, and a null condition does not match. Values of different types are unequal and unordered. Arrays and objects support only containment and null tests.
 *
 * @param fields the row's values, indexed like the filter's field names
 * @param effort charged for all work that grows with the length of a string or array
 */
record Evaluation(@Nullable Object[] fields, Effort effort) {

    private static final int ARITHMETIC_STEPS = 8; // Operands can have thousands of digits.
    private static final int SHORT_STEPS = 1 << 16; // At most about a millisecond, which needs no deadline checks in between.

    boolean isTrue(Expression condition) {
        return Boolean.TRUE.equals(of(condition));
    }

    private @Nullable Object of(Expression expression) {
        return switch (expression) {
            case Constant(Object value) -> value;
            case Numeral(String text, _) -> text;
            case Field(int place) -> fields[place];
            case Compared compared -> compared(compared);
            case Between(Expression value, Expression low, Expression high) -> {
                // Evaluate the value only once. Otherwise, nested BETWEENs would take exponential time.
                Expression once = value instanceof Numeral ? value : new Constant(of(value));
                yield all(List.of(new Compared(once, Comparison.AT_LEAST, low), new Compared(once, Comparison.AT_MOST, high)), true);
            }
            case Listed listed -> listed(listed);
            case Like(Expression text, Wildcards pattern) -> of(text) instanceof String found ? (Boolean) pattern.match(found, effort) : null;
            case Regexp(Expression text, var pattern) -> of(text) instanceof String found ? (Boolean) matches(found, pattern) : null;
            case Absent(Expression value) -> of(value) == null;
            case Holding(Expression array, Expression element) -> of(array) instanceof List<?> elements ? holds(elements, of(element)) : null;
            case Not(Expression condition) -> of(condition) instanceof Boolean known ? !known : null;
            case And(List<Expression> conditions) -> all(conditions, true);
            case Or(List<Expression> conditions) -> all(conditions, false);
            case Arithmetic(Expression left, Operation operation, Expression right) -> {
                effort.spend(ARITHMETIC_STEPS);
                yield of(left) instanceof Number a && of(right) instanceof Number b ? computed(a, operation, b) : null;
            }
            case Call(Function function, List<Expression> arguments) -> {
                var values = new ArrayList<@Nullable Object>(arguments.size());
                for (Expression argument : arguments) {
                    Object value = of(argument);
                    if (value instanceof String text) effort.spend(text.length());
                    values.add(value);
                }
                yield function.of(values);
            }
            case Choice(List<Expression> conditions, List<Expression> values, Expression otherwise) -> {
                for (int i = 0; i < conditions.size(); i++) {
                    if (isTrue(conditions.get(i))) yield of(values.get(i));
                }
                yield of(otherwise);
            }
        };
    }

    /** Matches a regular expression. Each character costs up to one step per instruction of the pattern. */
    private boolean matches(String text, Pattern pattern) {
        int steps = pattern.programSize();
        boolean isShort = (long) text.length() * steps <= SHORT_STEPS;
        if (isShort) effort.spend(text.length() * steps);
        return pattern.matcher(isShort ? text : effort.watched(text, steps)).find();
    }

    /** Evaluates AND if {@code expected} is true, and OR if it is false. Returns null if no operand decides the result and at least one is null. */
    private @Nullable Boolean all(List<Expression> conditions, boolean so) {
        Boolean result = so;
        for (Expression condition : conditions) {
            Object value = of(condition);
            if (!(value instanceof Boolean known)) result = null;
            else if (known != so) return known;
        }
        return result;
    }

    private @Nullable Boolean compared(Compared compared) {
        Object left = of(compared.left());
        Object right = of(compared.right());
        if (left instanceof Number && compared.right() instanceof Numeral(_, Number number)) right = number;
        if (right instanceof Number && compared.left() instanceof Numeral(_, Number number)) left = number;
        return left == null || right == null || isNested(left) || isNested(right) ? null : compared(left, compared.by(), right);
    }

    private @Nullable Boolean compared(Object left, Comparison by, Object right) {
        int order;
        if (left instanceof Number a && right instanceof Number b) order = Numbers.compare(a, b);
        else if (left instanceof String a && right instanceof String b) order = compared(a, b);
        else if (left instanceof Boolean a && right instanceof Boolean b) order = a.compareTo(b);
        else return by == Comparison.DIFFERENT ? Boolean.TRUE : by == Comparison.EQUAL ? Boolean.FALSE : null;
        return switch (by) {
            case EQUAL -> order == 0;
            case DIFFERENT -> order != 0;
            case LESS -> order < 0;
            case AT_MOST -> order <= 0;
            case GREATER -> order > 0;
            case AT_LEAST -> order >= 0;
        };
    }

    /** Compares by code point, so supplementary characters sort after all others. */
    private int compared(String a, String b) {
        int length = Math.min(a.length(), b.length());
        effort.spend(length);
        for (int i = 0; i < length; i++) {
            char x = a.charAt(i);
            char y = b.charAt(i);
            if (x != y) return Character.isSurrogate(x) == Character.isSurrogate(y) ? x - y : Character.isSurrogate(x) ? 1 : -1;
        }
        return a.length() - b.length();
    }

    private @Nullable Boolean listed(Listed listed) {
        Object value = of(listed.value());
        if (value == null || isNested(value)) return null;
        return listed.options().contains(Numbers.key(value)) ? Boolean.TRUE : listed.orNull() ? null : Boolean.FALSE;
    }

    private @Nullable Boolean holds(List<?> elements, @Nullable Object wanted) {
        effort.spend(elements.size());
        if (wanted == null || isNested(wanted)) return null;
        Object key = Numbers.key(wanted);
        for (Object element : elements) {
            if (element != null && key.equals(Numbers.key(element))) return true;
        }
        return false;
    }

    private static boolean isNested(Object value) {
        return value instanceof List || value instanceof Map;
    }

    private static @Nullable Number computed(Number a, Operation operation, Number b) {
        Number result = switch (operation) {
            case PLUS -> Numbers.plus(a, b);
            case MINUS -> Numbers.minus(a, b);
            case TIMES -> Numbers.times(a, b);
            case DIVIDED_BY -> a.doubleValue() / b.doubleValue();
        };
        return result instanceof Double real && !Double.isFinite(real) ? null : result;
    }
}
