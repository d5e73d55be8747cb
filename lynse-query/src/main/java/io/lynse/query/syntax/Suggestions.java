package io.lynse.query.syntax;

import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;

/** Suggests a replacement for a misspelt name. */
final class Suggestions {
    private static final int EDITS_MAX = 2;

    private Suggestions() {}

    /** Names the most similar known name, or lists all of them if none is similar. */
    static String closest(String name, Set<String> known) {
        return known.stream()
                .filter(each -> Math.abs(each.length() - name.length()) <= EDITS_MAX)
                .filter(each -> distance(name, each) <= Math.min(EDITS_MAX, name.length() / 2))
                .min(
                        Comparator.comparingInt((String each) -> distance(name, each))
                                .thenComparing(Comparator.naturalOrder()))
                .map(each -> "Did you mean '" + each + "'?")
                .orElseGet(() -> list(known));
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
