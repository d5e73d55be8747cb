package io.lynse.query.format;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The error log of Apache httpd 2.2 and 2.4. */
public record ApacheErrorFormat() implements LogFormat {
    private static final Pattern HEADER =
            Pattern.compile(
                    "\\[(?<time>[^]]++)] \\[(?:(?<module>[^]:\\s]*+):)?+(?<severity>\\w++)] *+"
                            + "(?:\\[pid (?<pid>\\d++)(?::tid (?<tid>\\d++))?+] *+)?+"
                            + "(?:\\[client (?<client>[^]]++)] *+)?+(?:(?<code>AH\\d++): *+)?+");

    @Override
    public List<String> fields() {
        return List.of(
                "timestamp",
                "module",
                "severity",
                "pid",
                "tid",
                "client_ip",
                "client_port",
                "error_code",
                "message");
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        String line = text.strip();
        Matcher header = HEADER.matcher(line);
        if (!header.lookingAt()) return;
        fields.accept("timestamp", header.group("time"));
        Fields.putText(fields, "module", header.group("module"));
        fields.accept("severity", header.group("severity"));
        Fields.putNumber(fields, "pid", header.group("pid"));
        Fields.putNumber(fields, "tid", header.group("tid"));
        String client = header.group("client");
        // Version 2.2 logs neither a process nor a port, so a colon is part of an IPv6 address.
        if (client != null && header.group("pid") != null) Fields.putClient(fields, client);
        else Fields.putText(fields, "client_ip", client);
        Fields.putText(fields, "error_code", header.group("code"));
        Fields.putText(fields, "message", line.substring(header.end()));
    }
}
