package io.lynse.query.logql.template;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.template.text.FloatText;
import io.lynse.query.logql.template.text.Quoting;
import io.lynse.query.logql.template.text.Utf8;

import java.util.Locale;

/** Prints numbers. A method returns false, and prints nothing, if the verb does not apply. */
final class NumberPrinter {
    private static final int DEFAULT_PRECISION = 6;

    private NumberPrinter() {}

    static boolean tryPrint(long number, Directive directive, TextBuffer out) {
        switch (directive.verb()) {
            case 'v', 'd' -> integer(number, 10, "", directive, out);
            case 'b' -> integer(number, 2, "0b", directive, out);
            case 'o', 'O' -> integer(number, 8, "0", directive, out);
            case 'x' -> integer(number, 16, "0x", directive, out);
            case 'X' -> integer(number, 16, "0X", directive, out);
            case 'c' -> directive.pad(Character.toString(Utf8.scalar(number)), out);
            case 'q' ->
                    directive.pad(
                            "'"
                                    + Quoting.escape(Utf8.scalar(number), '\'', directive.has('+'))
                                    + "'",
                            out);
            case 'U' -> {
                String digits = Long.toHexString(number).toUpperCase(Locale.ROOT);
                var text =
                        new TextBuffer(out.evaluation())
                                .add("U+")
                                .repeat("0", Math.max(directive.precision(), 4) - digits.length())
                                .add(digits);
                if (directive.has('#')
                        && Utf8.scalar(number) == number
                        && Quoting.isPrintable((int) number))
                    text.add(" '").addCodePoint((int) number).add("'");
                directive.pad(text.toString(), " ", out);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void integer(
            long number, int radix, String prefix, Directive directive, TextBuffer out) {
        if (number == 0 && directive.precision() == 0) {
            directive.pad("", " ", out);
            return;
        }
        String digits = Long.toUnsignedString(number < 0 ? -number : number, radix);
        if (directive.verb() == 'X') digits = digits.toUpperCase(Locale.ROOT);
        String sign = directive.sign(number < 0);
        int digitsMin =
                directive.precision() < 0 && directive.padsWithZeros()
                        ? directive.width() - sign.length()
                        : directive.precision();
        int zeros = digitsMin - digits.length();
        boolean hasPrefix = directive.has('#') && !(radix == 8 && (zeros > 0 || number == 0));
        var text =
                new TextBuffer(out.evaluation())
                        .add(sign)
                        .add(directive.verb() == 'O' ? "0o" : "")
                        .add(hasPrefix ? prefix : "");
        directive.pad(text.repeat("0", zeros).add(digits).toString(), " ", out);
    }

    static boolean tryPrint(double number, Directive directive, TextBuffer out) {
        if (!directive.isOneOf("veEfFgG")) return false;
        String sign = directive.sign(!Double.isNaN(number) && Math.copySign(1, number) < 0);
        if (!Double.isFinite(number)) {
            directive.pad(
                    Double.isNaN(number) ? sign + "NaN" : (sign.isEmpty() ? "+" : sign) + "Inf",
                    " ",
                    out);
            return true;
        }
        int precision = directive.precision() < 0 ? DEFAULT_PRECISION : directive.precision();
        // The digits are built before they are charged, and a precision can have seven digits.
        if (directive.has('#') || directive.isOneOf("eEfF")) QueryWork.requireRoom(4L * precision);
        String digits =
                switch (directive.verb()) {
                    case 'e', 'E' -> FloatText.scientific(number, precision);
                    case 'f', 'F' -> FloatText.fixed(number, precision);
                    default -> FloatText.general(number, directive.precision());
                };
        if (directive.has('#')) digits = withPoint(digits, directive.isOneOf("gG") ? precision : 0);
        if (directive.isOneOf("EG")) digits = digits.toUpperCase(Locale.ROOT);
        if (directive.padsWithZeros())
            out.add(sign)
                    .repeat("0", directive.width() - sign.length() - digits.length())
                    .add(digits);
        else directive.pad(sign + digits, out);
        return true;
    }

    /** Adds a decimal point, and zeros up to a number of significant digits. */
    private static String withPoint(String number, int digitsMin) {
        int end = number.contains("e") ? number.indexOf('e') : number.length();
        String mantissa = number.substring(0, end);
        long digits =
                mantissa.equals("0")
                        ? 1
                        : mantissa.chars()
                                .filter(each -> each != '.')
                                .dropWhile(each -> each == '0')
                                .count();
        return mantissa
                + (mantissa.contains(".") ? "" : ".")
                + "0".repeat((int) Math.max(digitsMin - digits, 0))
                + number.substring(end);
    }
}
