package io.lynse.query.syntax;

import io.lynse.text.Spelling;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Suggests a replacement for a misspelt name. */
public final class Suggestions {
    private static final int EDITS_MAX = 2;
    private static final int UNRELATED = Integer.MAX_VALUE;
    private static final int NAME_CHARS_MAX = 128;

    private Suggestions() {}

    /** Names the most similar known name, or lists all of them if none is similar. */
    static String closest(String name, Set<String> known) {
        return nearest(name, known).map(Suggestions::didYouMean).orElseGet(() -> list(known));
    }

    /** Quotes a name for a message, and shortens it if it is long. */
    public static String quote(String name) {
        return SyntaxErrors.quote(name);
    }

    public static String didYouMean(String name) {
        return "Did you mean " + quote(name) + "?";
    }

    /**
     * Returns the known name with the fewest edits, ignoring case. If no name is that similar,
     * returns one that differs only in its parents, such as {@code http.status} for {@code status}.
     */
    public static Optional<String> nearest(String name, Collection<String> known) {
        if (name.length() > NAME_CHARS_MAX) return Optional.empty();
        String wanted = name.toLowerCase(Locale.ROOT);
        return known.stream()
                .filter(each -> difference(wanted, each) < UNRELATED)
                .min(
                        Comparator.comparingInt((String each) -> difference(wanted, each))
                                .thenComparing(Comparator.naturalOrder()));
    }

    private static int difference(String wanted, String known) {
        String other = known.toLowerCase(Locale.ROOT);
        if (Math.abs(other.length() - wanted.length()) <= EDITS_MAX) {
            int edits = Spelling.distance(wanted, other);
            if (edits <= Math.min(EDITS_MAX, wanted.length() / 2)) return edits;
        }
        boolean isNested = other.endsWith("." + wanted) || wanted.endsWith("." + other);
        return isNested ? EDITS_MAX + 1 : UNRELATED;
    }

    public static String list(Set<String> known) {
        return "Use one of: " + String.join(", ", new TreeSet<>(known)) + ".";
    }
}
