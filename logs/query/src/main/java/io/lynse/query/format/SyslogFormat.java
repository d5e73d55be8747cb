package io.lynse.query.format;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A syslog message of RFC 5424 or RFC 3164, or a line of a syslog file, which has no priority. */
public record SyslogFormat() implements LogFormat {
    private static final List<String> FACILITIES =
            List.of(
                    "kern",
                    "user",
                    "mail",
                    "daemon",
                    "auth",
                    "syslog",
                    "lpr",
                    "news",
                    "uucp",
                    "cron",
                    "authpriv",
                    "ftp",
                    "ntp",
                    "audit",
                    "alert",
                    "clock",
                    "local0",
                    "local1",
                    "local2",
                    "local3",
                    "local4",
                    "local5",
                    "local6",
                    "local7");
    private static final List<String> SEVERITIES =
            List.of(
                    "emergency",
                    "alert",
                    "critical",
                    "error",
                    "warning",
                    "notice",
                    "info",
                    "debug");
    private static final List<String> HEADER =
            List.of("timestamp", "hostname", "appname", "procid", "msgid", "structured_data");

    private static final Pattern PRIORITY = Pattern.compile("<(\\d{1,3})>");
    private static final Pattern RFC_5424 =
            Pattern.compile(
                    "([1-9]) (\\S++) (\\S++) (\\S++) (\\S++) (\\S++)(?:"
                            + " (-(?!\\S)|(?:\\[(?:[^]\"]++|\"(?:[^\"\\\\]++|\\\\.)*+\")*+])++))?+"
                            + " ?+\\uFEFF?+");
    private static final Pattern RFC_3164 =
            Pattern.compile(
                    "([A-Z][a-z]{2} {1,2}\\d{1,2}"
                            + " \\d\\d:\\d\\d:\\d\\d(?:\\.\\d++)?+|\\d{4}-\\d\\d-\\d\\dT\\S++)"
                            + " ++(\\S++)(?<!:) *+(?:([^\\s:\\[]++)(?:\\[([^]\\s]*+)])?+: *+)?+");

    @Override
    public List<String> fields() {
        return List.of(
                "priority",
                "facility",
                "severity",
                "facility_name",
                "severity_name",
                "format",
                "version",
                "timestamp",
                "hostname",
                "appname",
                "procid",
                "msgid",
                "structured_data",
                "message");
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        String line = text.strip();
        Matcher priority = PRIORITY.matcher(line);
        boolean hasPriority = priority.lookingAt();
        if (hasPriority) {
            putPriority(Integer.parseInt(priority.group(1)), fields);
            line = line.substring(priority.end());
            if (readRfc5424(line, fields)) return;
            fields.accept("format", "rfc3164");
        }
        Matcher header = RFC_3164.matcher(line);
        if (header.lookingAt()) {
            for (int i = 0; i < header.groupCount(); i++)
                Fields.putText(fields, HEADER.get(i), header.group(i + 1));
            Fields.putText(fields, "message", line.substring(header.end()));
        } else if (hasPriority) {
            Fields.putText(fields, "message", line);
        }
    }

    private static boolean readRfc5424(String line, BiConsumer<String, Object> fields) {
        Matcher header = RFC_5424.matcher(line);
        if (!header.lookingAt()) return false;
        fields.accept("format", "rfc5424");
        Fields.putNumber(fields, "version", header.group(1));
        for (int i = 0; i < HEADER.size(); i++)
            Fields.putUnlessDash(fields, HEADER.get(i), header.group(i + 2));
        Fields.putText(fields, "message", line.substring(header.end()));
        return true;
    }

    private static void putPriority(int priority, BiConsumer<String, Object> fields) {
        int facility = priority / SEVERITIES.size();
        int severity = priority % SEVERITIES.size();
        fields.accept("priority", (long) priority);
        fields.accept("facility", (long) facility);
        fields.accept("severity", (long) severity);
        if (facility < FACILITIES.size()) fields.accept("facility_name", FACILITIES.get(facility));
        fields.accept("severity_name", SEVERITIES.get(severity));
    }
}
