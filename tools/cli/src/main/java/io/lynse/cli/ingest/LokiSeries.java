package io.lynse.cli.ingest;

import io.lynse.cli.rowfile.RowFileException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The sets of stream labels that {@code logcli series} prints, one per line. */
final class LokiSeries {

    /** Loki adds these labels when it splits a stream internally. */
    static final Set<String> SHARD_LABELS = Set.of("__stream_shard__", "__time_shard__");

    private static final int FILE_BYTES_MAX = 64 << 20;

    /** The escapes that Go's {@code strconv.Quote} writes for valid UTF-8. */
    private static final Pattern ESCAPE =
            Pattern.compile(
                    "\\\\(?:[abfnrtv\\\\\"]|x[0-7][0-9a-f]|u[0-9a-f]{4}|U00(?:0[0-9a-f]|10)[0-9a-f]{4})");

    private static final Pattern PAIR =
            Pattern.compile("\\G(?:^\\{|(?!^),) *([^=\"]+)=\"((?:[^\"\\\\]++|" + ESCAPE + ")*+)\"");

    private final Set<Map<String, String>> series = new HashSet<>();
    private final Set<Set<String>> nameSets = new LinkedHashSet<>();

    private LokiSeries() {}

    static LokiSeries read(InputStream source) throws IOException {
        var text = new ByteArrayOutputStream();
        try (DecodedInput input = DecodedInput.open(source, null)) {
            for (byte[] chunk = input.read(); chunk.length > 0; chunk = input.read()) {
                text.writeBytes(chunk);
                if (text.size() > FILE_BYTES_MAX)
                    throw new IOException("the file exceeds 64 MiB; export a shorter range");
            }
        }
        var result = new LokiSeries();
        // Go escapes a byte-order mark in a value, so every literal mark starts a file.
        List<String> lines =
                text.toString(StandardCharsets.UTF_8).replace("\uFEFF", "").lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isBlank()) result.add(i + 1, lines.get(i).strip());
        }
        return result;
    }

    private void add(int number, String line) throws RowFileException {
        var labels = new TreeMap<String, String>();
        int end = 0;
        for (Matcher pair = PAIR.matcher(line); pair.find(); end = pair.end()) {
            String value =
                    ESCAPE.matcher(pair.group(2))
                            .replaceAll(
                                    escape -> Matcher.quoteReplacement(unescape(escape.group())));
            if (!value.isEmpty()) labels.put(pair.group(1), value);
        }
        labels.keySet().removeAll(SHARD_LABELS);
        if (labels.isEmpty() || !line.substring(end).equals("}")) {
            throw new RowFileException(
                    "line " + number,
                    RowFileException.quote(line) + " is not output of logcli series");
        }
        series.add(Map.copyOf(labels));
        nameSets.add(labels.keySet());
    }

    private static String unescape(String escape) {
        return Character.toString(
                escape.length() > 2
                        ? Integer.parseInt(escape.substring(2), 16)
                        : "\007\b\f\n\r\t\013\\\"".charAt("abfnrtv\\\"".indexOf(escape.charAt(1))));
    }

    /** Returns the series whose labels are all among the given ones, largest first. */
    List<Map<String, String>> containedIn(Map<String, String> labels) {
        var matches = new ArrayList<Map<String, String>>();
        for (Set<String> names : nameSets) {
            if (!labels.keySet().containsAll(names)) continue;
            var candidate = new TreeMap<>(labels);
            candidate.keySet().retainAll(names);
            if (series.contains(candidate)) matches.add(candidate);
        }
        matches.sort(Comparator.comparingInt(match -> -match.size()));
        return matches;
    }
}
