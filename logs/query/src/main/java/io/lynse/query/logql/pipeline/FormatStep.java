package io.lynse.query.logql.pipeline;

import io.lynse.events.model.ReadableText;
import io.lynse.query.logql.label.LabeledLine;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The steps that rewrite a line or its labels. */
public sealed interface FormatStep extends PipelineStep {
    void format(LabeledLine line);

    @Override
    default boolean apply(LabeledLine line) {
        format(line);
        return true;
    }

    @Override
    default boolean changesText() {
        return this instanceof LineFormat || this instanceof Decolorize;
    }

    record LineFormat(TextTemplate template) implements FormatStep {
        @Override
        public void format(LabeledLine line) {
            line.setLine(template.render(line));
        }
    }

    record Decolorize() implements FormatStep {
        @Override
        public void format(LabeledLine line) {
            line.setLine(ReadableText.withoutAnsi(line.line()));
        }
    }

    /** The right side of an assignment in {@code label_format}. */
    sealed interface LabelSource permits Renamed, TextTemplate {}

    record Renamed(String oldName) implements LabelSource {}

    /**
     * Applies the assignments in order. All templates read the labels as the first template finds
     * them.
     */
    record LabelFormat(Map<String, LabelSource> assignments) implements FormatStep {
        @Override
        public void format(LabeledLine line) {
            var rendered = new HashMap<String, String>();
            assignments.forEach(
                    (name, source) -> {
                        if (source instanceof Renamed(String oldName)) {
                            rename(line, oldName, name);
                            return;
                        }
                        if (rendered.isEmpty()) renderAll(line, rendered);
                        line.set(name, rendered.getOrDefault(name, ""));
                    });
        }

        private void renderAll(LabeledLine line, Map<String, String> rendered) {
            assignments.forEach(
                    (name, source) -> {
                        if (source instanceof TextTemplate template)
                            rendered.put(name, template.render(line));
                    });
        }

        private static void rename(LabeledLine line, String oldName, String name) {
            String value = line.find(oldName);
            if (value == null) return;
            line.remove(oldName);
            line.set(name, value);
        }
    }

    record Drop(List<LabelFilter.Text> labels) implements FormatStep {
        @Override
        public void format(LabeledLine line) {
            for (LabelFilter.Text label : labels) {
                if (label.apply(line)) line.remove(label.name());
            }
        }

        boolean dropsOnlyErrors() {
            return labels.stream().map(LabelFilter.Text::name).allMatch(LabeledLine::isErrorLabel);
        }
    }

    record Keep(List<LabelFilter.Text> labels) implements FormatStep {
        @Override
        public void format(LabeledLine line) {
            line.retain(
                    labels.stream()
                            .filter(label -> label.apply(line))
                            .map(LabelFilter.Text::name)
                            .collect(Collectors.toSet()));
        }
    }
}
