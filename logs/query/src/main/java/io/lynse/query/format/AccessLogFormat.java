package io.lynse.query.format;

import io.lynse.events.extract.AccessLine;
import io.lynse.events.extract.AccessLine.Column;
import io.lynse.query.syntax.DecimalText;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;

/** The access log formats of Apache and NGINX. Text after the last field is ignored. */
public enum AccessLogFormat implements LogFormat {
    /** The common log format, which ends with the size of the response. */
    COMMON,
    /** The combined log format, which adds the referer and the user agent. */
    COMBINED,
    /** The combined log format, with the placeholder {@code -} as the value of a string field. */
    COMBINED_WITH_DASHES;

    private static final List<Column> COLUMNS = List.of(Column.values());

    private List<Column> columns() {
        return this == COMMON ? COLUMNS.subList(0, COLUMNS.indexOf(Column.REFERER)) : COLUMNS;
    }

    @Override
    public List<String> fields() {
        return columns().stream().map(Column::field).toList();
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        var line = new AccessLine();
        if (!line.read(text.getBytes(StandardCharsets.UTF_8))) return;
        for (Column column : columns()) {
            Object value = line.has(column) ? value(column, line.text(column)) : null;
            if (value != null) fields.accept(column.field(), value);
        }
    }

    private @Nullable Object value(Column column, String text) {
        return switch (column) {
            case STATUS, BYTES -> DecimalText.parse(text) instanceof Long number ? number : null;
            case TIMESTAMP, REQUEST, METHOD, URI, PROTOCOL -> text;
            case CLIENT_IP, IDENT, USER, REFERER, USER_AGENT ->
                    this == COMBINED_WITH_DASHES || !text.equals("-") ? text : null;
        };
    }
}
