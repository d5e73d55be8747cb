package io.lynse.query.expression;

import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A pattern in which {@code *} matches any text. Each literal part is matched at its first possible
 * position, so matching never backtracks. Immutable.
 */
public final class WildcardPattern {
    private static final Pattern UNESCAPED_WILDCARD = Pattern.compile("(?<!\\\\)\\*");

    private final List<String> parts;

    private WildcardPattern(List<String> parts) {
        this.parts = parts;
    }

    /** Returns a case-sensitive pattern for a whole text, such as a stream name. */
    public static WildcardPattern of(String pattern) {
        return new WildcardPattern(List.of(pattern.split("\\*", -1)));
    }

    /** Is like {@link #of}, but an asterisk after a backslash is literal. */
    public static WildcardPattern withEscapes(String pattern) {
        return new WildcardPattern(
                Stream.of(UNESCAPED_WILDCARD.split(pattern, -1))
                        .map(part -> part.replace("\\*", "*"))
                        .toList());
    }

    /** Returns the text before the first wildcard. */
    public String prefix() {
        return parts.getFirst();
    }

    public int wildcards() {
        return parts.size() - 1;
    }

    /**
     * Replaces each {@code *} of a template with the part of a matching text that its counterpart
     * matches.
     */
    public String rewrite(String text, String template) {
        List<String> literals = of(template).parts;
        var result = new StringBuilder(literals.getFirst());
        int at = parts.getFirst().length();
        for (int i = 1; i < parts.size(); i++) {
            boolean isLast = i == parts.size() - 1;
            int end =
                    isLast
                            ? text.length() - parts.getLast().length()
                            : text.indexOf(parts.get(i), at);
            result.append(text, at, end).append(literals.get(i));
            at = end + parts.get(i).length();
        }
        QueryWork.allocate(2L * result.length());
        return result.toString();
    }

    public boolean matches(String text) {
        return match(text, null);
    }

    /** Returns the text that each wildcard matches, or null if the pattern does not match. */
    public @Nullable List<String> capture(String text) {
        var captured = new ArrayList<String>();
        return match(text, captured) ? captured : null;
    }

    /** Returns the pattern with each wildcard replaced by the text at the same index. */
    public String fill(List<String> captured) {
        var text = new StringBuilder(parts.getFirst());
        for (int i = 1; i < parts.size(); i++)
            text.append(captured.get(i - 1)).append(parts.get(i));
        return text.toString();
    }

    private boolean match(String text, @Nullable List<String> captured) {
        QueryWork.count(16 + (parts.getFirst().length() + parts.getLast().length()) / 8);
        if (parts.size() == 1) return text.equals(parts.getFirst());
        if (!text.startsWith(parts.getFirst()) || !text.endsWith(parts.getLast())) return false;
        int at = parts.getFirst().length();
        for (int i = 1; i < parts.size() - 1; i++) {
            TextFunctions.requireSearchable(text, parts.get(i));
            int found = TextFunctions.indexOf(text, parts.get(i), at);
            if (found < 0) return false;
            if (captured != null) captured.add(text.substring(at, found));
            at = found + parts.get(i).length();
        }
        int end = text.length() - parts.getLast().length();
        if (at > end) return false;
        if (captured != null) captured.add(text.substring(at, end));
        return true;
    }
}
