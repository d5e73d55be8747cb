package io.lynse.query.syntax;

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
            int edits = distance(wanted, other);
            if (edits <= Math.min(EDITS_MAX, wanted.length() / 2)) return edits;
        }
        boolean isNested = other.endsWith("." + wanted) || wanted.endsWith("." + other);
        return isNested ? EDITS_MAX + 1 : UNRELATED;
    }

    static String list(Set<String> known) {
        return "Use one of: " + String.join(", ", new TreeSet<>(known)) + ".";
    }

    /** Counts insertions, deletions, substitutions, and swaps of adjacent characters. */
    private static int distance(String a, String b) {
        var edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) edits[i][0] = i;
        for (int j = 0; j <= b.length(); j++) edits[0][j] = j;
        for (int i = 1; i <= a.length(); i++) {
            for (int j = 1; j <= b.length(); j++) {
                int best = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                best = Math.min(best, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
                boolean swapped =
                        i > 1
                                && j > 1
                                && a.charAt(i - 1) == b.charAt(j - 2)
                                && a.charAt(i - 2) == b.charAt(j - 1);
                edits[i][j] = swapped ? Math.min(best, edits[i - 2][j - 2] + 1) : best;
            }
        }
        return edits[a.length()][b.length()];
    }
}
