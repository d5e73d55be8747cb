package io.lynse.query.logql.label;

import io.lynse.events.query.QueryArgument;
import io.lynse.query.budget.QueryWork;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A set of labels, as text that is equal for equal sets: <code>{a="1", b="2"}</code>. Names are
 * sorted, empty values are omitted, and a backslash precedes each quote and backslash of a value.
 */
public record Labels(String text) implements Comparable<Labels> {
    public static final Labels NONE = new Labels("{}");

    public static Labels of(Map<String, String> labels) {
        var text = new StringBuilder("{");
        new TreeMap<>(labels)
                .forEach((name, value) -> {
                    if (value.isEmpty()) return;
                    QueryWork.count(QueryWork.ITEM_STEPS + value.length());
                    QueryWork.requireRoom(4L * (text.length() + value.length()));
                    if (text.length() > 1) text.append(", ");
                    text.append(name).append('=').append(QueryArgument.string(value).text());
                });
        return new Labels(text.append('}').toString());
    }

    /** Returns the labels in a new map. */
    public SortedMap<String, String> toMap() {
        QueryWork.count(4L * text.length());
        var labels = new TreeMap<String, String>();
        for (int at = 1; at < text.length() - 1; at += "\", ".length()) {
            int equals = text.indexOf('=', at);
            String name = text.substring(at, equals);
            var value = new StringBuilder();
            for (at = equals + 2; text.charAt(at) != '"'; at++)
                value.append(text.charAt(text.charAt(at) == '\\' ? ++at : at));
            labels.put(name, value.toString());
        }
        return labels;
    }

    @Override
    public int compareTo(Labels other) {
        return text.compareTo(other.text);
    }
}
