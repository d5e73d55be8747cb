package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.LabeledLine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Go template whose actions only insert a label or the line. */
public record TextTemplate(List<Function<LabeledLine, String>> parts)
        implements FormatStep.LabelSource {
    private static final Pattern ACTION =
            Pattern.compile("\\{\\{(-\\s)?\\s*+(?:\\.([A-Za-z_]\\w*+)|__line__)(\\s++-|\\s*+)}}");
    private static final int QUOTED_CHARS_MAX = 60;

    /** Throws IllegalArgumentException for any other action. */
    public static TextTemplate parse(String text) {
        var parts = new ArrayList<Function<LabeledLine, String>>();
        Matcher action = ACTION.matcher(text);
        int at = 0;
        for (int open = text.indexOf("{{"); open >= 0; open = text.indexOf("{{", at)) {
            if (!action.region(open, text.length()).lookingAt())
                throw unsupported(text.substring(open));
            String before =
                    action.group(1) == null
                            ? text.substring(at, open)
                            : text.substring(at, open).stripTrailing();
            String label = action.group(2);
            parts.add(_ -> before);
            parts.add(label == null ? LabeledLine::line : line -> line.get(label));
            at = action.end();
            if (action.group(3).endsWith("-"))
                at = text.length() - text.substring(at).stripLeading().length();
        }
        String rest = text.substring(at);
        parts.add(_ -> rest);
        return new TextTemplate(List.copyOf(parts));
    }

    private static IllegalArgumentException unsupported(String text) {
        int end = text.contains("}}") ? text.indexOf("}}") + 2 : text.length();
        return new IllegalArgumentException(
                "the template action "
                        + text.substring(0, Math.min(end, QUOTED_CHARS_MAX))
                        + " is not supported, only {{.label}} and {{__line__}} are");
    }

    String render(LabeledLine line) {
        var text = new StringBuilder();
        for (Function<LabeledLine, String> part : parts) {
            String value = part.apply(line);
            line.charge(value.length());
            text.append(value);
        }
        return text.toString();
    }
}
