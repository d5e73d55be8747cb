package io.lynse.cli.csv;

import tools.jackson.databind.JsonNode;

import java.util.Locale;

/** How the cells of one column are converted to values. */
enum CellType {
    TEXT,
    NUMBER,
    BOOLEAN,
    JSON;

    static CellType of(JsonNode value) {
        if (value.isString()) return TEXT;
        if (value.isNumber()) return NUMBER;
        return value.isBoolean() ? BOOLEAN : JSON;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
