package io.lynse.cli.ingest;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Converts the records of {@code logcli query --output=jsonl} to streams of a Loki push request.
 *
 * <p>An export alone is not sufficient. It mixes stream labels with structured metadata, and by
 * default omits the labels that all entries of a response share. The list of series separates the
 * two kinds, and reveals omitted labels.
 */
final class LogcliEntries implements JsonSplitter.Receiver {

    /** Thrown when the labels of an entry show that the export must be repeated. */
    static final class InvalidExportException extends RuntimeException {
        InvalidExportException(long line, String problem) {
            super("the entry on line " + line + " " + problem);
        }
    }

    /** Recognizes a first record that ends after the sample. */
    private static final Pattern UNFINISHED_RECORD =
            Pattern.compile("(?s)\\{\"labels\":\\{[^\\n]*},\"line\":\"[^\\n]*");

    /** The push route reads a smaller number as a coarser unit. */
    private static final Instant TIME_MIN = Instant.parse("1974-01-01T00:00:00Z");

    private final LokiSeries series;
    private final Batches batches;
    private final RecordSink messages;
    private boolean sawAmbiguity;

    LogcliEntries(LokiSeries series, Batches batches, RecordSink messages) {
        this.series = series;
        this.batches = batches;
        this.messages = messages;
    }

    /** Returns whether the start of an input has a record of logcli, with or without labels. */
    static boolean isExport(String sample, boolean whole) {
        if (!sample.contains("\"line\"")) return false;
        var records = new ArrayList<JsonNode>();
        new JsonSplitter(
                        new JsonSplitter.Receiver() {
                            @Override
                            public void object(long line, byte[] json, boolean spansLines) {
                                records.add(parse(json));
                            }

                            @Override
                            public void broken(long line, String reason) {}
                        })
                .add(sample.getBytes(StandardCharsets.UTF_8));
        if (records.isEmpty()) return !whole && UNFINISHED_RECORD.matcher(sample).matches();
        return records.stream().anyMatch(LogcliEntries::isEntry);
    }

    private static boolean isEntry(JsonNode record) {
        if (!record.path("line").isString() || !record.path("timestamp").isString()) return false;
        // Other programs write these two members too, but usually start with the time.
        if (record.size() == 2) return record.propertyNames().iterator().next().equals("line");
        JsonNode labels = record.path("labels");
        return record.size() == 3
                && labels.isObject()
                && labels.valueStream().allMatch(JsonNode::isString);
    }

    private static JsonNode parse(byte[] json) {
        try {
            return JsonMapper.shared().readTree(json);
        } catch (JacksonException invalid) {
            return JsonMapper.shared().missingNode();
        }
    }

    @Override
    public void object(long line, byte[] json, boolean spansLines) {
        JsonNode record = parse(json);
        if (!isEntry(record)) {
            broken(line, "the record is not valid JSON with only labels, line and timestamp");
            return;
        }
        long timeNanos;
        try {
            Instant time = Instant.parse(record.path("timestamp").stringValue());
            if (time.isBefore(TIME_MIN)) throw new DateTimeException("before " + TIME_MIN);
            timeNanos = Duration.between(Instant.EPOCH, time).toNanos();
        } catch (DateTimeException | ArithmeticException invalid) {
            broken(line, "the timestamp is not an RFC 3339 time from 1974 to 2262");
            return;
        }
        var pairs = new TreeMap<String, String>();
        record.path("labels").forEachEntry((name, value) -> pairs.put(name, value.stringValue()));
        pairs.keySet().removeAll(LokiSeries.SHARD_LABELS);
        Map<String, String> labels = streamLabels(line, pairs);
        pairs.keySet().removeAll(labels.keySet());
        var stream = new TreeMap<String, Object>();
        stream.put("stream", labels);
        stream.put(
                "values", List.of(List.of(Long.toString(timeNanos), record.path("line"), pairs)));
        byte[] encoded = JsonMapper.shared().writeValueAsBytes(stream);
        batches.addEvent(encoded, 0, encoded.length, line);
    }

    @Override
    public void broken(long line, String reason) {
        messages.skip(line, reason);
    }

    private Map<String, String> streamLabels(long line, Map<String, String> pairs) {
        if (pairs.containsKey("__tenant_id__")) {
            throw new InvalidExportException(
                    line,
                    "is from a query of several tenants. Export each tenant separately, and name it"
                            + " in --index.");
        }
        List<Map<String, String>> matches = series.containedIn(pairs);
        if (matches.isEmpty()) {
            throw new InvalidExportException(
                    line,
                    "matches no series of --series. Run logcli query with --include-common-labels,"
                            + " and then logcli series with the same selector, range and tenant.");
        }
        if (matches.size() > 1 && !sawAmbiguity) {
            sawAmbiguity = true;
            messages.note(
                    "the entry on line %d matches several series. Such entries get the series with the most labels."
                            .formatted(line));
        }
        return matches.getFirst();
    }
}
