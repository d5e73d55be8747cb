package io.lynse.shippers.syslog;

import io.lynse.events.extract.EpochTimes;
import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.extract.LineParser;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.ingest.TextSlice;

import java.util.Map;
import java.util.regex.Pattern;

/** Combines the fields of a message's header with those that the line parser finds in its text. */
final class SyslogEvents {
    private static final String SYSLOG = "syslog";
    private static final String LEVEL = "level";
    private static final String MESSAGE = "message";
    private static final Pattern CEE_COOKIE = Pattern.compile("\\s*+(?:@cee:\\s*+)?+");
    private static final Pattern RECORD = Pattern.compile("\\{|[\\w.@-]++=");

    private SyslogEvents() {}

    /**
     * Sets the fields of an event whose raw line is a whole message, without whitespace around it.
     *
     * @param peer the sender's IP address
     * @return the time of the message, or {@link EpochTimes#NONE}
     */
    static long parse(LogEvent event, String peer, LineParser parser) {
        var header = new SyslogHeader(event.raw(), parser);
        String message = CEE_COOKIE.matcher(header.message()).replaceFirst("");
        long messageNanos = parseMessage(event, message, parser);
        // In a sentence, a host or a date is the subject of the message instead of its origin.
        boolean isRecord = RECORD.matcher(message).lookingAt();

        Map<String, Object> fields = header.fields();
        fields.forEach((name, value) -> override(event, name, value));
        if (!fields.containsKey(LogEvent.HOST) && !(isRecord && event.find(LogEvent.HOST) != null))
            override(event, LogEvent.HOST, peer);
        override(event, LogEvent.SOURCE, fields.getOrDefault(SyslogHeader.APP_NAME, SYSLOG));
        override(event, LogEvent.SOURCE_TYPE, SYSLOG);
        override(event, "peer_address", peer);
        Object severity = fields.get(SyslogHeader.SEVERITY_NAME);
        if (severity != null && !hasLevel(event)) override(event, LEVEL, severity);

        if (header.timeNanos() != EpochTimes.NONE) return header.timeNanos();
        boolean startsWithTime =
                parser.leadingTimestamp(message, message.startsWith("[") ? 1 : 0) != null;
        return isRecord || startsWithTime ? messageNanos : EpochTimes.NONE;
    }

    /** Parses the end of the raw line in place, so that the values are stored as slices of it. */
    private static long parseMessage(LogEvent event, String message, LineParser parser) {
        if (message.isEmpty()) return EpochTimes.NONE;
        var raw = new TextSlice(event.rawBytes(), event.rawOffset(), event.rawLength());
        int length = TextSlice.of(message).length();
        int offset = raw.offset() + raw.length() - length;
        long timeNanos = parser.parse(event.setRaw(raw.bytes(), offset, length));
        event.setRaw(raw.bytes(), raw.offset(), raw.length());
        if (event.find(MESSAGE) == null)
            event.set(MESSAGE, FieldType.STRING, raw.bytes(), offset, length);
        return timeNanos;
    }

    /** Docker and systemd give all output one severity, so a level in the message is more exact. */
    private static boolean hasLevel(LogEvent event) {
        LogEvent.Field level = event.find(LEVEL);
        return level != null && LineParser.isLevel(level.value().toString());
    }

    /** Sets a field. A different value from the message is kept as {@code extracted_NAME}. */
    private static void override(LogEvent event, String name, Object value) {
        LogEvent.Field old = event.find(name);
        if (old != null && !old.value().toString().equals(value.toString())) {
            String renamed = (name.startsWith("_") ? "extracted" : "extracted_") + name;
            FieldExtractor.put(event, renamed, old.type(), old.bytes(), old.offset(), old.length());
        }
        event.set(
                name, value instanceof Long ? FieldType.LONG : FieldType.STRING, value.toString());
    }
}
