package io.lynse.query.expression;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.LongBinaryOperator;

/** The functions on numbers. They use StrictMath, which gives the same result on every node. */
final class MathFunctions {
    private MathFunctions() {}

    static Node compile(FunctionCall call) {
        return switch (call.function()) {
            case ABS -> call.each(Arithmetic::abs);
            case CEIL -> call.each(value -> Arithmetic.toWhole(value, Math::ceil));
            case FLOOR -> call.each(value -> Arithmetic.toWhole(value, Math::floor));
            case ROUND -> call.withDefault(2, 0L).each(Arithmetic::round);
            case EXACT -> call.each(value -> Values.number(value));
            case SQRT -> real(call, Math::sqrt);
            case LN -> real(call, StrictMath::log);
            case LOG -> realPair(call.withDefault(2, 10L), MathFunctions::log);
            case EXP -> real(call, StrictMath::exp);
            case POW -> call.each(MathFunctions::power);
            case PI -> _ -> Math.PI;
            case SIN -> real(call, StrictMath::sin);
            case COS -> real(call, StrictMath::cos);
            case TAN -> real(call, StrictMath::tan);
            case ASIN -> real(call, StrictMath::asin);
            case ACOS -> real(call, StrictMath::acos);
            case ATAN -> real(call, StrictMath::atan);
            case SINH -> real(call, StrictMath::sinh);
            case COSH -> real(call, StrictMath::cosh);
            case TANH -> real(call, StrictMath::tanh);
            case ASINH -> real(call, x -> Math.copySign(asinh(Math.abs(x)), x));
            case ACOSH -> real(call, x -> StrictMath.log(x + Math.sqrt(x - 1) * Math.sqrt(x + 1)));
            case ATANH -> real(call, x -> (StrictMath.log1p(x) - StrictMath.log1p(-x)) / 2);
            case ATAN2 -> realPair(call, StrictMath::atan2);
            case HYPOT -> realPair(call, StrictMath::hypot);
            case BIT_AND -> bitwise(call, (a, b) -> a & b);
            case BIT_OR -> bitwise(call, (a, b) -> a | b);
            case BIT_XOR -> bitwise(call, (a, b) -> a ^ b);
            case MIN -> call.nullable(values -> extreme(values, -1));
            case MAX -> call.nullable(values -> extreme(values, 1));
            case SUM -> call.nullable(values -> sum(values, false));
            case AVG -> call.nullable(values -> sum(values, true));
            default -> throw call.wrongFamily();
        };
    }

    private static Node real(FunctionCall call, DoubleUnaryOperator function) {
        return call.each(value -> Arithmetic.applyReal(value, function));
    }

    private static Node realPair(FunctionCall call, DoubleBinaryOperator function) {
        return call.each((left, right) -> applyReal(left, right, function));
    }

    private static @Nullable Object applyReal(
            Object left, Object right, DoubleBinaryOperator function) {
        Number second = Values.number(right);
        if (second == null) return null;
        return Arithmetic.applyReal(left, x -> function.applyAsDouble(x, second.doubleValue()));
    }

    /** A quotient of logarithms can miss the whole exponent of an exact power. */
    private static double log(double value, double base) {
        if (base <= 0) return Double.NaN;
        double result = StrictMath.log10(value) / StrictMath.log10(base);
        return StrictMath.pow(base, Math.rint(result)) == value ? Math.rint(result) : result;
    }

    private static double asinh(double x) {
        return StrictMath.log1p(x + x * (x / (1 + StrictMath.hypot(x, 1))));
    }

    private static @Nullable Object power(Object base, Object exponent) {
        Object real = applyReal(base, exponent, StrictMath::pow);
        if (real instanceof Double result
                && Math.abs(result) < 0x1p63
                && Values.number(base) instanceof Long whole
                && Values.number(exponent) instanceof Long times
                && times >= 0
                && times < Long.SIZE) {
            return BigInteger.valueOf(whole).pow(times.intValue()).longValue();
        }
        return real;
    }

    private static Node bitwise(FunctionCall call, LongBinaryOperator operator) {
        return call.strict(values -> {
            Long result = null;
            for (Object value : values) {
                if (!(Values.number(Multivalues.single(value)) instanceof Long bits)) return null;
                result = result == null ? bits : operator.applyAsLong(result, bits);
            }
            return result;
        });
    }

    private static @Nullable Object extreme(List<@Nullable Object> values, int sign) {
        Object best = null;
        for (Object value : values) {
            for (Object element : Multivalues.elements(value)) {
                if (best == null || sign * compare(element, best) > 0) best = element;
            }
        }
        return best;
    }

    /** Unlike in a sort, a time compares with a number as epoch seconds. */
    private static int compare(Object left, Object right) {
        if (left instanceof Instant == right instanceof Instant)
            return Values.compareForSort(left, right, false);
        return left instanceof Instant
                ? Values.compareForSort(Values.number(left), right, false)
                : -compare(right, left);
    }

    private static @Nullable Object sum(List<@Nullable Object> values, boolean averages) {
        Object sum = 0L;
        long count = 0;
        for (Object value : values) {
            for (Object element : Multivalues.elements(value)) {
                Number number = Values.number(element);
                if (number == null) continue;
                sum = Arithmetic.apply(sum, '+', number);
                if (sum == null) return null;
                count++;
            }
        }
        if (count == 0) return null;
        return averages ? Arithmetic.apply(sum, '/', count) : sum;
    }
}
