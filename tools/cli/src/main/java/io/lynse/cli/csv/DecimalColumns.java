package io.lynse.cli.csv;

import static io.lynse.cli.rowfile.RowFileException.quote;

import io.lynse.cli.csv.CsvRows.Row;
import io.lynse.text.CellText;
import io.lynse.text.DecimalMark;
import io.lynse.text.NumberForm;
import io.lynse.text.NumberProfile;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Rewrites numbers such as {@code 1.234,5} as {@code 1234.5}, in the columns whose first rows are
 * numbers. All other text stays exact, including codes such as {@code 007} and versions.
 */
public final class DecimalColumns {

    private final Map<Integer, DecimalMark> marks = new HashMap<>();

    /**
     * Determines the decimal mark of each numeric column.
     *
     * @param names the names of the columns to examine, by position
     * @param given the user's choice, which replaces the detection
     * @param warnings receives a message for each column whose mark is unclear
     */
    public DecimalColumns(
            Map<Integer, String> names,
            List<Row> sample,
            char delimiter,
            @Nullable DecimalMark given,
            Consumer<String> warnings) {
        var numeric = new TreeMap<Integer, NumberProfile>();
        for (int column : names.keySet()) {
            var profile = new NumberProfile();
            for (Row row : sample) {
                String cell = CellText.trim(row.cell(column));
                profile.add(row.line(), cell, NumberProfile.formInLogs(cell));
            }
            if (profile.isNumeric()) numeric.put(column, profile);
        }
        Set<NumberForm> file =
                NumberProfile.formsOf(
                        numeric.values().stream()
                                .filter(each -> !each.mayHaveLists(delimiter))
                                .toList());
        numeric.forEach((column, profile) -> {
            String name = names.getOrDefault(column, "");
            DecimalMark mark =
                    given != null || profile.mayHaveLists(delimiter)
                            ? given
                            : profile.mark(file, delimiter);
            if (mark != null) {
                // Without evidence, a later 1,234 must not become 1234.
                if (given != null || mark == DecimalMark.COMMA || file.contains(NumberForm.POINT))
                    marks.put(column, mark);
            } else {
                warnings.accept(
                        ("the decimal mark of column %s is ambiguous, so its values are"
                                        + " stored as they are written. To convert them,"
                                        + " pass --decimal point or --decimal comma.")
                                .formatted(quote(name)));
            }
        });
    }

    /** Returns the value of a cell. */
    public String value(int column, String cell) {
        DecimalMark mark = marks.get(column);
        boolean convertible =
                mark != null
                        && (cell.indexOf(',') >= 0
                                || cell.indexOf('.') >= 0
                                || cell.indexOf('\u00A0') >= 0
                                || cell.indexOf('\u202F') >= 0)
                        && NumberForm.of(cell).allows(mark);
        return mark != null && convertible ? mark.normalize(cell) : cell;
    }
}
