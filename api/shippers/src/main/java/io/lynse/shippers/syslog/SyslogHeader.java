package io.lynse.shippers.syslog;

import io.lynse.events.extract.EpochTimes;
import io.lynse.events.extract.LineParser;
import io.lynse.events.extract.Rfc5424Header;
import io.lynse.events.extract.SyslogPriority;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The header of one message, in the format of RFC 5424 or in one of the variants of RFC 3164 that
 * devices write. Every part is optional, and text that is not recognized belongs to the message.
 */
final class SyslogHeader {
    static final String APP_NAME = "appname";
    static final String SEVERITY_NAME = "severity_name";

    private static final String HOST_NAME = "[\\p{L}\\d:][\\p{L}\\d_.:@/-]{0,254}+(?<!:)";

    /** Some senders also put an octet count in a datagram. */
    private static final Pattern COUNT = Pattern.compile("\\uFEFF?+(?:\\d++ (?=<\\d{1,3}>))?+");

    private static final Pattern AFTER_PRIORITY = Pattern.compile(" *+\\uFEFF?+");

    /** Excludes a message without a header such as {@code 1 file was not found here}. */
    private static final Pattern VERSION_1 = Pattern.compile("1 (?=- |\\d{4}-\\d\\d-\\d\\d[Tt])");

    private static final Pattern MERAKI_TIME = Pattern.compile("1 (\\d{10}\\.\\d++)(?= )");

    /**
     * Matches a counter, a host, a sequence number, a card and the mark of an unsynchronized clock.
     */
    private static final Pattern CISCO_PREFIX =
            Pattern.compile(
                    "(?:(\\d{0,18}+): *+)?+(?:([A-Za-z][\\w.-]*+|\\d++(?:\\.\\d++){3}):"
                            + " )?+(?:(\\d{1,18}+): )?+(?:[A-Z]++/[\\w/]++:)?+[*.]?+");

    private static final Pattern CISCO_MESSAGE_ID =
            Pattern.compile("%([A-Z][\\w-]{0,40}-[0-7]-\\w++) ?:");
    private static final Pattern CISCO_UPTIME = Pattern.compile("(?:\\d++[ywdh]){2}: %");
    private static final int CISCO_HEADER_CHARS_MAX = 200;

    /** Also matches Cisco's zone name, if the timestamp parser has left it. */
    private static final Pattern AFTER_TIME =
            Pattern.compile("(?: [A-Z]{2,5}(?=: %))?+(?::| :(?= ))?+ *+");

    private static final Pattern APPLICATION_TIME = Pattern.compile("\\d[\\d./-]*+ \\d");
    private static final Pattern HOST = Pattern.compile("(" + HOST_NAME + ") ++(?:: )?+");
    private static final Pattern HOST_BEFORE_TAG =
            Pattern.compile("(" + HOST_NAME + ") (?:: )?+(?=%[%A-Z]|[\\w./-]++\\[\\d++]:)");
    private static final Pattern TAG =
            Pattern.compile(
                    "([\\p{L}\\d/(_][\\p{L}\\d_./()@+-]{0,127}+)(?:\\[([^]\\s]{1,128}+)]:|:(?=[\\s{@]|$))"
                        + " *+");

    /** rsyslog writes this form when it forwards a file or a message of RFC 5424. */
    private static final Pattern TAG_WITHOUT_COLON =
            Pattern.compile("([A-Za-z][\\w./-]{0,47}+)(?:\\[(\\d{1,10}+)])?+ ");

    private final Map<String, Object> fields = new LinkedHashMap<>();
    private final LineParser parser;
    private final String text;
    private int position;
    private long timeNanos = EpochTimes.NONE;

    /** Reads the header of a text that has no whitespace around it. */
    SyslogHeader(String text, LineParser parser) {
        this.text = text;
        this.parser = parser;
        skip(COUNT);
        boolean hasPriority = readPriority();
        if (hasPriority && readRfc5424()) return;
        if (hasPriority) skip(AFTER_PRIORITY);
        readRfc3164(hasPriority);
    }

    /** Returns the fields, whose values are strings and longs. */
    Map<String, Object> fields() {
        return fields;
    }

    /** Returns the time, or {@link EpochTimes#NONE}. */
    long timeNanos() {
        return timeNanos;
    }

    /** Returns all text after the header. */
    String message() {
        return text.substring(position);
    }

    /** Returns whether a header can follow. An indented priority sets only its fields. */
    private boolean readPriority() {
        SyslogPriority priority = SyslogPriority.parse(message().stripLeading());
        if (priority == null) return false;
        put("facility_name", priority.facilityName());
        put("severity", (long) priority.severity());
        put(SEVERITY_NAME, priority.severityName());
        if (text.charAt(position) != '<') return false;
        position += priority.length();
        return true;
    }

    private boolean readRfc5424() {
        Rfc5424Header header = peek(VERSION_1) == null ? null : Rfc5424Header.parse(text, position);
        if (header == null) return false;
        if (header.timestamp() != null) parseTime(header.timestamp());
        put(LogEvent.HOST, header.hostname());
        put(APP_NAME, header.appName());
        put("procid", header.procId());
        put("msgid", header.msgId());
        if (header.structuredData() != null)
            fields.putAll(StructuredData.parse(header.structuredData()));
        position = header.end();
        return true;
    }

    private void readRfc3164(boolean hasPriority) {
        if (hasPriority) readCiscoPrefix();
        // After a time such as "2026-03-04 09:15:02", applications write a logger name or a
        // message.
        boolean applicationTime = peek(APPLICATION_TIME) != null && peek(MERAKI_TIME) == null;
        boolean hasTime = readTime();
        if (!hasPriority && !hasTime) return;
        if (!fields.containsKey(LogEvent.HOST))
            readName(hasTime && !applicationTime ? HOST : HOST_BEFORE_TAG, LogEvent.HOST);
        if (peek(CISCO_UPTIME) != null) return;
        Matcher tag = readName(TAG, APP_NAME);
        if (tag == null && hasTime && fields.containsKey(LogEvent.HOST)) {
            int wordStart = position;
            tag = readName(TAG_WITHOUT_COLON, APP_NAME);
            // Without a process id, the word may also be the first word of the message.
            if (tag != null && tag.group(2) == null) position = wordStart;
        }
        if (tag != null) put("procid", tag.group(2));
    }

    /**
     * Without Cisco's message id, a prefix such as {@code 404: orders: } is part of the message.
     */
    private void readCiscoPrefix() {
        int end = Math.min(text.length(), position + CISCO_HEADER_CHARS_MAX);
        Matcher id = CISCO_MESSAGE_ID.matcher(text).region(position, end);
        boolean hasId = id.find();
        if (hasId) put("msgid", id.group(1));
        Matcher prefix = Objects.requireNonNull(peek(CISCO_PREFIX), "every part is optional");
        String number = prefix.group(3) != null ? prefix.group(3) : prefix.group(1);
        if (!hasId && (number == null || parser.leadingTimestamp(text, prefix.end()) == null))
            return;
        if (number != null && !number.isEmpty()) put("sequence", Long.valueOf(number));
        put(LogEvent.HOST, prefix.group(2));
        position = prefix.end();
    }

    private boolean readTime() {
        Matcher epoch = skip(MERAKI_TIME);
        if (epoch != null) {
            parseTime(epoch.group(1));
        } else {
            LineParser.Timestamp time = parser.leadingTimestamp(text, position);
            if (time == null) return false;
            timeNanos = time.nanos();
            position = time.end();
        }
        skip(AFTER_TIME);
        return true;
    }

    private void parseTime(String time) {
        byte[] bytes = time.getBytes(StandardCharsets.UTF_8);
        timeNanos = parser.parseTime(bytes, 0, bytes.length);
    }

    /** Reads the pattern's first group as a field, unless it is a level such as {@code ERROR}. */
    private @Nullable Matcher readName(Pattern pattern, String field) {
        Matcher name = peek(pattern);
        if (name == null || LineParser.isLevel(name.group(1))) return null;
        put(field, name.group(1));
        position = name.end();
        return name;
    }

    private @Nullable Matcher peek(Pattern pattern) {
        Matcher matcher = pattern.matcher(text).region(position, text.length());
        return matcher.lookingAt() ? matcher : null;
    }

    private @Nullable Matcher skip(Pattern pattern) {
        Matcher matcher = peek(pattern);
        if (matcher != null) position = matcher.end();
        return matcher;
    }

    private void put(String name, @Nullable Object value) {
        if (value != null) fields.put(name, value);
    }
}
