package io.lynse.http.ingest;

import io.lynse.events.extract.ContinuationClassifier;
import io.lynse.events.extract.ContinuationClassifier.Role;
import io.lynse.events.extract.EpochTimes;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.http.error.LogErrors;
import io.lynse.http.limit.ParsePacer;
import io.lynse.ingest.BodyScanner;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.GroupOffset;
import io.lynse.ingest.IngestLimits;
import io.lynse.ingest.JoinedLines;
import io.lynse.ingest.TextSlice;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the lines of a body into events. A continuation line takes the time of its first line. It
 * also takes the host, because the host selects the shard group, and events with equal times keep
 * their order only within one group.
 *
 * <p>The response returns that time and host as a context, which the sender passes with the next
 * part of the same log. The context also has the {@link GroupOffset} of that part, unless it is 0.
 * The server keeps no state, so any node can receive that part or its retry. Not thread-safe.
 */
final class LineEvents {
    static final String CONTEXT_HEADER = "X-Lynse-Line-Context";

    /** A longer host is left out of the context, which must fit in a header. */
    private static final int CONTEXT_HOST_BYTES_MAX = 1024;

    private static final Pattern OFFSETS = Pattern.compile("~(\\d{1,5})\\.(\\d{1,5})$");

    private final IngestRequest request;
    private final EventOrigin origin;
    private final ContinuationClassifier classifier;
    private final @Nullable JoinedLines joined;
    private Role joinedRole = Role.FIRST;
    private long joinedNanos;

    /** The host of the last first line. It is empty if that line has none. */
    private byte[] host = new byte[0];

    LineEvents(IngestRequest request, EventOrigin origin, HttpServletRequest http) {
        this.request = request;
        this.origin = origin;
        joined = IngestOptions.multiline(http) ? new JoinedLines(request.memory()) : null;
        classifier = new ContinuationClassifier(request.parser(), joined != null);
        String context = http.getHeader(CONTEXT_HEADER);
        if (context != null) restore(context);
    }

    /** Adds the events of the body, and sets the context in the response. */
    void read(BodyScanner lines, HttpServletResponse response) throws IOException {
        while (lines.nextLine()) {
            TextSlice line = lines.piece();
            if (line == null) {
                request.fail(IngestLimits.LINE_TOO_LONG);
                continue;
            }
            LogEvent event = request.start(line);
            long parsedNanos = request.parser().parse(event);
            Role role = classifier.next(event, parsedNanos, lines.indentation().length());
            if (joined == null) {
                add(event, role, classifier.timeNanos());
            } else {
                join(joined, line, role, lines);
                request.pacer().advance(ParsePacer.EVENT_BYTES);
            }
        }
        if (joined != null) addJoined(joined);
        response.setHeader(CONTEXT_HEADER, context());
    }

    private void join(JoinedLines text, TextSlice line, Role role, BodyScanner lines) {
        if (!text.isEmpty()) {
            if (role == Role.CONTINUATION && text.appendLine(line, lines)) return;
            if (role == Role.FRAGMENT && text.appendFragment(line, lines)) return;
        }
        addJoined(text);
        text.start(line, lines);
        joinedRole = role;
        joinedNanos = classifier.timeNanos();
    }

    private void addJoined(JoinedLines lines) {
        if (lines.isEmpty()) return;
        LogEvent event = request.start(lines.firstLine());
        request.parser().parse(event);
        TextSlice text = lines.text();
        event.setRaw(text.bytes(), text.offset(), text.length());
        add(event, joinedRole, joinedNanos);
    }

    private void add(LogEvent event, Role role, long firstLineNanos) {
        if (role == Role.RECORD) {
            request.add(EpochTimes.NONE, origin);
            return;
        }
        if (role == Role.FIRST) {
            rememberHost(event.find(LogEvent.HOST));
        } else if (host.length > 0) {
            event.set(LogEvent.HOST, FieldType.STRING, host, 0, host.length);
        } else {
            event.removeIf(field -> field.name().equals(LogEvent.HOST));
        }
        request.add(firstLineNanos, origin);
    }

    private void rememberHost(LogEvent.@Nullable Field field) {
        int length = field == null ? 0 : field.length();
        if (length != host.length) host = new byte[length];
        if (field != null) System.arraycopy(field.bytes(), field.offset(), host, 0, length);
    }

    private String context() {
        byte[] passed = Arrays.copyOf(host, host.length > CONTEXT_HOST_BYTES_MAX ? 0 : host.length);
        return classifier.state() + "." + Base64.getUrlEncoder().encodeToString(passed);
    }

    /** Returns the time that the first lines of the next request can take. */
    long endNanos() {
        return classifier.timeNanos();
    }

    void addToContext(GroupOffset.Continued next, HttpServletResponse response) {
        response.setHeader(CONTEXT_HEADER, context() + "~" + next.last() + "." + next.others());
    }

    private void restore(String context) {
        Matcher offsets = OFFSETS.matcher(context);
        boolean found = offsets.find();
        restoreLastLine(found ? context.substring(0, offsets.start()) : context);
        request.setOffset(
                new GroupOffset.Continued(
                        classifier.timeNanos(),
                        found ? Integer.parseInt(offsets.group(1)) : 0,
                        found ? Integer.parseInt(offsets.group(2)) : 0));
    }

    private void restoreLastLine(String context) {
        int dot = context.lastIndexOf('.');
        try {
            classifier.restore(context.substring(0, Math.max(0, dot)));
            byte[] passed = Base64.getUrlDecoder().decode(context.substring(dot + 1));
            // Stored text must be valid UTF-8.
            host = new String(passed, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException invalid) {
            throw LogErrors.validation(
                    CONTEXT_HEADER + " must be the unchanged value from the previous response.");
        }
    }
}
