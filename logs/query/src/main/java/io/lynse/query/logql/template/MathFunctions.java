package io.lynse.query.logql.template;

import static io.lynse.query.logql.template.Parameter.ANY;
import static io.lynse.query.logql.template.Parameter.FLOAT;
import static io.lynse.query.logql.template.Parameter.INT;
import static io.lynse.query.logql.template.Parameter.STRING;

import static java.util.Map.entry;

import io.lynse.query.logql.label.Quantities;
import io.lynse.query.logql.template.text.Numerals;
import io.lynse.query.logql.template.time.Durations;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;

/** Arithmetic and conversions. An operand that is not a number counts as 0. */
final class MathFunctions {
    private static final int QUOTIENT_DECIMALS = 16;

    /** Far beyond the range of a double. It bounds the cost of one decimal operation. */
    private static final int DIGITS_MAX = 2_000;

    private static final TemplateFunction SECONDS =
            TemplateFunction.of(call -> seconds(call.string(0)), STRING);

    static final Map<String, TemplateFunction> ALL =
            Map.ofEntries(
                    entry("int", TemplateFunction.of(call -> toInteger(call.get(0)), ANY)),
                    entry("float64", TemplateFunction.of(call -> toFloat(call.get(0)), ANY)),
                    entry("bytes", TemplateFunction.of(call -> bytes(call.string(0)), STRING)),
                    entry("duration", SECONDS),
                    entry("duration_seconds", SECONDS),
                    entry("add", TemplateFunction.of(integers(Long::sum)).andMore(ANY)),
                    entry("sub", TemplateFunction.of(integers((a, b) -> a - b), ANY, ANY)),
                    entry("mul", TemplateFunction.of(integers((a, b) -> a * b), ANY).andMore(ANY)),
                    entry("div", TemplateFunction.of(integers((a, b) -> a / divisor(b)), ANY, ANY)),
                    entry("mod", TemplateFunction.of(integers((a, b) -> a % divisor(b)), ANY, ANY)),
                    entry("max", TemplateFunction.of(integers(Math::max), ANY).andMore(ANY)),
                    entry("min", TemplateFunction.of(integers(Math::min), ANY).andMore(ANY)),
                    entry("addf", TemplateFunction.of(decimals(BigDecimal::add)).andMore(ANY)),
                    entry(
                            "subf",
                            TemplateFunction.of(decimals(BigDecimal::subtract), ANY).andMore(ANY)),
                    entry(
                            "mulf",
                            TemplateFunction.of(decimals(BigDecimal::multiply), ANY).andMore(ANY)),
                    entry(
                            "divf",
                            TemplateFunction.of(decimals(MathFunctions::divide), ANY).andMore(ANY)),
                    entry(
                            "maxf",
                            TemplateFunction.of(
                                            call ->
                                                    extreme(
                                                            call,
                                                            Math::max,
                                                            Double.POSITIVE_INFINITY),
                                            ANY)
                                    .andMore(ANY)),
                    entry(
                            "minf",
                            TemplateFunction.of(
                                            call ->
                                                    extreme(
                                                            call,
                                                            Math::min,
                                                            Double.NEGATIVE_INFINITY),
                                            ANY)
                                    .andMore(ANY)),
                    entry(
                            "ceil",
                            TemplateFunction.of(call -> Math.ceil(toFloat(call.get(0))), ANY)),
                    entry(
                            "floor",
                            TemplateFunction.of(call -> Math.floor(toFloat(call.get(0))), ANY)),
                    entry(
                            "round",
                            TemplateFunction.of(MathFunctions::round, ANY, INT).andMore(FLOAT)));

    private MathFunctions() {}

    /** Go's durations have no days, weeks or years. */
    private static double seconds(String text) {
        Long nanos =
                text.chars().anyMatch(unit -> "dwy".indexOf(unit) >= 0)
                        ? null
                        : Quantities.nanos(text);
        if (nanos == null) throw new TemplateException("the argument is not a duration");
        return Durations.in(nanos, 1_000_000_000);
    }

    private static double bytes(String text) {
        Double bytes = Quantities.bytes(text.stripTrailing());
        if (bytes == null || bytes >= 0x1p64)
            throw new TemplateException("the argument is not a size");
        return bytes;
    }

    private static long toInteger(Object value) {
        return switch (value) {
            case Long number -> number;
            case TypedInteger number ->
                    number.type() == TypedInteger.Type.DURATION ? 0 : number.value();
            // Go leaves this overflow to the processor. This is the result on x86-64.
            case Double number -> Math.abs(number) < 0x1p63 ? number.longValue() : Long.MIN_VALUE;
            case Boolean truth -> truth ? 1 : 0;
            case String text ->
                    Objects.requireNonNullElse(Numerals.integer(withoutZeroFraction(text)), 0L);
            default -> 0;
        };
    }

    /** The text 2.00 is an integer, but 2.5 is none. */
    private static String withoutZeroFraction(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == '0') end--;
        return end < text.length() && text.startsWith(".", end - 1)
                ? text.substring(0, end - 1)
                : text;
    }

    private static double toFloat(Object value) {
        if (value instanceof Double number) return number;
        if (value instanceof String text)
            return Objects.requireNonNullElse(Numerals.floating(text), 0.0);
        return (double) toInteger(value);
    }

    private static TemplateFunction.Body integers(LongBinaryOperator operation) {
        return call -> {
            long result = call.size() == 0 ? 0 : toInteger(call.get(0));
            for (int index = 1; index < call.size(); index++)
                result = operation.applyAsLong(result, toInteger(call.get(index)));
            return TypedInteger.int64(result);
        };
    }

    private static long divisor(long number) {
        if (number == 0) throw new TemplateException("division by zero");
        return number;
    }

    /** Computes with the shortest decimal spelling of each operand, so 0.1 plus 0.2 is 0.3. */
    private static TemplateFunction.Body decimals(BinaryOperator<BigDecimal> operation) {
        return call -> {
            BigDecimal result = call.size() == 0 ? BigDecimal.ZERO : toDecimal(call.get(0));
            for (int index = 1; index < call.size(); index++) {
                result = operation.apply(result, toDecimal(call.get(index)));
                long digits = result.precision() + Math.abs((long) result.scale());
                if (digits > DIGITS_MAX)
                    throw new TemplateException(
                            "the result has more than " + DIGITS_MAX + " digits");
                call.evaluation().count(16 * digits);
            }
            return result.doubleValue();
        };
    }

    private static BigDecimal toDecimal(Object value) {
        double number = toFloat(value);
        if (!Double.isFinite(number)) throw new TemplateException("an operand is not finite");
        return BigDecimal.valueOf(number);
    }

    private static BigDecimal divide(BigDecimal dividend, BigDecimal divisor) {
        if (divisor.signum() == 0) throw new TemplateException("division by zero");
        return dividend.divide(divisor, QUOTIENT_DECIMALS, RoundingMode.HALF_UP);
    }

    /** In Go, the winning infinity has priority over NaN. */
    private static double extreme(Call call, DoubleBinaryOperator choice, double infinity) {
        double result = -infinity;
        for (Object argument : call.from(0)) {
            double number = toFloat(argument);
            if (number == infinity) return number;
            result = choice.applyAsDouble(result, number);
        }
        return result;
    }

    /**
     * Rounds up from a threshold. A negative number has a negative fraction, so it is rounded down.
     */
    private static double round(Call call) {
        long places = call.integer(1);
        double power = StrictMath.pow(10, Math.abs((double) places));
        double scale = places < 0 ? 1 / power : power;
        double scaled = scale * toFloat(call.get(0));
        double threshold = call.size() > 2 ? call.number(2) : 0.5;
        return (scaled % 1 >= threshold ? Math.ceil(scaled) : Math.floor(scaled)) / scale;
    }
}
