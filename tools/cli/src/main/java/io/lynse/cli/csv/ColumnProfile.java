package io.lynse.cli.csv;

import io.lynse.cli.rowfile.RowValues;
import io.lynse.text.CellText;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Collects what the cells of one column look like. It keeps the first example of each kind. */
final class ColumnProfile {

    record Example(long line, String cell) {}

    private static final Set<String> MISSING =
            Set.of("na", "n/a", "#n/a", "nan", "null", "none", "-", "\\n");
    private static final Pattern DIGITS = Pattern.compile("0|[1-9][0-9]{0,18}");
    private static final Pattern CODE = Pattern.compile("\\+?[0-9][0-9 ]*+");
    private static final String LONG_MAX = Long.toString(Long.MAX_VALUE);

    /** A float64 holds every integer of 15 digits exactly. A longer one may have been rounded. */
    private static final Pattern WHOLE_FLOAT = Pattern.compile("(0|[1-9][0-9]{0,14})\\.0+");

    /** Spellings that a number loses: 3.10, +1.5, .5, -0, 12E3, 123 456, and excess digits. */
    private static final Pattern LOSSY =
            Pattern.compile(
                    "-?[0-9]+[.,][0-9]+0|[+.].*|-0|[0-9]+[eE][0-9]+|[0-9]+ [0-9"
                            + " ]+|(?=.*\\.)[-0.]*+(\\.?[0-9]){18,}");

    private final Map<CellType, Example> types = new EnumMap<>(CellType.class);
    private final Map<NumberForm, Example> forms = new EnumMap<>(NumberForm.class);
    private @Nullable Example firstNonInteger;
    private @Nullable Example firstStray;
    private @Nullable Example firstNonWhole;
    private @Nullable Example firstLossyQuoted;
    private boolean hasUnquotedNumber;
    private long numbers;
    private long nonNumbers;

    /** Returns whether a trimmed cell means "no value" in a column that is not text. */
    static boolean isMissing(String cell) {
        return cell.length() <= 4 && MISSING.contains(cell.toLowerCase(Locale.ROOT));
    }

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
        if (isMissing(cell)) return;
        NumberForm form = NumberForm.of(cell);
        if (form == NumberForm.NONE) nonNumbers++;
        else numbers++;
        if (form == NumberForm.NONE && firstStray == null && !CODE.matcher(cell).matches()) {
            firstStray = example;
        }
        if (form != NumberForm.NONE) {
            hasUnquotedNumber |= !quoted;
            if (quoted && firstLossyQuoted == null && LOSSY.matcher(cell).matches()) {
                firstLossyQuoted = example;
            }
        }
        forms.putIfAbsent(form, example);
        types.putIfAbsent(form == NumberForm.NONE ? typeOf(cell) : CellType.NUMBER, example);
    }

    /** Returns the type of all cells, or text if they differ. */
    CellType type() {
        return types.size() == 1 ? types.keySet().iterator().next() : CellType.TEXT;
    }

    @Nullable Example first(NumberForm form) {
        return forms.get(form);
    }

    /**
     * If most cells are numbers, returns the first other cell. A code such as 01234 does not count,
     * because it shows that the column is text.
     */
    @Nullable Example strayAmongNumbers() {
        return numbers > nonNumbers ? firstStray : null;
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
