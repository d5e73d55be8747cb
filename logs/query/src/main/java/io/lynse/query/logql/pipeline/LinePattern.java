package io.lynse.query.logql.pipeline;

import io.lynse.query.expression.TextFunctions;
import io.lynse.query.logql.label.LabeledLine;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The parser {@code pattern}, and the argument of a pattern filter.
 *
 * @param literals the text before each capture, and after the last one
 */
public record LinePattern(List<String> literals, List<String> captures) implements LineParser {
    private static final String UNNAMED = "_";
    private static final Pattern CAPTURE = Pattern.compile("<([A-Za-z_]\\w*+)>");

    /** Throws IllegalArgumentException if the text is invalid. */
    public static LinePattern parser(String text) {
        LinePattern pattern = parse(text);
        List<String> names = pattern.names();
        if (names.isEmpty())
            throw new IllegalArgumentException(
                    "the pattern needs a named capture, such as <status>");
        if (Set.copyOf(names).size() < names.size())
            throw new IllegalArgumentException("two captures have the same name");
        return pattern;
    }

    /** Throws IllegalArgumentException if the text is invalid. */
    public static LinePattern filter(String text) {
        LinePattern pattern = parse(text);
        if (!pattern.names().isEmpty())
            throw new IllegalArgumentException("a pattern filter can only have the capture <_>");
        return pattern;
    }

    private static LinePattern parse(String text) {
        List<String> literals = List.of(CAPTURE.split(text, -1));
        if (literals.size() > 2 && literals.subList(1, literals.size() - 1).contains(""))
            throw new IllegalArgumentException("two captures need text between them");
        return new LinePattern(
                literals, CAPTURE.matcher(text).results().map(each -> each.group(1)).toList());
    }

    private List<String> names() {
        return captures.stream().filter(name -> !name.equals(UNNAMED)).toList();
    }

    /** If the text after a capture is missing, that capture takes the rest of the line. */
    @Override
    public boolean apply(LabeledLine line) {
        for (String name : captures) {
            if (!name.equals(UNNAMED)) line.hideField(name);
        }
        String text = line.line();
        if (text.isEmpty() || !text.startsWith(literals.getFirst())) return true;
        int at = literals.getFirst().length();
        for (int i = 0; i < captures.size(); i++) {
            String next = literals.get(i + 1);
            TextFunctions.requireSearchable(text, next);
            int end = next.isEmpty() ? -1 : TextFunctions.indexOf(text, next, at);
            if (!captures.get(i).equals(UNNAMED))
                line.extract(captures.get(i), text.substring(at, end < 0 ? text.length() : end));
            if (end < 0) break;
            at = end + next.length();
        }
        return true;
    }

    @Override
    public @Nullable LineParser narrowedTo(LabelDemand demand) {
        var narrowed =
                new LinePattern(
                        literals,
                        captures.stream()
                                .map(name -> demand.includes(name) ? name : UNNAMED)
                                .toList());
        return narrowed.names().isEmpty() ? null : narrowed;
    }

    /**
     * Returns whether the text matches up to its end, with at least one character in each capture.
     * As in Loki, other text can precede a pattern that starts with a literal.
     */
    boolean matches(String text) {
        if (!text.endsWith(literals.getLast())) return false;
        if (captures.isEmpty()) return text.isEmpty() == literals.getFirst().isEmpty();
        int at = 0;
        for (int i = 0; i < captures.size(); i++) {
            String literal = literals.get(i);
            TextFunctions.requireSearchable(text, literal);
            int found = TextFunctions.indexOf(text, literal, i == 0 ? 0 : at + 1);
            if (found < 0) return false;
            at = found + literal.length();
        }
        return at < text.length() - literals.getLast().length();
    }
}
