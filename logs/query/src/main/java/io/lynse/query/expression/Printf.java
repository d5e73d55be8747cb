package io.lynse.query.expression;

import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats values as C's {@code printf} does. */
final class Printf {
    /** A percent sign that starts no valid conversion matches without the group {@code type}. */
    private static final Pattern CONVERSION =
            Pattern.compile(
                    "%(?:(?<flags>[-+ 0#']{0,8})(?<width>\\*|\\d{1,4})?"
                        + "(?:\\.(?<precision>\\*|\\d{0,3}))?l{0,2}(?<type>[diuoxXfFeEgGszc%]))?");

    private static final int STAR_MAX = 9_999;
    private static final int CONVERSION_STEPS = 1024;
    private static final int ABSENT = Integer.MIN_VALUE;

    private final String flags;
    private final int width;
    private final int precision;
    private final char type;

    private Printf(String flags, int width, int precision, char type) {
        this.flags = width < 0 && width != ABSENT ? flags + "-" : flags;
        this.width = width == ABSENT ? 0 : Math.abs(width);
        this.precision = precision;
        this.type = type;
    }

    /** Returns whether all conversions are known, and consume exactly this many arguments. */
    static boolean isValid(String format, int arguments) {
        int needed = 0;
        for (Matcher conversion = CONVERSION.matcher(format); conversion.find(); ) {
            QueryWork.count(QueryWork.ITEM_STEPS);
            String type = conversion.group("type");
            if (type == null) return false;
            if (type.equals("%")) continue;
            needed += 1 + (int) conversion.group().chars().filter(each -> each == '*').count();
        }
        return needed == arguments;
    }

    /** The first value is the format. Returns null if a value does not suit its conversion. */
    static @Nullable String format(List<Object> values) {
        Iterator<Object> next = values.stream().map(Multivalues::single).iterator();
        String format = Values.text(next.next());
        if (!isValid(format, values.size() - 1)) return null;
        var result = new StringBuilder();
        int copied = 0;
        for (Matcher match = CONVERSION.matcher(format); match.find(); copied = match.end()) {
            result.append(format, copied, match.start());
            char type = match.group("type").charAt(0);
            if (type == '%') {
                result.append('%');
                continue;
            }
            QueryWork.count(CONVERSION_STEPS);
            int width = size(match.group("width"), next);
            int precision = size(match.group("precision"), next);
            String text =
                    new Printf(match.group("flags"), width, precision, type).apply(next.next());
            if (text == null) return null;
            TextFunctions.requireWithinLimit(result.append(text).length());
        }
        return result.append(format, copied, format.length()).toString();
    }

    private static int size(@Nullable String text, Iterator<Object> values) {
        if (text == null) return ABSENT;
        if (!text.equals("*")) return text.isEmpty() ? 0 : Integer.parseInt(text);
        Number size = Values.number(values.next());
        return size == null ? ABSENT : Math.clamp(size.longValue(), -STAR_MAX, STAR_MAX);
    }

    private @Nullable String apply(Object value) {
        if (value instanceof List) return null;
        if (type == 's' || type == 'z' || (type == 'c' && !(value instanceof Number))) {
            long length = type == 'c' ? 1 : precision < 0 ? Long.MAX_VALUE : precision;
            return pad(TextFunctions.substring(Values.text(value), 1, length));
        }
        BigDecimal number = ConversionFunctions.decimal(value);
        if (number == null) return null;
        if (type == 'c') {
            double code = number.doubleValue();
            boolean isValid = code >= 0 && code <= Character.MAX_CODE_POINT;
            return isValid ? pad(Character.toString((int) code)) : null;
        }
        if ("diuoxX".indexOf(type) >= 0) return integer(number.toBigInteger());
        // C rounds the binary value, so 2.675 gives 2.67.
        if (Values.exactNumber(value) instanceof Double real) number = new BigDecimal(real);
        return signed(number.signum(), "", real(number.abs()), has('0'));
    }

    private boolean has(char flag) {
        return flags.indexOf(flag) >= 0;
    }

    private String integer(BigInteger value) {
        boolean wraps = type != 'd' && type != 'i' && value.signum() < 0;
        BigInteger number = wraps ? value.mod(BigInteger.ONE.shiftLeft(Long.SIZE)) : value;
        int radix = type == 'o' ? 8 : type == 'x' || type == 'X' ? 16 : 10;
        String digits = number.abs().toString(radix);
        digits = "0".repeat(Math.max(0, Math.max(0, precision) - digits.length())) + digits;
        String prefix = "";
        if (has('#') && radix != 10 && number.signum() != 0) prefix = radix == 8 ? "0" : "0x";
        return signed(
                number.signum(),
                prefix,
                radix == 10 ? grouped(digits) : digits,
                has('0') && precision < 0);
    }

    private String real(BigDecimal number) {
        int digits = precision < 0 ? 6 : precision;
        if (type == 'f' || type == 'F') return fixed(number, digits);
        if (type == 'e' || type == 'E') return scientific(number, digits, false);
        digits = Math.max(1, digits);
        BigDecimal rounded = number.round(new MathContext(digits, RoundingMode.HALF_EVEN));
        int exponent = exponent(rounded);
        if (exponent < -4 || exponent >= digits) return scientific(number, digits - 1, !has('#'));
        if (has('#')) return fixed(rounded, digits - 1 - exponent);
        return grouped(rounded.stripTrailingZeros().toPlainString());
    }

    private String fixed(BigDecimal number, int digits) {
        return grouped(number.setScale(digits, RoundingMode.HALF_EVEN).toPlainString());
    }

    private static String scientific(BigDecimal number, int digits, boolean strips) {
        BigDecimal rounded = number.round(new MathContext(digits + 1, RoundingMode.HALF_EVEN));
        int exponent = exponent(rounded);
        BigDecimal mantissa =
                rounded.movePointLeft(exponent).setScale(digits, RoundingMode.HALF_EVEN);
        return (strips ? mantissa.stripTrailingZeros() : mantissa).toPlainString()
                + String.format(Locale.ROOT, "e%+03d", exponent);
    }

    private static int exponent(BigDecimal number) {
        return number.signum() == 0 ? 0 : number.precision() - number.scale() - 1;
    }

    private String grouped(String digits) {
        if (!has('\'')) return digits;
        var text = new StringBuilder(digits);
        int point = digits.indexOf('.');
        for (int at = (point < 0 ? digits.length() : point) - 3; at > 0; at -= 3)
            text.insert(at, ',');
        return text.toString();
    }

    private String signed(int signum, String prefix, String digits, boolean padsWithZeros) {
        String start = (signum < 0 ? "-" : has('+') ? "+" : has(' ') ? " " : "") + prefix;
        int zeros = padsWithZeros && !has('-') ? width - start.length() - digits.length() : 0;
        String text = start + "0".repeat(Math.max(0, zeros)) + digits;
        return pad(Character.isUpperCase(type) ? text.toUpperCase(Locale.ROOT) : text);
    }

    private String pad(String text) {
        String spaces = " ".repeat(Math.max(0, width - text.codePointCount(0, text.length())));
        return has('-') ? text + spaces : spaces + text;
    }
}
