package io.lynse.cli.csv;

import io.lynse.cli.client.TerminalText;
import io.lynse.cli.rowfile.ColumnNames;
import io.lynse.cli.rowfile.RowValues;
import io.lynse.text.CellText;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A column header: {@code NAME}, {@code NAME:TYPE} or {@code "NAME":TYPE}.
 *
 * @param type the declared type, or null if the cells determine it
 * @param literal whether the name is a JSON string. Such a column is always a field.
 */
record HeaderCell(String name, @Nullable CellType type, boolean literal) {

    private static final Pattern TYPED = Pattern.compile("(?is)(.+):(text|number|boolean|json)");

    static HeaderCell parse(String cell) {
        String text = CellText.trim(cell);
        Matcher typed = TYPED.matcher(text);
        if (!typed.matches()) return new HeaderCell(text, null, false);
        String name = CellText.trim(typed.group(1));
        CellType type = CellType.valueOf(typed.group(2).toUpperCase(Locale.ROOT));
        if (!name.startsWith("\"")) return new HeaderCell(name, type, false);
        try {
            return new HeaderCell(RowValues.JSON.readValue(name, String.class), type, true);
        } catch (JacksonException notJson) {
            return new HeaderCell(name, type, false);
        }
    }

    /** Returns a header that {@link #parse} reads as this field, and that is not a formula. */
    static String ofField(String name, CellType type, boolean declareType) {
        boolean literal =
                CellText.needsApostrophe(name)
                        || name.startsWith("\"")
                        || !TerminalText.escape(name).equals(name)
                        || TYPED.matcher(name).matches()
                        || ColumnNames.DEFAULT.isId(name)
                        || ColumnNames.DEFAULT.isVector(name);
        if (literal) {
            return TerminalText.escape(RowValues.JSON.writeValueAsString(name))
                    + ":"
                    + type.label();
        }
        return declareType ? name + ":" + type.label() : name;
    }

    boolean isUnnamed() {
        return name.isEmpty() && !literal;
    }
}
