package io.lynse.query.logql.pipeline;

import io.lynse.query.expression.LabelColumns;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The members of a line from which {@link JsonParser.AllMembers} takes its labels.
 *
 * @param byLabel the names of the nested members, for each label before a syntax error
 * @param isObject whether the line is a JSON object without a syntax error
 */
public record MemberPaths(Map<String, List<String>> byLabel, boolean isObject) {
    private static final int DEPTH_MAX = 64;

    public static MemberPaths of(String line) {
        var paths = new HashMap<String, List<String>>();
        JsonScanner json = JsonScanner.of(line, "{");
        return new MemberPaths(paths, json != null && read(json, "", new ArrayList<>(), paths));
    }

    private static boolean read(
            JsonScanner json, String prefix, List<String> path, Map<String, List<String>> paths) {
        if (path.size() == DEPTH_MAX) return false;
        while (json.next() && json.skipValue()) {
            if (json.kind() == '[' || json.kind() == 'n') continue;
            String key = json.key();
            if (key == null) return false;
            String name = prefix + (prefix.isEmpty() || key.isBlank() ? "" : "_") + key.strip();
            path.add(key);
            if (json.kind() != '{')
                paths.putIfAbsent(LabelColumns.spelling(name), List.copyOf(path));
            else if (!read(json.enter(), name, path, paths)) return false;
            path.removeLast();
        }
        return !json.isMalformed();
    }
}
