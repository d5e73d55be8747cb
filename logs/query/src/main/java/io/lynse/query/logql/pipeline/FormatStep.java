package io.lynse.query.logql.pipeline;

import io.lynse.events.model.ReadableText;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.template.TemplateException;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    private static void report(TemplateException failure, LabeledLine line) {
        LineError.TEMPLATE.replace(line, String.valueOf(failure.getMessage()));
    }

    /** If the template fails, the line stays as it is, and gets an error. */
    record LineFormat(TextTemplate template) implements FormatStep {
        @Override
        public void format(LabeledLine line) {
            try {
                line.setLine(template.render(line));
            } catch (TemplateException failed) {
                report(failed, line);
            }
        }

        @Override
        public @Nullable Set<String> labelsRead() {
            return template.labelsRead();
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
     * them. If a template fails, its label stays as it is, and the line gets an error.
     */
    record LabelFormat(Map<String, LabelSource> assignments) implements FormatStep {
        @Override
        public void format(LabeledLine line) {
            Map<String, String> rendered = null;
            for (Map.Entry<String, LabelSource> assignment : assignments.entrySet()) {
                String name = assignment.getKey();
                if (assignment.getValue() instanceof Renamed(String oldName)) {
                    rename(line, oldName, name);
                    continue;
                }
                if (rendered == null) rendered = renderAll(line);
                String value = rendered.get(name);
                if (value != null) line.set(name, value);
            }
        }

        @Override
        public @Nullable Set<String> labelsRead() {
            var names = new HashSet<String>();
            for (LabelSource source : assignments.values()) {
                Set<String> read =
                        switch (source) {
                            case Renamed(String oldName) -> Set.of(oldName);
                            case TextTemplate template -> template.labelsRead();
                        };
                if (read == null) return null;
                names.addAll(read);
            }
            return names;
        }

        private Map<String, String> renderAll(LabeledLine line) {
            var rendered = new HashMap<String, String>();
            TemplateException failure = null;
            for (Map.Entry<String, LabelSource> assignment : assignments.entrySet()) {
                if (!(assignment.getValue() instanceof TextTemplate template)) continue;
                try {
                    rendered.put(assignment.getKey(), template.render(line));
                } catch (TemplateException failed) {
                    failure = failed;
                }
            }
            if (failure != null) report(failure, line);
            return rendered;
        }

        private static void rename(LabeledLine line, String oldName, String name) {
            String value = line.find(oldName);
            if (value == null) return;
            // As in Loki, a label that is renamed to its own name is removed.
            line.set(name, value);
            line.remove(oldName);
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
