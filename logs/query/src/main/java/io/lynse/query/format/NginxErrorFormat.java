package io.lynse.query.format;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The error log of NGINX. The message is followed by pairs such as {@code , client: 10.0.0.1}. */
public record NginxErrorFormat() implements LogFormat {
    private static final Pattern HEADER =
            Pattern.compile(
                    "(\\d{4}/\\d\\d/\\d\\d \\S++) \\[(\\w++)] (\\d++)#(\\d++): *+(?:\\*(\\d++)"
                            + " *+)?+");
    private static final List<String> KEYS =
            List.of(
                    "client",
                    "server",
                    "port",
                    "request",
                    "subrequest",
                    "upstream",
                    "host",
                    "referrer");
    private static final Pattern KEY = Pattern.compile(", (" + String.join("|", KEYS) + "): ");

    @Override
    public List<String> fields() {
        return Stream.of(
                        List.of("timestamp", "severity", "pid", "tid", "cid", "message"),
                        KEYS,
                        List.of("method", "uri", "protocol"))
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        String line = text.strip();
        Matcher header = HEADER.matcher(line);
        if (!header.lookingAt()) return;
        fields.accept("timestamp", header.group(1));
        fields.accept("severity", header.group(2));
        Fields.putNumber(fields, "pid", header.group(3));
        Fields.putNumber(fields, "tid", header.group(4));
        Fields.putNumber(fields, "cid", header.group(5));
        String name = "message";
        int start = header.end();
        Matcher key = KEY.matcher(line).region(start, line.length());
        while (key.find()) {
            put(name, line.substring(start, key.start()), fields);
            name = key.group(1);
            start = key.end();
        }
        put(name, line.substring(start), fields);
    }

    private static void put(String name, String text, BiConsumer<String, Object> fields) {
        boolean quoted =
                !name.equals("message")
                        && text.length() >= 2
                        && text.startsWith("\"")
                        && text.endsWith("\"");
        String value = quoted ? text.substring(1, text.length() - 1) : text;
        Fields.putText(fields, name, value);
        if (name.equals("request")) Fields.putRequest(fields, value);
    }
}
