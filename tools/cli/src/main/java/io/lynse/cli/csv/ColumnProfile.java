package io.lynse.cli.csv;

import io.lynse.cli.rowfile.RowValues;
import io.lynse.text.CellText;
import io.lynse.text.NumberForm;
import io.lynse.text.NumberProfile;
import io.lynse.text.NumberProfile.Example;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;

import java.util.EnumMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Collects what the cells of one column look like. It keeps the first example of each kind. */
final class ColumnProfile {

    private static final Pattern DIGITS = Pattern.compile("0|[1-9][0-9]{0,18}");
    private static final String LONG_MAX = Long.toString(Long.MAX_VALUE);

    /** A float64 holds every integer of 15 digits exactly. A longer one may have been rounded. */
    private static final Pattern WHOLE_FLOAT = Pattern.compile("(0|[1-9][0-9]{0,14})\\.0+");

    /** Spellings that a number loses: 3.10, +1.5, .5, -0, 12E3, 123 456, and excess digits. */
    private static final Pattern LOSSY =
            Pattern.compile(
                    "-?[0-9]+[.,][0-9]+0|[+.].*|-0|[0-9]+[eE][0-9]+|[0-9]+ [0-9"
                            + " ]+|(?=.*\\.)[-0.]*+(\\.?[0-9]){18,}");

    private final Map<CellType, Example> types = new EnumMap<>(CellType.class);
    private final NumberProfile numbers = new NumberProfile();
    private @Nullable Example firstNonInteger;
    private @Nullable Example firstNonWhole;
    private @Nullable Example firstLossyQuoted;
    private boolean hasUnquotedNumber;

    static boolean isBoolean(String cell) {
        return cell.equalsIgnoreCase("true") || cell.equalsIgnoreCase("false");
    }

    /** Returns whether a trimmed cell is the only decimal spelling of an integer id. */
    static boolean isIntegerId(String cell) {
        return DIGITS.matcher(cell).matches()
                && (cell.length() < LONG_MAX.length() || cell.compareTo(LONG_MAX) <= 0);
    }

    /** Returns whether a trimmed cell is an integer id, also in the spelling 7.0. */
    static boolean isWholeId(String cell) {
        return isIntegerId(cell) || WHOLE_FLOAT.matcher(cell).matches();
    }

    void add(long line, String rawCell) {
        add(line, rawCell, false);
    }

    void add(long line, String rawCell, boolean quoted) {
        String cell = CellText.trim(rawCell);
        if (cell.isEmpty()) return;
        // An example is shortened, so that a wide file of large cells needs little memory.
        var example = new Example(line, cell.substring(0, Math.min(cell.length(), 100)));
        if (firstNonInteger == null && !isIntegerId(cell)) firstNonInteger = example;
        if (firstNonWhole == null && !isWholeId(cell)) firstNonWhole = example;
        if (NumberProfile.isMissing(cell)) return;
        NumberForm form = NumberForm.of(cell);
        numbers.add(line, cell, form);
        if (form != NumberForm.NONE) {
            hasUnquotedNumber |= !quoted;
            if (quoted && firstLossyQuoted == null && LOSSY.matcher(cell).matches()) {
                firstLossyQuoted = example;
            }
        }
        types.putIfAbsent(form == NumberForm.NONE ? typeOf(cell) : CellType.NUMBER, example);
    }

    /** Returns the type of all cells, or text if they differ. */
    CellType type() {
        return types.size() == 1 ? types.keySet().iterator().next() : CellType.TEXT;
    }

    NumberProfile numbers() {
        return numbers;
    }

    /** Returns the first cell that is not an integer id, or null if all cells are. */
    @Nullable Example firstNonInteger() {
        return firstNonInteger;
    }

    @Nullable Example firstNonWhole() {
        return firstNonWhole;
    }

    /** Returns the first quoted cell that would change as a number, such as "3.10". */
    @Nullable Example firstLossyQuoted() {
        return firstLossyQuoted;
    }

    boolean hasUnquotedNumber() {
        return hasUnquotedNumber;
    }

    private static CellType typeOf(String cell) {
        if (isBoolean(cell)) return CellType.BOOLEAN;
        if (!cell.startsWith("[") && !cell.startsWith("{")) return CellType.TEXT;
        try {
            RowValues.JSON.readTree(cell);
            return CellType.JSON;
        } catch (JacksonException notJson) {
            return CellType.TEXT;
        }
    }
}
