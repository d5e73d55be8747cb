package io.lynse.query.format;

import io.lynse.events.extract.Rfc5424Header;
import io.lynse.events.extract.SyslogPriority;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A syslog message of RFC 5424 or RFC 3164, or a line of a syslog file, which has no priority. */
public record SyslogFormat() implements LogFormat {
    private static final List<String> RFC_3164_FIELDS =
            List.of("timestamp", "hostname", "appname", "procid");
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
        SyslogPriority priority = SyslogPriority.parse(line);
        if (priority != null) {
            putPriority(priority, fields);
            line = line.substring(priority.length());
            if (readRfc5424(line, fields)) return;
            fields.accept("format", "rfc3164");
        }
        Matcher header = RFC_3164.matcher(line);
        if (header.lookingAt()) {
            for (int i = 0; i < header.groupCount(); i++)
                Fields.putText(fields, RFC_3164_FIELDS.get(i), header.group(i + 1));
            Fields.putText(fields, "message", line.substring(header.end()));
        } else if (priority != null) {
            Fields.putText(fields, "message", line);
        }
    }

    private static boolean readRfc5424(String line, BiConsumer<String, Object> fields) {
        Rfc5424Header header = Rfc5424Header.parse(line, 0);
        if (header == null) return false;
        fields.accept("format", "rfc5424");
        fields.accept("version", (long) header.version());
        Fields.putText(fields, "timestamp", header.timestamp());
        Fields.putText(fields, "hostname", header.hostname());
        Fields.putText(fields, "appname", header.appName());
        Fields.putText(fields, "procid", header.procId());
        Fields.putText(fields, "msgid", header.msgId());
        Fields.putText(fields, "structured_data", header.structuredData());
        Fields.putText(fields, "message", line.substring(header.end()));
        return true;
    }

    private static void putPriority(SyslogPriority priority, BiConsumer<String, Object> fields) {
        fields.accept("priority", (long) priority.value());
        fields.accept("facility", (long) priority.facility());
        fields.accept("severity", (long) priority.severity());
        Fields.putText(fields, "facility_name", priority.facilityName());
        fields.accept("severity_name", priority.severityName());
    }
}
