package io.lynse.cli.csv;

import static io.lynse.cli.rowfile.RowFileException.quote;

import io.lynse.cli.csv.ColumnProfile.Example;
import io.lynse.cli.rowfile.RowFileException;

import java.util.Collection;

/**
 * Determines the decimal mark of a numeric column. The evidence is, in this order: the column's own
 * cells, the other numeric columns, and a comma as the delimiter.
 *
 * @param fileHasPoint whether any numeric column has a cell that requires a decimal point
 */
record DecimalMarks(LineErrors text, char delimiter, boolean fileHasPoint, boolean fileHasComma) {

    static DecimalMarks of(LineErrors text, char delimiter, Collection<ColumnProfile> numeric) {
        return new DecimalMarks(
                text,
                delimiter,
                numeric.stream().anyMatch(column -> column.first(NumberForm.POINT) != null),
                numeric.stream().anyMatch(column -> column.first(NumberForm.COMMA) != null));
    }

    DecimalMark resolve(String name, ColumnProfile column) throws RowFileException {
        Example point = column.first(NumberForm.POINT);
        Example comma = column.first(NumberForm.COMMA);
        if (point != null && comma != null) {
            Example earlier = point.line() < comma.line() ? point : comma;
            Example later = point.line() < comma.line() ? comma : point;
            throw text.error(
                    later.line(),
                    ("%s in column %s has another decimal mark than %s on line %d. Use one mark, or"
                                    + " keep a field as text with --text-column.")
                            .formatted(
                                    quote(later.cell()),
                                    quote(name),
                                    quote(earlier.cell()),
                                    earlier.line()));
        }
        if (point != null) return DecimalMark.POINT;
        if (comma != null) return DecimalMark.COMMA;
        Example withComma = column.first(NumberForm.AMBIGUOUS_COMMA);
        Example ambiguous =
                withComma != null ? withComma : column.first(NumberForm.AMBIGUOUS_POINT);
        if (ambiguous == null || (fileHasPoint && !fileHasComma)) return DecimalMark.POINT;
        // Between comma delimiters, "1,2" may be a list. It does not turn 1.234 into 1234.
        boolean delimiterImpliesPoint = delimiter == ',' && withComma == null;
        if (fileHasComma && !fileHasPoint && !delimiterImpliesPoint) return DecimalMark.COMMA;
        if (!fileHasComma && delimiterImpliesPoint) return DecimalMark.POINT;
        throw text.error(
                ambiguous.line(),
                ("%s in column %s is ambiguous: it can mean %s or %s. Pass --decimal point or"
                                + " --decimal comma.")
                        .formatted(
                                quote(ambiguous.cell()),
                                quote(name),
                                DecimalMark.POINT.normalize(ambiguous.cell()),
                                DecimalMark.COMMA.normalize(ambiguous.cell())));
    }
}
