package io.lynse.events.extract;

import static io.lynse.events.extract.EpochTimes.NONE;

import io.lynse.events.model.ReadableText;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Pattern;

/** Examines the text of one trimmed line for {@link ContinuationClassifier}. Not thread-safe. */
final class ContinuationText {
    private static final int EXAMINED_BYTES = 256;
    private static final int TIMESTAMP_BYTES_MAX = 32;
    private static final byte ESCAPE = 0x1B;

    /** Loggers that align the level on the right indent ordinary lines. */
    private static final Pattern HEADER =
            Pattern.compile(
                    "(?i)[\\[<]?(?:(?:trace|debug|info|notice|warn|warning|error|fatal)[\\]:"
                        + " ]++\\[?)?|(?:time|timestamp|ts|level|lvl)=.*|[0-9a-f.:]++ \\S++ \\S++"
                        + " \\[");

    private static final Pattern EXCEPTION =
            Pattern.compile(
                    "Caused by|Exception in thread |Unhandled exception|panic: |\\[SQL: "
                            + "|\\[parameters: |[\\w.$]+(?:Exception|Error)\\b");

    private static final Set<String> WORDS_BEFORE_DATES =
            Set.of(
                    "at", "on", "since", "until", "before", "after", "from", "to", "by", "is",
                    "was", "than", "of", "for", "and", "expired", "expires", "=", "<", ">", "<=",
                    ">=");

    private final LineParser parser;
    private byte[] bytes = new byte[0];
    private int start;
    private int end;

    ContinuationText(LineParser parser) {
        this.parser = parser;
    }

    /** Selects a line, without the colour codes at its start. */
    void reset(byte[] line, int offset, int length) {
        bytes = line;
        start = offset;
        end = offset + length;
        while (at(start) == ESCAPE)
            start = Math.max(start + 1, ReadableText.ansiEnd(bytes, start, end));
    }

    boolean isJsonObject() {
        if (at(start) != '{' || bytes[end - 1] != '}') return false;
        int next = start + 1;
        while (at(next) == ' ') next++;
        return at(next) == '"' || at(next) == '}';
    }

    boolean startsWithKey() {
        int i = start;
        while (isAlphanumeric(at(i)) || at(i) == '_' || at(i) == '.') i++;
        return i > start && at(i) == '=';
    }

    /** Returns whether the line starts like {@code <14>}. */
    boolean startsWithPriority() {
        return at(start) == '<' && isDigit(at(start + 1));
    }

    boolean startsWith(String prefix) {
        for (int i = 0; i < prefix.length(); i++) {
            if (at(start + i) != prefix.charAt(i)) return false;
        }
        return true;
    }

    /** Returns whether the line is a frame of a Go trace, such as {@code main.run(0x1, 0x2)}. */
    boolean isCall() {
        int i = start;
        while (i < end && bytes[i] != ' ' && bytes[i] != '(') i++;
        return at(i) == '(' && at(end - 1) == ')';
    }

    /** Returns whether the line's timestamp dates the line, and is not a value in a message. */
    boolean hasOwnTimestamp(boolean indented) {
        // Most lines start with a timestamp, an address, a syslog priority or a key.
        boolean numeric =
                isDigit(at(start + 1))
                        ? at(start) != '#'
                        : isDigit(at(start)) && at(start + 1) == '.';
        if (!indented && (numeric || startsWithKey())) return true;
        int position = timestampPosition();
        if (position < 0) return !indented && !isException();
        if (position == start) return true;
        if (indented) return HEADER.matcher(text(position)).matches();
        // Rails starts a request with: Started GET "/" for 127.0.0.1 at 2026-03-04 09:15:02 +0000
        return startsWith("Started ") || !(followsProse(position) || isException());
    }

    /** Returns whether the line starts with the name of an exception, or with a similar marker. */
    boolean isException() {
        int wordEnd = start;
        while (wordEnd < end && bytes[wordEnd] != ' ') wordEnd++;
        boolean possible =
                at(wordEnd - 1) == ':'
                        || startsWith("Caused ")
                        || startsWith("Exception ")
                        || startsWith("Unhandled ");
        return possible && EXCEPTION.matcher(text(start + EXAMINED_BYTES)).lookingAt();
    }

    private boolean followsProse(int position) {
        int last = at(position - 1);
        int beforeLast = at(position - 2);
        if (last == '\'') return true;
        if (last == '"') return beforeLast == ' ';
        if (last == '(') return beforeLast == '=';
        if (last != ' ' || (beforeLast >= 'A' && beforeLast <= ']')) return false;
        int word = position - 1;
        while (word > start && bytes[word - 1] != ' ') word--;
        return word > start
                && WORDS_BEFORE_DATES.contains(
                        new String(bytes, word, position - 1 - word, StandardCharsets.ISO_8859_1));
    }

    private int timestampPosition() {
        int limit = Math.min(end, start + EXAMINED_BYTES);
        for (int i = start; i < limit; i++) {
            if (isAlphanumeric(bytes[i])
                    && !isAlphanumeric(at(i - 1))
                    && (isClock(i) || parser.parseTime(bytes, i, end - i) != NONE)) return i;
        }
        return -1;
    }

    /** Returns whether the line starts with a number and a time of day, in whatever format. */
    boolean resemblesTimestamp() {
        if (!isDigit(at(start)) && !(at(start) == '[' && isDigit(at(start + 1)))) return false;
        for (int i = start; i < start + TIMESTAMP_BYTES_MAX; i++) {
            if (isClock(i)) return true;
        }
        return false;
    }

    private boolean isClock(int i) {
        return at(i + 2) == ':' && at(i + 5) == ':' && isDigit(at(i)) && isDigit(at(i + 3));
    }

    private String text(int to) {
        var text = new String(bytes, start, Math.min(to, end) - start, StandardCharsets.ISO_8859_1);
        return ReadableText.withoutAnsi(text);
    }

    private int at(int index) {
        return index >= start && index < end ? bytes[index] : 0;
    }

    private static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }

    private static boolean isAlphanumeric(int character) {
        return isDigit(character) || ((character | 0x20) >= 'a' && (character | 0x20) <= 'z');
    }
}
