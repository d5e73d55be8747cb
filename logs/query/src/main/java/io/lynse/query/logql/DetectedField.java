package io.lynse.query.logql;

import io.lynse.query.logql.pipeline.Conversion;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** One field in a sample of entries. Not thread-safe. */
public final class DetectedField {
    private static final Pattern INTEGER = Pattern.compile("[+-]?\\d{1,19}");
    private static final Pattern BOOLEAN = Pattern.compile("true|false|True|False|TRUE|FALSE");

    /** Clients put a member's name into a query without escaping it. */
    private static final Pattern NEEDS_ESCAPE = Pattern.compile("[\"\\\\\\p{Cntrl}]");

    private final SortedSet<String> values = new TreeSet<>();
    private final SortedSet<String> parsers = new TreeSet<>();
    private List<String> jsonPath = List.of();
    private boolean hasSeveralPaths;

    DetectedField() {}

    void addStored(String value) {
        values.add(value);
    }

    void addParsed(String value, String parser) {
        values.add(value);
        parsers.add(parser);
    }

    void addMember(String value, List<String> path) {
        addParsed(value, "json");
        hasSeveralPaths |= !jsonPath.isEmpty() && !jsonPath.equals(path);
        jsonPath = path;
    }

    public SortedSet<String> values() {
        return Collections.unmodifiableSortedSet(values);
    }

    /** Returns the parsers that extract the field, or none if a query can read it without one. */
    public SortedSet<String> parsers() {
        return Collections.unmodifiableSortedSet(parsers);
    }

    /**
     * Returns the names of the nested JSON members that hold the field. The list is empty unless
     * one expression reads the field in every sampled line. Clients then extract all members.
     */
    public List<String> jsonPath() {
        return hasSeveralPaths || jsonPath.stream().anyMatch(NEEDS_ESCAPE.asPredicate())
                ? List.of()
                : jsonPath;
    }

    /** Returns the first of Loki's types that fits all values, apart from empty ones. */
    public String type() {
        if (values.last().isEmpty()) return "string";
        if (all(INTEGER.asMatchPredicate())) return "int";
        if (allConvert(Conversion.NUMBER)) return "float";
        if (all(BOOLEAN.asMatchPredicate())) return "boolean";
        if (allConvert(Conversion.DURATION)) return "duration";
        return allConvert(Conversion.SIZE) ? "bytes" : "string";
    }

    private boolean allConvert(Conversion conversion) {
        return all(value -> conversion.convert(value) != null);
    }

    private boolean all(Predicate<String> test) {
        return values.stream().allMatch(value -> value.isEmpty() || test.test(value));
    }
}
