package io.lynse.query.format;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The log of PostgreSQL with the line prefix {@code %m [%p] } or {@code %m [%p] %q%u@%d }. */
public record PostgresFormat() implements LogFormat {
    private static final Pattern HEADER =
            Pattern.compile(
                    "(\\d{4}-\\d\\d-\\d\\d \\S++(?: [^\\s\\[]++)?+) \\[(\\d++)(?:-\\d++)?+] ++"
                            + "(?:([^\\s@]*+)@(\\S*+) ++)?+([A-Z]++\\d?+): *+");
    private static final Pattern DURATION =
            Pattern.compile("duration: (\\d++(?:\\.\\d++)?+) ms(  statement: )?+");

    @Override
    public List<String> fields() {
        return List.of(
                "timestamp",
                "pid",
                "user",
                "database",
                "severity",
                "message",
                "duration_ms",
                "statement");
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        String line = text.strip();
        Matcher header = HEADER.matcher(line);
        if (!header.lookingAt()) return;
        fields.accept("timestamp", header.group(1));
        Fields.putNumber(fields, "pid", header.group(2));
        Fields.putText(fields, "user", header.group(3));
        Fields.putText(fields, "database", header.group(4));
        fields.accept("severity", header.group(5));
        String message = line.substring(header.end());
        Fields.putText(fields, "message", message);
        int start = message.indexOf("duration: ");
        if (start < 0) return;
        Matcher duration = DURATION.matcher(message).region(start, message.length());
        if (!duration.lookingAt()) return;
        Fields.putNumber(fields, "duration_ms", duration.group(1));
        if (duration.group(2) != null)
            Fields.putText(fields, "statement", message.substring(duration.end()).strip());
    }
}
