package io.lynse.query.logql.pipeline;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.label.Labels;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * Replaces a row by its time, its line and its labels. The name of a label has the prefix of its
 * category.
 *
 * @param sharesLabels whether the stream labels and the metadata form the field {@link #LABEL_SET}
 */
public record EntryOutput(boolean sharesLabels) implements LogSelection.Output {
    /** The {@link Labels} text of the prefixed stream labels and metadata. */
    public static final String LABEL_SET = "labels";

    public static final String STREAM = "s.";
    public static final String METADATA = "m.";
    public static final String PARSED = "p.";
    public static final String FIELD = "f.";

    @Override
    public boolean write(LabeledLine line, Row row) {
        var fields = new HashMap<String, Object>();
        fields.put(LogEvent.TIME, Values.instant(line.timeNanos()));
        fields.put(LogEvent.RAW, line.line());
        if (sharesLabels)
            fields.put(LABEL_SET, line.storedLabels(() -> Labels.of(storedLabels(line))).text());
        else fields.putAll(storedLabels(line));
        line.parsedLabels().forEach((name, value) -> fields.put(PARSED + name, value));
        line.otherFields().forEach((name, value) -> fields.put(FIELD + name, value));
        row.reset(fields);
        return true;
    }

    private static Map<String, String> storedLabels(LabeledLine line) {
        var labels = new HashMap<String, String>();
        line.streamLabels().forEach((name, value) -> labels.put(STREAM + name, value));
        line.metadata().forEach((name, value) -> labels.put(METADATA + name, value));
        return labels;
    }

    @Override
    public @Nullable String sharedField() {
        return sharesLabels ? LABEL_SET : null;
    }

    @Override
    public boolean mayWrite(String field) {
        return !field.equals(LogEvent.TIME);
    }
}
