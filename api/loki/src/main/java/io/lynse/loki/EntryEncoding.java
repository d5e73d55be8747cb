package io.lynse.loki;

import io.lynse.http.codec.JsonOut;
import io.lynse.query.logql.LogEntry;

import jakarta.servlet.http.HttpServletRequest;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The two JSON forms of log entries. */
enum EntryEncoding {
    /** All labels of an entry identify its stream. */
    FLAT,
    /**
     * Only stream labels identify a stream. The other labels and the stored fields follow each
     * line.
     */
    CATEGORIZED;

    private static final String FLAG = "categorize-labels";

    static EntryEncoding of(HttpServletRequest request) {
        String flags = request.getHeader("X-Loki-Response-Encoding-Flags");
        return flags != null && flags.contains(FLAG) ? CATEGORIZED : FLAT;
    }

    /** Returns the data of a query response. The entries of a stream keep their order. */
    Map<String, Object> result(List<LogEntry> entries) {
        var streams = new LinkedHashMap<Map<String, String>, List<LogEntry>>();
        // Most entries share the maps of their labels, so few of them need a copy as a key.
        var byInstance = new IdentityHashMap<Map<String, String>, List<LogEntry>>();
        for (LogEntry entry : entries) {
            List<LogEntry> same = byInstance.get(entry.stream());
            if (same == null || (this == FLAT && !entry.hasLabelsOf(same.getLast()))) {
                same = streams.computeIfAbsent(labelsOf(entry), _ -> new ArrayList<>());
                byInstance.put(entry.stream(), same);
            }
            same.add(entry);
        }
        var data = new LinkedHashMap<String, Object>();
        data.put("resultType", "streams");
        if (this == CATEGORIZED) data.put("encodingFlags", List.of(FLAG));
        data.put(
                "result",
                streams.entrySet().stream()
                        .map(each -> stream(each.getKey(), each.getValue()))
                        .toList());
        return data;
    }

    /** Returns a tail message. Clients show entries in message order, so they are not grouped. */
    Map<String, Object> tailMessage(List<LogEntry> entries) {
        var message = new LinkedHashMap<String, Object>();
        if (this == CATEGORIZED) message.put("encodingFlags", List.of(FLAG));
        message.put(
                "streams",
                entries.stream().map(entry -> stream(labelsOf(entry), List.of(entry))).toList());
        return message;
    }

    private Map<String, String> labelsOf(LogEntry entry) {
        return this == FLAT ? entry.labels() : entry.stream();
    }

    private Map<String, Object> stream(Map<String, String> labels, List<LogEntry> entries) {
        return LokiResponses.object(
                "stream",
                labels,
                "values",
                entries.stream()
                        .<JsonOut.Part>map(entry -> out -> out.value(value(entry)))
                        .toList());
    }

    private List<Object> value(LogEntry entry) {
        String time = Long.toString(entry.timeNanos());
        if (this == FLAT) return List.of(time, entry.line());
        var metadata = new TreeMap<>(entry.fields());
        metadata.keySet().removeAll(entry.labels().keySet());
        metadata.putAll(entry.metadata());
        var categories = new LinkedHashMap<String, Object>();
        if (!metadata.isEmpty()) categories.put("structuredMetadata", metadata);
        if (!entry.parsed().isEmpty()) categories.put("parsed", entry.parsed());
        return List.of(time, entry.line(), categories);
    }
}
