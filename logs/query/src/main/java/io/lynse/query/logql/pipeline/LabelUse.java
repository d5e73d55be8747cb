package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.StoredLabel;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;

/**
 * Describes a stage that reads only an event's labels, its pane, and the size of its line.
 *
 * @param labels the labels that the stage reads by name
 * @param readsStreamLabels whether it also reads all stream labels
 * @param sizeField the field that receives the size of the line, if any
 */
public record LabelUse(
        List<StoredLabel> labels, boolean readsStreamLabels, @Nullable String sizeField) {
    public static LabelUse inPipeline(Collection<String> names, @Nullable String sizeField) {
        return new LabelUse(names.stream().map(StoredLabel::inPipeline).toList(), false, sizeField);
    }
}
