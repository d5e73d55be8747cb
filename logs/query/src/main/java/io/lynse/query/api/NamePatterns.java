package io.lynse.query.api;

import io.lynse.model.logs.StreamPattern;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A set of names, given by patterns in which {@code *} matches any text. Case-sensitive. */
public record NamePatterns(List<StreamPattern> patterns) {
    public static final NamePatterns ALL = parse("*");
    public static final NamePatterns NONE = parse("");

    public static final int PATTERNS_MAX = 100;

    /** Sorts the patterns, so that their order does not affect equality. */
    public NamePatterns {
        if (patterns.size() > PATTERNS_MAX)
            throw new IllegalArgumentException("expected at most " + PATTERNS_MAX + " patterns");
        patterns =
                patterns.stream()
                        .distinct()
                        .sorted(Comparator.comparing(StreamPattern::text))
                        .toList();
    }

    /**
     * Parses a comma-separated list.
     *
     * @throws IllegalArgumentException if a pattern is invalid; the message does not repeat the
     *     text
     */
    public static NamePatterns parse(String text) {
        return new NamePatterns(
                text.isEmpty()
                        ? List.of()
                        : Stream.of(text.split(",", -1)).map(StreamPattern::new).toList());
    }

    /** Returns the set of the given names that this set has. No name is read as a pattern. */
    public NamePatterns intersect(List<String> names) {
        return new NamePatterns(
                names.stream()
                        .filter(this::matches)
                        .map(StreamPattern::new)
                        .filter(StreamPattern::isName)
                        .toList());
    }

    public boolean matches(String name) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(name));
    }

    /**
     * Returns the name that stands for an omitted one. It is the usual default, unless this set
     * lacks that name and has exactly one pattern without a wildcard.
     */
    public String defaultName(String usual) {
        List<StreamPattern> names = patterns.stream().filter(StreamPattern::isName).toList();
        return names.size() == 1 && !matches(usual) ? names.getFirst().text() : usual;
    }

    /** Returns the text that {@link #parse} reads. */
    public String text() {
        return patterns.stream().map(StreamPattern::text).collect(Collectors.joining(","));
    }
}
