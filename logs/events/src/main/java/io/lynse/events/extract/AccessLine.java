package io.lynse.events.extract;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/**
 * The columns of a line in the common or combined log format of Apache and nginx. Each column is a
 * range of the line, so its text keeps the server's escapes. Ingest and the query command {@code
 * parse} share this class. Not thread-safe.
 *
 * <pre>
 * client ident user [timestamp] "method uri protocol" status bytes "referer" "user agent"
 * </pre>
 */
public final class AccessLine {
    /** The columns in the order of the line. {@link #REQUEST} contains the next three. */
    public enum Column {
        CLIENT_IP,
        IDENT,
        USER,
        TIMESTAMP,
        REQUEST,
        METHOD,
        URI,
        PROTOCOL,
        STATUS,
        BYTES,
        REFERER,
        USER_AGENT;

        private final String field = name().toLowerCase(Locale.ROOT);

        /** Returns the name of the column's field. */
        public String field() {
            return field;
        }
    }

    private static final int ABSENT = -1;
    private static final int COLUMN_COUNT = Column.values().length;

    private final TextCursor in = new TextCursor();
    private final int[] starts = new int[COLUMN_COUNT];
    private final int[] ends = new int[COLUMN_COUNT];

    /**
     * Reads a text that starts with three words and any text in brackets. The text after the last
     * column is ignored.
     *
     * @return false if the text does not have the columns of the common log format
     */
    public boolean read(byte[] text) {
        begin(text, 0, text.length);
        return readWord(Column.CLIENT_IP)
                && readWord(Column.IDENT)
                && readWord(Column.USER)
                && readFromTimestamp(in.position);
    }

    public boolean has(Column column) {
        return start(column) != ABSENT;
    }

    /** Returns the text of a column that the line has. */
    public String text(Column column) {
        return new String(
                in.text, start(column), end(column) - start(column), StandardCharsets.UTF_8);
    }

    /** Starts a line without columns. */
    void begin(byte[] text, int from, int to) {
        in.begin(text, from, to);
        Arrays.fill(starts, ABSENT);
    }

    /** Reads the columns from the opening bracket at the position on. */
    boolean readFromTimestamp(int position) {
        in.position = position;
        if (!in.skip('[')) return false;
        while (in.position < in.end && in.text[in.position] != ']') in.position++;
        set(Column.TIMESTAMP, position + 1, in.position);
        if (!in.skip(']')
                || !readQuoted(Column.REQUEST)
                || !readNumber(Column.STATUS)
                || !readNumber(Column.BYTES)) return false;
        splitRequest();
        if (!readQuoted(Column.REFERER) || !readQuoted(Column.USER_AGENT))
            set(Column.REFERER, ABSENT, ABSENT);
        return true;
    }

    int start(Column column) {
        return starts[column.ordinal()];
    }

    int end(Column column) {
        return ends[column.ordinal()];
    }

    void set(Column column, int start, int end) {
        starts[column.ordinal()] = start;
        ends[column.ordinal()] = end;
    }

    /** Reads a word and the space after it. */
    private boolean readWord(Column column) {
        int from = in.position;
        while (in.position < in.end && !isWhitespace(in.text[in.position])) in.position++;
        set(column, from, in.position);
        return in.position > from && in.skip(' ');
    }

    private boolean readNumber(Column column) {
        if (!in.skip(' ')) return false;
        int from = in.position;
        if (!in.skip('-')) in.position += in.digitsAhead();
        set(column, from, in.position);
        return in.position > from;
    }

    private boolean readQuoted(Column column) {
        if (!in.skip(' ') || !in.skip('"')) return false;
        int quote = KeyValueScanner.closingQuote(in.text, in.position, in.end);
        if (quote >= in.end) return false;
        set(column, in.position, quote);
        in.position = quote + 1;
        return true;
    }

    /** Servers also log invalid requests, whose URI can contain spaces or be absent. */
    private void splitRequest() {
        int from = start(Column.REQUEST);
        int to = end(Column.REQUEST);
        int first = from;
        while (first < to && in.text[first] != ' ') first++;
        if (first == to) return;
        int last = to - 1;
        while (in.text[last] != ' ') last--;
        set(Column.METHOD, from, first);
        set(Column.URI, first + 1, last > first ? last : to);
        if (last > first) set(Column.PROTOCOL, last + 1, to);
    }

    private static boolean isWhitespace(byte character) {
        return character == ' ' || (character >= '\t' && character <= '\r');
    }
}
