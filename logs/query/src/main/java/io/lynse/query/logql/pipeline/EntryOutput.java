package io.lynse.query.logql.pipeline;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.logql.label.LabeledLine;

import java.util.HashMap;

/**
 * Replaces a row by its time, its line and its labels. The name of a label has the prefix of its
 * category.
 */
public record EntryOutput() implements LogSelection.Output {
    public static final String STREAM = "s.";
    public static final String METADATA = "m.";
    public static final String PARSED = "p.";
    public static final String FIELD = "f.";

    @Override
    public boolean write(LabeledLine line, Row row) {
        var fields = new HashMap<String, Object>();
        fields.put(LogEvent.TIME, Values.instant(line.timeNanos()));
        fields.put(LogEvent.RAW, line.line());
        line.streamLabels().forEach((name, value) -> fields.put(STREAM + name, value));
        line.metadata().forEach((name, value) -> fields.put(METADATA + name, value));
        line.parsedLabels().forEach((name, value) -> fields.put(PARSED + name, value));
        line.otherFields().forEach((name, value) -> fields.put(FIELD + name, value));
        row.reset(fields);
        return true;
    }

    @Override
    public boolean mayWrite(String field) {
        return !field.equals(LogEvent.TIME);
    }
}
