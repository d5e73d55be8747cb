package io.lynse.query.expression;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.syntax.WideInteger;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Set;

/** The functions that convert between numbers, booleans and text. */
final class ConversionFunctions {
    private static final Set<String> FORMATS = Set.of("hex", "binary", "commas", "duration");

    /** Parsing digits takes quadratic time. */
    private static final int DIGITS_MAX = 1024;

    private ConversionFunctions() {}

    static Node compile(FunctionCall call) {
        return switch (call.function()) {
            case TONUMBER ->
                    call.size() == 1
                            ? call.each(value -> Values.of(Values.exactNumber(value)))
                            : call.each(ConversionFunctions::parse);
            case TODOUBLE -> call.each(value -> Arithmetic.applyReal(value, x -> x));
            case TOINT -> call.withDefault(2, 10L).each(ConversionFunctions::toInteger);
            case TOBOOL -> call.each(ConversionFunctions::toBoolean);
            case TOSTRING -> toText(call);
            case PRINTF -> {
                String format = call.literal(0);
                if (format != null && !Printf.isValid(format, call.size() - 1)) {
                    throw call.invalid(
                            0,
                            "a format for the other arguments",
                            "Pass one argument for each conversion. The conversions are %d, %i,"
                                    + " %u, %o, %x, %f, %e, %g, %s, %c and %%.");
                }
                yield call.strict(Printf::format);
            }
            default -> throw call.wrongFamily();
        };
    }

    private static @Nullable Object parse(Object value, Object base) {
        if (!(Values.number(base) instanceof Long radix) || radix < 2 || radix > 36) return null;
        if (radix == 10) return Values.of(Values.exactNumber(value));
        String digits = Values.text(value);
        if (radix == 16 && digits.regionMatches(true, 0, "0x", 0, 2)) digits = digits.substring(2);
        if (digits.length() > DIGITS_MAX || !CaseFolding.isAscii(digits)) return null;
        try {
            QueryWork.count((long) QueryWork.ITEM_STEPS * digits.length());
            var number = new BigInteger(digits, radix.intValue());
            if (number.bitLength() < Long.SIZE) return number.longValue();
            return number.toString();
        } catch (NumberFormatException notANumber) {
            return null;
        }
    }

    private static @Nullable Object toInteger(Object value, Object base) {
        if (value instanceof Boolean truth) return truth ? 1L : 0L;
        Object number = parse(value, base);
        if (!(number instanceof Double)) return number;
        return Arithmetic.toWhole(number, x -> x < 0 ? Math.ceil(x) : Math.floor(x));
    }

    private static @Nullable Object toBoolean(Object value) {
        Number number = Values.number(value);
        if (number != null) return number.doubleValue() != 0;
        return switch (TextFunctions.lower(value)) {
            case "true" -> true;
            case "false" -> false;
            default -> null;
        };
    }

    private static Node toText(FunctionCall call) {
        if (call.size() == 1) return call.strict(values -> Values.text(values.getFirst()));
        String format = call.literal(1);
        if (format == null || !FORMATS.contains(format)) {
            throw call.invalid(
                    1, "a known format", "Use \"hex\", \"binary\", \"commas\" or \"duration\".");
        }
        return call.each(value -> format(value, format));
    }

    private static @Nullable String format(Object value, String format) {
        BigDecimal number = decimal(value);
        if (number == null) return null;
        if (format.equals("commas")) number = number.setScale(2, RoundingMode.HALF_UP);
        String sign = number.signum() < 0 ? "-" : "";
        BigInteger whole = number.abs().toBigInteger();
        BigDecimal fraction = number.abs().subtract(new BigDecimal(whole));
        boolean isWhole = fraction.signum() == 0;
        return switch (format) {
            case "hex" ->
                    isWhole ? sign + "0x" + whole.toString(16).toUpperCase(Locale.ROOT) : null;
            case "binary" -> isWhole ? sign + whole.toString(2) : null;
            case "commas" ->
                    sign + String.format(Locale.ROOT, "%,d", whole) + fractionText(fraction);
            default -> sign + duration(whole) + fractionText(fraction.stripTrailingZeros());
        };
    }

    /** Returns null for text, and for an integer beyond the range of a double. */
    static @Nullable BigDecimal decimal(Object value) {
        Number number = Values.number(value);
        if (number == null) return null;
        return Values.exactNumber(value) instanceof WideInteger wide
                ? new BigDecimal(wide.toString())
                : Values.decimal(number);
    }

    private static String fractionText(BigDecimal fraction) {
        return fraction.signum() == 0 ? "" : fraction.toPlainString().substring(1);
    }

    private static String duration(BigInteger seconds) {
        BigInteger[] days = seconds.divideAndRemainder(BigInteger.valueOf(86_400));
        int rest = days[1].intValue();
        return (days[0].signum() == 0 ? "" : days[0] + "+")
                + String.format(
                        Locale.ROOT, "%02d:%02d:%02d", rest / 3600, rest / 60 % 60, rest % 60);
    }
}
