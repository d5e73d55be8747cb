package io.lynse.query.logql;

import io.lynse.query.expression.LabelColumns;
import io.lynse.query.logql.label.DetectedLevel;
import io.lynse.query.logql.pipeline.MemberPaths;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the fields in a sample of entries. The query's parsers do the extraction, so that every
 * reported name works in a query. This class only decides which parser each name came from.
 */
public final class FieldDetection {
    private static final String COLLISION_SUFFIX = "_extracted";

    private FieldDetection() {}

    /** Returns the log query that samples the entries of another log query. */
    public static String sampleQuery(String query) {
        // The line break ends a trailing comment.
        return query + "\n| json | logfmt | drop __error__, __error_details__";
    }

    /** Returns the fields by name, for the entries of a {@link #sampleQuery}. */
    public static SortedMap<String, DetectedField> detect(List<LogEntry> sample) {
        var fields = new TreeMap<String, DetectedField>();
        for (LogEntry entry : sample) {
            var stored = new HashMap<>(entry.fields());
            stored.putAll(entry.metadata());
            String level = entry.stream().get(DetectedLevel.LABEL);
            if (level != null) stored.put(DetectedLevel.LABEL, level);
            stored.forEach((name, value) -> field(fields, name).addStored(value));
            addParsed(entry, fields);
        }
        return fields;
    }

    private static void addParsed(LogEntry entry, Map<String, DetectedField> fields) {
        MemberPaths members = MemberPaths.of(entry.line());
        Map<String, List<String>> paths = members.byLabel();
        boolean isJson = members.isObject();
        Set<String> pairsInStrings = isJson ? pairKeys(entry.line()) : Set.of();
        entry.parsed()
                .forEach((name, value) -> {
                    String key = paths.containsKey(name) ? name : withoutSuffix(name);
                    List<String> path = paths.get(key);
                    if (path != null) {
                        if (isJson) field(fields, name).addMember(value, path);
                    } else if (!pairsInStrings.contains(key)) {
                        field(fields, name).addParsed(value, isJson ? "json" : "logfmt");
                    }
                });
    }

    private static DetectedField field(Map<String, DetectedField> fields, String name) {
        return fields.computeIfAbsent(name, _ -> new DetectedField());
    }

    private static String withoutSuffix(String name) {
        return name.endsWith(COLLISION_SUFFIX)
                ? name.substring(0, name.length() - COLLISION_SUFFIX.length())
                : name;
    }

    /** Returns the labels that {@code logfmt} can find inside the strings of a JSON line. */
    private static Set<String> pairKeys(String line) {
        var keys = new HashSet<String>();
        int start = 0;
        for (int at = 0; at < line.length(); at++) {
            char next = line.charAt(at);
            if (next == '=') keys.add(LabelColumns.spelling(line.substring(start, at)));
            if (next == '=' || next == '"' || next <= ' ') start = at + 1;
        }
        return keys;
    }
}
