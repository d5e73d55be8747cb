package io.lynse.query.logql.template.text;

import io.lynse.query.budget.QueryWork;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Writes a finite number without its sign, in the forms %e, %f and %g of Go. */
public final class FloatText {
    /** The precision that selects the fewest digits which identify the number. */
    public static final int SHORTEST = -1;

    /** No double has more digits, so a larger precision only adds zeros. */
    private static final int EXACT_DIGITS_MAX = 1100;

    private static final int SHORTEST_EXPONENT_LIMIT = 6;

    private FloatText() {}

    public static String fixed(double number, int decimals) {
        int exact = Math.min(decimals, EXACT_DIGITS_MAX);
        return exact(number).setScale(exact, RoundingMode.HALF_EVEN).toPlainString()
                + "0".repeat(decimals - exact);
    }

    public static String scientific(double number, int decimals) {
        return scientific(rounded(number, decimals + 1), decimals);
    }

    public static String general(double number, int precision) {
        int digits = precision == SHORTEST ? SHORTEST_EXPONENT_LIMIT : Math.max(precision, 1);
        BigDecimal value = precision == SHORTEST ? shortest(number) : rounded(number, digits);
        int exponent = exponent(value);
        return exponent < -4 || exponent >= digits
                ? scientific(value, value.precision() - 1)
                : value.toPlainString();
    }

    private static String scientific(BigDecimal value, int decimals) {
        String digits = value.unscaledValue().toString();
        String fraction =
                decimals == 0
                        ? ""
                        : "." + digits.substring(1) + "0".repeat(decimals + 1 - digits.length());
        int exponent = exponent(value);
        return digits.charAt(0)
                + fraction
                + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }

    private static int exponent(BigDecimal value) {
        return value.precision() - value.scale() - 1;
    }

    private static BigDecimal exact(double number) {
        // A number far from 1 has hundreds of digits.
        QueryWork.count(QueryWork.ITEM_STEPS * (8L + Math.abs(Math.getExponent(number))));
        return new BigDecimal(Math.abs(number));
    }

    private static BigDecimal rounded(double number, int digits) {
        return exact(number)
                .round(new MathContext(Math.min(digits, EXACT_DIGITS_MAX), RoundingMode.HALF_EVEN))
                .stripTrailingZeros();
    }

    private static BigDecimal shortest(double number) {
        // Java writes at least two digits, which is one too many for some subnormal numbers.
        if (number != 0
                && Math.abs(number) < Double.MIN_NORMAL
                && rounded(number, 1).doubleValue() == Math.abs(number)) return rounded(number, 1);
        return BigDecimal.valueOf(Math.abs(number)).stripTrailingZeros();
    }
}
