package io.lynse.http.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * A set of collection and alias names, given by patterns in which {@code *} matches any text. A
 * name can contain the separators of the keys file, so patterns are percent-encoded. Matching is
 * case-sensitive.
 *
 * @param patterns for each pattern, the decoded texts around its wildcards
 */
record CollectionPatterns(List<List<String>> patterns) {
    static final String PREFIX = "collections=";

    private static final int PATTERNS_MAX = 100;

    /** Sorts the patterns, so that their order does not affect equality. */
    CollectionPatterns {
        if (patterns.size() > PATTERNS_MAX)
            throw new IllegalArgumentException("expected at most " + PATTERNS_MAX + " patterns");
        patterns =
                patterns.stream()
                        .distinct()
                        .sorted(Comparator.comparing(CollectionPatterns::encode))
                        .toList();
    }

    /**
     * Parses a comma-separated list.
     *
     * @throws IllegalArgumentException if a pattern is invalid; the message omits the text
     */
    static CollectionPatterns parse(String text) {
        return new CollectionPatterns(
                text.isEmpty()
                        ? List.of()
                        : Stream.of(text.split(",", -1))
                                .map(CollectionPatterns::literals)
                                .toList());
    }

    /**
     * Returns at least one set, and as many as the limit of patterns requires. Together they match
     * exactly the given names. A text that no collection can have, such as {@code *}, is left out.
     */
    static List<CollectionPatterns> ofNames(List<String> names) {
        List<CollectionPatterns> sets =
                names.stream()
                        .filter(CollectionPatterns::isLiteral)
                        .map(List::of)
                        .gather(Gatherers.windowFixed(PATTERNS_MAX))
                        .map(CollectionPatterns::new)
                        .toList();
        return sets.isEmpty() ? List.of(new CollectionPatterns(List.of())) : sets;
    }

    /** Another process reads the name from its {@link #text}, and must get the same name. */
    private static boolean isLiteral(String name) {
        try {
            return literals(encode(List.of(name))).equals(List.of(name));
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    private static List<String> literals(String pattern) {
        if (pattern.isEmpty()) throw new IllegalArgumentException("a pattern is empty");
        List<String> literals =
                Stream.of(pattern.split("\\*", -1)).map(CollectionPatterns::decode).toList();
        // No name has these characters. They are mistakes such as DATABASE/NAME or "a name".
        if (literals.stream().anyMatch(literal -> literal.matches("(?s).*[<>:\"/\\\\|?*].*")))
            throw new IllegalArgumentException("a name cannot contain < > : \" / \\ | ? or *");
        return literals;
    }

    private static String decode(String literal) {
        try {
            String decoded = URLDecoder.decode(literal.replace("+", "%2B"), UTF_8);
            if (decoded.indexOf('\uFFFD') < 0) return decoded;
        } catch (IllegalArgumentException _) {
            // The decoder's message repeats the text, which can be a misplaced key.
        }
        throw new IllegalArgumentException(
                "expected percent-encoded UTF-8; write %20 for a space, %2C for ',' and %25 for"
                        + " '%'");
    }

    boolean covers(CollectionPatterns other) {
        return other.patterns.stream().allMatch(literals -> matches(String.join("*", literals)));
    }

    boolean matches(String name) {
        return patterns.stream().anyMatch(literals -> matches(literals, name));
    }

    private static boolean matches(List<String> literals, String name) {
        if (literals.size() == 1) return name.equals(literals.getFirst());
        if (!name.startsWith(literals.getFirst())) return false;
        int position = literals.getFirst().length();
        for (String literal : literals.subList(1, literals.size() - 1)) {
            int found = name.indexOf(literal, position);
            if (found < 0) return false;
            position = found + literal.length();
        }
        String suffix = literals.getLast();
        return name.length() - suffix.length() >= position && name.endsWith(suffix);
    }

    /** Returns the text that {@link #parse} reads. It is ASCII, without spaces or semicolons. */
    String text() {
        return patterns.stream().map(CollectionPatterns::encode).collect(Collectors.joining(","));
    }

    private static String encode(List<String> literals) {
        return URLEncoder.encode(String.join("*", literals), UTF_8).replace("+", "%20");
    }
}
