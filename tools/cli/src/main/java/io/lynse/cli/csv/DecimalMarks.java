package io.lynse.cli.csv;

import static io.lynse.cli.rowfile.RowFileException.quote;

import io.lynse.cli.rowfile.RowFileException;
import io.lynse.text.DecimalMark;
import io.lynse.text.NumberForm;
import io.lynse.text.NumberProfile;
import io.lynse.text.NumberProfile.Example;

import java.util.Collection;
import java.util.Objects;
import java.util.Set;

/**
 * Determines the decimal mark of a numeric column, or explains why the column has none.
 *
 * @param file the forms in all numeric columns
 */
record DecimalMarks(LineErrors text, char delimiter, Set<NumberForm> file) {

    static DecimalMarks of(LineErrors text, char delimiter, Collection<ColumnProfile> numeric) {
        return new DecimalMarks(
                text,
                delimiter,
                NumberProfile.formsOf(numeric.stream().map(ColumnProfile::numbers).toList()));
    }

    DecimalMark resolve(String name, ColumnProfile column) throws RowFileException {
        DecimalMark mark = column.numbers().mark(file, delimiter);
        if (mark != null) return mark;
        Example point = column.numbers().first(NumberForm.POINT);
        Example comma = column.numbers().first(NumberForm.COMMA);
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
        Example ambiguous = Objects.requireNonNull(column.numbers().firstAmbiguous());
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
