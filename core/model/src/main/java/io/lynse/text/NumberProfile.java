package io.lynse.text;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Collects how one column of a CSV file spells numbers, and determines its decimal mark. Imports,
 * log ingestion and lookup tables share these rules.
 */
public final class NumberProfile {

    public record Example(long line, String cell) {}

    private static final Set<String> MISSING =
            Set.of("na", "n/a", "#n/a", "nan", "null", "none", "-", "\\n");
    private static final Pattern CODE = Pattern.compile("\\+?[0-9][0-9 ]*+");
    private static final Pattern LIST = Pattern.compile("[0-9]++(?:,(?:0|[1-9][0-9]*+))++");
    private static final Pattern ADDRESS = Pattern.compile("[0-9]{1,3}(?:\\.[0-9]{1,3}){3}");

    private final Map<NumberForm, Example> forms = new EnumMap<>(NumberForm.class);
    private @Nullable Example firstStray;
    private long numbers;
    private long nonNumbers;
    private boolean hasPossibleList;
    private boolean hasCertainMark;

    /** Returns whether a trimmed cell means "no value" in a column that is not text. */
    public static boolean isMissing(String cell) {
        return cell.length() <= 4 && MISSING.contains(cell.toLowerCase(Locale.ROOT));
    }

    /** Like {@link NumberForm#of}, but 192.168.100.200 is an address, not a grouped integer. */
    public static NumberForm formInLogs(String cell) {
        return ADDRESS.matcher(cell).matches() ? NumberForm.NONE : NumberForm.of(cell);
    }

    /** Returns the forms that occur in any of the columns. */
    public static Set<NumberForm> formsOf(Collection<NumberProfile> columns) {
        var all = EnumSet.noneOf(NumberForm.class);
        columns.forEach(column -> all.addAll(column.forms.keySet()));
        return all;
    }

    /** Adds a trimmed cell. */
    public void add(long line, String cell, NumberForm form) {
        if (cell.isEmpty() || isMissing(cell)) return;
        var example = new Example(line, cell.substring(0, Math.min(cell.length(), 100)));
        if (form == NumberForm.NONE) nonNumbers++;
        else numbers++;
        if (form == NumberForm.NONE && firstStray == null && !CODE.matcher(cell).matches())
            firstStray = example;
        forms.putIfAbsent(form, example);
        if (form == NumberForm.NONE || form == NumberForm.NEUTRAL) return;
        if (LIST.matcher(cell).matches()) hasPossibleList = true;
        else hasCertainMark = true;
    }

    /**
     * Returns whether the commas in this column may separate integers, as in the ports 80,443. A
     * cell such as 1,234.5 or 12,05 shows that they do not.
     */
    public boolean mayHaveLists(char delimiter) {
        return delimiter == ',' && hasPossibleList && !hasCertainMark;
    }

    public @Nullable Example first(NumberForm form) {
        return forms.get(form);
    }

    /** Returns the first cell whose value depends on the mark, preferring one with a comma. */
    public @Nullable Example firstAmbiguous() {
        Example withComma = first(NumberForm.AMBIGUOUS_COMMA);
        return withComma != null ? withComma : first(NumberForm.AMBIGUOUS_POINT);
    }

    /**
     * If most cells are numbers, returns the first other cell. A code such as 01234 does not count,
     * because it shows that the column is text.
     */
    public @Nullable Example strayAmongNumbers() {
        return numbers > nonNumbers ? firstStray : null;
    }

    /** Returns whether the cells are numbers, apart from a few strays. */
    public boolean isNumeric() {
        return (numbers > 0 && nonNumbers == 0) || strayAmongNumbers() != null;
    }

    /**
     * Returns the decimal mark, or null if the column has both marks or is ambiguous. The evidence
     * is, in this order: the column's own cells, the other numeric columns, and a comma as the
     * delimiter.
     *
     * @param file the forms in all numeric columns
     */
    public @Nullable DecimalMark mark(Set<NumberForm> file, char delimiter) {
        boolean hasPoint = forms.containsKey(NumberForm.POINT);
        if (forms.containsKey(NumberForm.COMMA)) return hasPoint ? null : DecimalMark.COMMA;
        boolean fileHasPoint = file.contains(NumberForm.POINT);
        boolean fileHasComma = file.contains(NumberForm.COMMA);
        if (hasPoint || firstAmbiguous() == null || (fileHasPoint && !fileHasComma))
            return DecimalMark.POINT;
        // Between comma delimiters, "1,2" may be a list. It does not turn 1.234 into 1234.
        boolean delimiterImpliesPoint =
                delimiter == ',' && !forms.containsKey(NumberForm.AMBIGUOUS_COMMA);
        if (fileHasComma && !fileHasPoint && !delimiterImpliesPoint) return DecimalMark.COMMA;
        return !fileHasComma && delimiterImpliesPoint ? DecimalMark.POINT : null;
    }
}
