package io.lynse.cli.csv;

import java.util.Locale;

/** How the cells of one column are converted to values. */
enum CellType {
    TEXT,
    NUMBER,
    BOOLEAN,
    JSON;

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
