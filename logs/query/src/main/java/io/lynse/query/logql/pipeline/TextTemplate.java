package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.template.GoTemplate;
import io.lynse.query.logql.template.TemplateException;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The template of {@code line_format}, or of one assignment in {@code label_format}.
 *
 * @param now the start of the query, if the template needs it
 * @param onlyInserts whether each action inserts a label or the line, as release 0.3.0 requires
 */
public record TextTemplate(GoTemplate template, Instant now, boolean onlyInserts)
        implements FormatStep.LabelSource {
    private static final Pattern INSERTION =
            Pattern.compile("\\{\\{(?:-\\s)?\\s*+(?:\\.[A-Za-z_]\\w*+|__line__)(?:\\s++-|\\s*+)}}");

    /** Throws IllegalArgumentException for text that is invalid or not supported. */
    public static TextTemplate parse(String text, Supplier<Instant> queryStart) {
        GoTemplate template = GoTemplate.parseForLines(text);
        return new TextTemplate(
                template,
                template.readsClock() ? queryStart.get() : Instant.EPOCH,
                !INSERTION.matcher(text).replaceAll("").contains("{{"));
    }

    /** Returns null if the template can read any label. */
    @Nullable Set<String> labelsRead() {
        return template.rootFields();
    }

    /** Throws {@link TemplateException} if the template fails on this line. */
    String render(LabeledLine line) {
        return template.render(line, now);
    }
}
