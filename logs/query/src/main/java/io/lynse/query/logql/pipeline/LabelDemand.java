package io.lynse.query.logql.pipeline;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.logql.label.LabeledLine;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * The labels that a query reads, and that its parsers must therefore extract. As in Loki, a parser
 * stops when a line has all of these labels, and does not report a later syntax error. Thread-safe.
 */
public final class LabelDemand {
    public static final LabelDemand ALL = new LabelDemand(null, true);

    private static final String SUFFIX = "_extracted";

    private final @Nullable Set<String> names;

    /** The keys in a line that can supply the labels. */
    private final NavigableSet<String> keys = new TreeSet<>();

    /** Has the bit {@code length % 64} of each key. */
    private final long keyLengths;

    /** A query that reads the error needs the syntax of the whole line verified. */
    private final boolean readsError;

    private final boolean entersAllObjects;

    private LabelDemand(@Nullable Set<String> names, boolean entersAllObjects) {
        this.entersAllObjects = entersAllObjects;
        this.names = names;
        for (String name : names == null ? Set.<String>of() : names) {
            keys.add(name);
            if (name.endsWith(SUFFIX)) keys.add(name.substring(0, name.length() - SUFFIX.length()));
        }
        keyLengths = keys.stream().mapToLong(key -> 1L << key.length()).reduce(0, (a, b) -> a | b);
        readsError = names != null && names.stream().anyMatch(LabeledLine::isErrorLabel);
    }

    static LabelDemand of(Set<String> names) {
        return new LabelDemand(Set.copyOf(names), false);
    }

    /**
     * Returns a demand that gives these labels the same values as {@link #ALL}. A syntax error in
     * any nested object ends the parser, so no object can be skipped.
     */
    static LabelDemand exactly(Set<String> names) {
        return new LabelDemand(Set.copyOf(names), true);
    }

    LabelDemand withoutErrors() {
        if (names == null || !readsError) return this;
        var others = new HashSet<>(names);
        others.removeIf(LabeledLine::isErrorLabel);
        return new LabelDemand(Set.copyOf(others), entersAllObjects);
    }

    boolean isEmpty() {
        return names != null && names.isEmpty();
    }

    boolean includes(String key) {
        return names == null || keys.contains(LabelColumns.spelling(key));
    }

    /** Returns whether a key that starts with this text can be included. */
    boolean includesPrefix(String prefix) {
        if (entersAllObjects) return true;
        String spelling = LabelColumns.spelling(prefix);
        String next = keys.ceiling(spelling);
        return next != null && next.startsWith(spelling);
    }

    /** Rules out most keys without copying them from their line. */
    boolean mayInclude(String line, int start, int end) {
        if (names == null || (keyLengths & (1L << (end - start))) != 0) return true;
        // Escapes, blanks, surrogates and a leading digit give the label another length.
        for (int at = start; at < end; at++) {
            char next = line.charAt(at);
            if (next <= ' ' || next == '\\' || next > '~' || (at == start && next <= '9'))
                return true;
        }
        return false;
    }

    /** Returns whether a parser can stop, because the line has all labels. */
    boolean isMetBy(LabeledLine line) {
        if (names == null || readsError) return false;
        QueryWork.count(16L * names.size());
        return line.hasParsed(names);
    }
}
