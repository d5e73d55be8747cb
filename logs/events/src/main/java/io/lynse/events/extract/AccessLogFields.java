package io.lynse.events.extract;

import static io.lynse.events.extract.EpochTimes.NONE;
import static io.lynse.events.extract.TextCursor.isAlphanumeric;
import static io.lynse.events.extract.TextCursor.isDigit;
import static io.lynse.events.extract.TextCursor.isLetter;

import io.lynse.events.extract.AccessLine.Column;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

/**
 * Recognizes the lines of access logs among other lines, and extracts their fields.
 *
 * <p>Every line of text passes this check. It allocates nothing, and rejects most lines within
 * their first two words. A client chooses the user name and the text of the quoted columns, so that
 * text gives no pairs, no host and no time. Not thread-safe.
 */
final class AccessLogFields {
    private static final int NUMBER_DIGITS_MAX = FieldType.WIDE_INTEGER_DIGITS_MIN - 1;
    private static final int PORT_DIGITS_MAX = 5;

    private final TimestampParser timestamps;
    private final AccessLine line = new AccessLine();
    private final TextCursor in = new TextCursor();
    private byte[] text = new byte[0];
    private int end;
    private long timeNanos;
    private boolean hasZone;

    AccessLogFields(TimestampParser timestamps) {
        this.timestamps = timestamps;
    }

    /**
     * Adds the fields of the text to the event, if the text is a line of an access log.
     *
     * @return false if the text is another line; the event is then unchanged
     */
    boolean extract(byte[] bytes, int from, int to, LogEvent event) {
        text = bytes;
        end = to;
        int firstEnd = wordEnd(from);
        int secondEnd = wordEnd(firstEnd + 1);
        if (secondEnd >= end) return false;
        boolean hasPrefix =
                isAddress(firstEnd + 1, secondEnd)
                        || startsWithVirtualHost(from, firstEnd, secondEnd);
        int client = hasPrefix ? firstEnd + 1 : from;
        int clientEnd = hasPrefix ? secondEnd : firstEnd;
        int identEnd = hasPrefix ? wordEnd(secondEnd + 1) : secondEnd;
        if (identEnd >= end || !(isDash(clientEnd + 1, identEnd) || isAddress(client, clientEnd)))
            return false;
        int bracket = timestampBracket(identEnd + 1);
        if (bracket < 0 || !readColumns(bracket)) return false;
        line.set(Column.CLIENT_IP, client, clientEnd);
        line.set(Column.IDENT, clientEnd + 1, identEnd);
        line.set(Column.USER, identEnd + 1, bracket - 1);
        if (hasPrefix) putVirtualHost(event, from, firstEnd);
        putColumns(event);
        return true;
    }

    /** Returns the time of the last line that gave fields. */
    long timeNanos() {
        return timeNanos;
    }

    boolean hasZone() {
        return hasZone;
    }

    /**
     * Returns the position of the space after a word, or the end of the text if no such word starts
     * here. A list such as {@code 192.0.2.1, 10.0.0.2} is one word.
     */
    private int wordEnd(int from) {
        for (int at = from; at < end; at++) {
            byte next = text[at];
            if (next > '=') continue;
            if (next == ' ') {
                if (at == from) break;
                if (text[at - 1] != ',') return at;
            } else if (next == '=' || next == '"' || next < ' ') {
                break;
            }
        }
        return end;
    }

    /** Recognizes {@code shop.example:443} before a client that is a name or a dash. */
    private boolean startsWithVirtualHost(int from, int firstEnd, int secondEnd) {
        in.begin(text, secondEnd, end);
        if (!in.skip(" - ") || portStart(from, firstEnd) < 0) return false;
        // In "192.0.2.7:5100 - - [", the port is the client's.
        return !isDash(firstEnd + 1, secondEnd) || in.peek(0) != '[';
    }

    /**
     * Returns the position of the bracket before the timestamp, or -1. A user name can contain
     * spaces and brackets, but its quotes are escaped.
     */
    private int timestampBracket(int user) {
        int bracket = -1;
        for (int at = user + 1; at < end && text[at] != '\n'; at++) {
            if (text[at] == '[' && text[at - 1] == ' ') bracket = at;
            if (text[at] == '"' && text[at - 1] == ' ') return bracket;
        }
        return -1;
    }

    private boolean readColumns(int bracket) {
        line.begin(text, bracket, end);
        if (!line.readFromTimestamp(bracket)) return false;
        int bytesEnd = line.end(Column.BYTES);
        if (bytesEnd < end && (text[bytesEnd] & 0xFF) > ' ') return false;
        timeNanos = timestamps.parseLeading(text, bracket + 1, line.end(Column.TIMESTAMP));
        hasZone = timestamps.hasZone();
        return timeNanos != NONE;
    }

    private void putColumns(LogEvent event) {
        putText(event, Column.CLIENT_IP);
        putText(event, Column.IDENT);
        // Apache writes an empty user name as two quotes.
        if (text[line.start(Column.USER)] != '"') putText(event, Column.USER);
        if (isHttpRequest()) {
            putText(event, Column.METHOD);
            putText(event, Column.URI);
            putText(event, Column.PROTOCOL);
        }
        putNumber(event, Column.STATUS);
        putNumber(event, Column.BYTES);
        putText(event, Column.REFERER);
        putText(event, Column.USER_AGENT);
        int rest = line.end(Column.BYTES);
        if (line.has(Column.USER_AGENT)) {
            rest = line.end(Column.USER_AGENT) + 1;
            putForwardedFor(event, rest);
        }
        KeyValueScanner.scanOutsideQuotes(text, rest, end, event);
    }

    /** Returns false for a TLS handshake and for the other protocols that reach a web server. */
    private boolean isHttpRequest() {
        if (!line.has(Column.METHOD)) return false;
        for (int at = line.start(Column.METHOD); at < line.end(Column.METHOD); at++) {
            if (!isLetter(text[at]) && text[at] != '-' && text[at] != '_') return false;
        }
        if (!line.has(Column.PROTOCOL)) return text[line.start(Column.URI)] == '/';
        in.begin(text, line.start(Column.PROTOCOL), end);
        return in.skip("HTTP/");
    }

    /** Other formats have other columns in this place, so a word must look like a server's name. */
    private void putVirtualHost(LogEvent event, int from, int to) {
        int port = portStart(from, to);
        boolean hasDot = false;
        for (int at = from; at < to; at++) {
            if (text[at] == '.') hasDot = true;
            else if (!isAlphanumeric(text[at]) && text[at] != '-' && port < 0) return;
        }
        if (port < 0 && !(hasDot && isLetter(text[to - 1]))) return;
        putText(event, "vhost", from, port < 0 ? to : port - 1);
        if (port > 0) putNumber(event, "vhost_port", port, to);
    }

    /**
     * The format {@code main} of nginx appends X-Forwarded-For. Other formats append other text.
     */
    private void putForwardedFor(LogEvent event, int from) {
        in.begin(text, from, end);
        if (!in.skip(" \"")) return;
        int quote = KeyValueScanner.closingQuote(text, in.position, end);
        if (quote < end && isAddress(in.position, quote))
            putText(event, "forwarded_for", in.position, quote);
    }

    private void putText(LogEvent event, Column column) {
        if (line.has(column)) putText(event, column.field(), line.start(column), line.end(column));
    }

    private void putText(LogEvent event, String name, int from, int to) {
        if (to > from && !isDash(from, to))
            FieldExtractor.put(event, name, FieldType.STRING, text, from, to - from);
    }

    private void putNumber(LogEvent event, Column column) {
        putNumber(event, column.field(), line.start(column), line.end(column));
    }

    /**
     * A stored integer has no leading zeros. nginx writes the status {@code 000} for no response.
     */
    private void putNumber(LogEvent event, String name, int from, int to) {
        while (from < to - 1 && text[from] == '0') from++;
        if (!isDash(from, to) && to - from <= NUMBER_DIGITS_MAX)
            FieldExtractor.put(event, name, FieldType.LONG, text, from, to - from);
    }

    /** Returns the position of the port in {@code name:443} or {@code [::1]:443}, or -1. */
    private int portStart(int from, int to) {
        int port = to;
        while (port > from && isDigit(text[port - 1])) port--;
        if (port == to || to - port > PORT_DIGITS_MAX || port < from + 2 || text[port - 1] != ':')
            return -1;
        if (text[port - 2] == ']') return port;
        for (int at = from; at < port - 1; at++) {
            if (text[at] == ':') return -1;
        }
        return port;
    }

    /**
     * Returns whether the text has the shape of an IP address, or of a list that starts with one.
     */
    private boolean isAddress(int from, int to) {
        int dots = 0;
        int colons = 0;
        boolean hasLetter = false;
        for (int at = from; at < to && text[at] != ',' && text[at] != '%'; at++) {
            byte next = text[at];
            if (next == '.') dots++;
            else if (next == ':') colons++;
            else if (isLetter(next) && (next | 0x20) <= 'f') hasLetter = true;
            else if (!isDigit(next)) return false;
        }
        return colons >= 2 || (dots == 3 && colons == 0 && !hasLetter);
    }

    private boolean isDash(int from, int to) {
        return to == from + 1 && text[from] == '-';
    }
}
