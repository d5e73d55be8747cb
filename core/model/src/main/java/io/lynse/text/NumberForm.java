package io.lynse.text;

import java.math.BigInteger;
import java.util.regex.Pattern;

/** What the spelling of a cell says about the decimal mark. */
public enum NumberForm {
    /** Not a number. This includes codes such as 007 and +4930123, and integers beyond 64 bits. */
    NONE,
    /** A number that has the same value with either mark, such as 12 or 1e5. */
    NEUTRAL,
    /** A number only with a decimal point, such as 0.5 or 1,234.5. */
    POINT,
    /** A number only with a decimal comma, such as 0,5 or 1.234,5. */
    COMMA,
    /** A number such as 1.234, whose value depends on the mark. */
    AMBIGUOUS_POINT,
    /** A number such as 1,234, whose value depends on the mark. */
    AMBIGUOUS_COMMA;

    /** Spaces and apostrophes, which group digits with either mark. */
    static final String GROUP_SEPARATORS = " \u00A0\u202F'’";

    private static final int CHARS_MAX = 100;
    private static final Pattern WITH_POINT = pattern('.', ',');
    private static final Pattern WITH_COMMA = pattern(',', '.');
    private static final Pattern LONG_INTEGER = Pattern.compile("-?[0-9]{19,}");

    public static NumberForm of(String cell) {
        if (cell.length() > CHARS_MAX) return NONE;
        boolean hasPoint = cell.indexOf('.') >= 0;
        boolean hasComma = cell.indexOf(',') >= 0;
        if (!hasPoint && !hasComma) {
            boolean number = !cell.startsWith("+") && WITH_POINT.matcher(cell).matches();
            return number && fits(DecimalMark.POINT.normalize(cell)) ? NEUTRAL : NONE;
        }
        boolean point = WITH_POINT.matcher(cell).matches();
        boolean comma = WITH_COMMA.matcher(cell).matches();
        if (point && comma) return hasPoint ? AMBIGUOUS_POINT : AMBIGUOUS_COMMA;
        if (point) return POINT;
        return comma ? COMMA : NONE;
    }

    /** Returns whether the cell is a number if the file uses this mark. */
    public boolean allows(DecimalMark mark) {
        return this != NONE && this != (mark == DecimalMark.POINT ? COMMA : POINT);
    }

    private static boolean fits(String number) {
        if (!LONG_INTEGER.matcher(number).matches()) {
            return Double.isFinite(Double.parseDouble(number));
        }
        var value = new BigInteger(number);
        return value.bitLength() <= (value.signum() < 0 ? 63 : 64);
    }

    private static Pattern pattern(char mark, char grouping) {
        String fraction = "[" + mark + "][0-9]++";
        String plain = "(?:(?:0|[1-9][0-9]*+)(?:" + fraction + ")?|" + fraction + ")";
        String grouped = "[1-9][0-9]{0,2}(?:[" + grouping + GROUP_SEPARATORS + "][0-9]{3})++";
        return Pattern.compile(
                "[-+−]?(?:"
                        + plain
                        + "(?:[eE][-+]?[0-9]{1,3})?|"
                        + grouped
                        + "(?:"
                        + fraction
                        + ")?)");
    }
}
