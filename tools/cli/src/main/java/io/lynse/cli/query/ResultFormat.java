package io.lynse.cli.query;

import io.lynse.cli.client.TerminalText;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/** The formats in which a command prints rows. */
public enum ResultFormat {
    TABLE,
    JSON,
    CSV;

    /**
     * Returns a printer for this format.
     *
     * @param columns the columns that are known in advance
     */
    public RowPrinter printer(PrintWriter out, List<String> columns) {
        return switch (this) {
            case TABLE -> new TablePrinter(out, columns);
            case JSON -> row -> out.print(TerminalText.escape(row.toString()) + "\n");
            case CSV -> new CsvPrinter(out, columns);
        };
    }

    /** Returns the spelling that shell completion offers. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
