package io.lynse.query.logql.pipeline;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.Row;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.label.Labels;
import io.lynse.query.logql.label.StoredLabel;

import java.util.List;

/** Writes some labels and the formatted line into the fields of an event, for native commands. */
public record FieldOutput(List<String> labels, boolean writesLine) implements LogSelection.Output {
    public static final String STREAM = "__stream__";
    public static final String BYTES = "__bytes__";
    public static final String KEYS_ONLY = "__keys_only__";

    public FieldOutput(List<String> labels, LogSelection selection) {
        this(List.copyOf(labels), selection.changesText());
    }

    @Override
    public boolean write(LabeledLine line, Row row) {
        // The line reads from the row, so all values are computed first.
        List<Object> values = labels.stream().map(name -> value(name, line)).toList();
        if (writesLine) row.set(LogEvent.RAW, line.line());
        for (int i = 0; i < values.size(); i++)
            row.set(labels.get(i), values.get(i).equals("") ? null : values.get(i));
        return true;
    }

    private static Object value(String name, LabeledLine line) {
        return switch (name) {
            case STREAM -> Labels.of(line.streamLabels()).text();
            case BYTES -> line.lineSize();
            default -> line.streamLabel(name);
        };
    }

    @Override
    public boolean isOptional() {
        return true;
    }

    @Override
    public boolean mayWrite(String field) {
        return labels.contains(field) || (writesLine && field.equals(LogEvent.RAW));
    }

    @Override
    public LabelUse labelUse() {
        return new LabelUse(
                labels.stream().map(StoredLabel::inSelector).toList(),
                labels.contains(STREAM),
                labels.contains(BYTES) ? BYTES : null);
    }
}
