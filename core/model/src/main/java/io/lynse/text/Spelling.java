package io.lynse.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Suggests the known name that a user probably meant. */
public final class Spelling {

    private Spelling() {}

    /**
     * Returns {@code " (did you mean 'NAME'?)"} for the closest known name, or an empty string if
     * none is close.
     */
    public static String suggestion(String unknown, Collection<String> known) {
        return closest(unknown, known).map(name -> " (did you mean '" + name + "'?)").orElse("");
    }

    /** Returns the known name that is most similar, or empty if none is close. */
    public static Optional<String> closest(String unknown, Collection<String> known) {
        String typed = normalize(unknown);
        int editsMax = Math.clamp(typed.length() / 3, 1, 3);
        return known.stream()
                .filter(name ->
                        distance(typed, normalize(name)) <= editsMax
                                || sharesPrefix(typed, normalize(name)))
                .min(
                        Comparator.<String>comparingInt(name -> distance(typed, normalize(name)))
                                .thenComparing(n -> n));
    }

    /** Returns whether two names differ only in case, separators and a few typing errors. */
    public static boolean isWithin(int editsMax, String a, String b) {
        String first = normalize(a);
        String second = normalize(b);
        // Each start compares all environment variables with all settings.
        return Math.abs(first.length() - second.length()) <= editsMax
                && distance(first, second) <= editsMax;
    }

    /** Removes the differences between snake_case, kebab-case and camelCase. */
    private static String normalize(String name) {
        return name.toLowerCase(Locale.ROOT)
                .replace("-", "")
                .replace("_", "")
                .replace(".", "")
                .replace(" ", "");
    }

    /** Matches a name with a missing or extra suffix, such as a unit. */
    private static boolean sharesPrefix(String a, String b) {
        return Math.min(a.length(), b.length()) >= 4 && (a.startsWith(b) || b.startsWith(a));
    }

    /**
     * Computes the optimal string alignment distance: Levenshtein, with a swap of two neighbours as
     * one edit.
     */
    public static int distance(String a, String b) {
        int[][] edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) edits[i][0] = i;
        for (int j = 0; j <= b.length(); j++) edits[0][j] = j;
        for (int i = 1; i <= a.length(); i++) {
            for (int j = 1; j <= b.length(); j++) {
                int substitution =
                        edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] =
                        Math.min(substitution, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
                if (i > 1
                        && j > 1
                        && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[a.length()][b.length()];
    }
}
