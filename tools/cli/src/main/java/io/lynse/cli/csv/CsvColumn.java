package io.lynse.cli.csv;

import static io.lynse.cli.rowfile.RowFileException.quote;

import io.lynse.cli.rowfile.RowValues;
import io.lynse.cli.rowfile.VectorText;
import io.lynse.text.CellText;
import io.lynse.text.DecimalMark;
import io.lynse.text.NumberForm;
import io.lynse.text.NumberProfile;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;

import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Converts the cells of one column. An invalid cell causes an {@link IllegalArgumentException} with
 * a message for the user.
 *
 * @param integers whether whole numbers, such as 7 and 7.0, become integers
 */
record CsvColumn(int index, String name, CellType type, DecimalMark mark, boolean integers) {

    private static final Pattern ZERO_FRACTION = Pattern.compile("^(-?[0-9]{1,15})\\.0+$");

    /** Returns whether the cell has no value. */
    boolean isAbsent(String rawCell) {
        String cell = CellText.trim(rawCell);
        if (cell.isEmpty()) return true;
        if (type == CellType.TEXT || (type == CellType.JSON && cell.equals("null"))) return false;
        return NumberProfile.isMissing(cell);
    }

    @Nullable Object value(String rawCell) {
        String cell = CellText.trim(rawCell);
        return switch (type) {
            case TEXT ->
                    integers && ColumnProfile.isIntegerId(cell)
                            ? number(cell)
                            : CellText.decode(rawCell);
            case NUMBER -> number(cell);
            case BOOLEAN -> {
                if (!ColumnProfile.isBoolean(cell)) throw invalid(cell, "true or false");
                yield Boolean.parseBoolean(cell);
            }
            case JSON -> {
                try {
                    yield RowValues.JSON.readValue(cell, Object.class);
                } catch (JacksonException malformed) {
                    throw invalid(cell, "valid JSON");
                }
            }
        };
    }

    float component(String rawCell) {
        String cell = CellText.trim(rawCell);
        // Most cells need no pattern: the parser rejects whatever else is wrong with them.
        if (mark == DecimalMark.POINT && cell.indexOf(',') < 0 && cell.indexOf(' ') < 0) {
            return VectorText.component(cell);
        }
        NumberForm form = NumberForm.of(cell);
        if (form == NumberForm.NONE && cell.indexOf('.') < 0) return VectorText.component(cell);
        if (!form.allows(mark)) throw invalidNumber(cell);
        return VectorText.component(mark.normalize(cell));
    }

    private Object number(String cell) {
        if (!NumberForm.of(cell).allows(mark)) throw invalidNumber(cell);
        String plain = mark.normalize(cell);
        if (integers) plain = ZERO_FRACTION.matcher(plain).replaceFirst("$1");
        if (plain.chars().anyMatch(c -> c == '.' || c == 'e' || c == 'E')) {
            return Double.parseDouble(plain);
        }
        var integer = new BigInteger(plain);
        if (integer.bitLength() < Long.SIZE) return integer.longValue();
        return integer;
    }

    private IllegalArgumentException invalidNumber(String cell) {
        return invalid(cell, "a number with a decimal " + mark.name().toLowerCase(Locale.ROOT));
    }

    private IllegalArgumentException invalid(String cell, String expected) {
        return new IllegalArgumentException(
                "%s in column %s is not %s. Correct the cell, or keep a field as text with --text-column."
                        .formatted(quote(cell), quote(name), expected));
    }
}
