package io.lynse.query.source;

import java.util.List;
import java.util.function.Predicate;

/**
 * Text that shows that a line or an attribute may read differently than it is stored. Most chunks
 * have no marker, and a search of their stored bytes is exact.
 */
public enum EscapeMarker {
    ESC("\033"),
    RSYSLOG_ESC("#033"),
    BACKSLASH("\\"),
    UNICODE("\\u"),
    /** The start of every Unicode escape that stands for an ASCII character. */
    LOW_UNICODE("\\u00"),
    HEX_BYTE("\\x"),
    SLASH("\\/"),
    QUOTE("\\\"");

    /** With these, {@link AnsiFreeChunkReader} presents values that a chunk does not store. */
    public static final List<EscapeMarker> COLOURS = List.of(ESC, RSYSLOG_ESC);

    private final String text;

    EscapeMarker(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /** Records which markers some immutable events have, so that only one query searches them. */
    public static final class Cache {
        private static final int KNOWN = 1;
        private static final int PRESENT = 2;

        /** Two bits per marker. If concurrent updates lose a result, it is computed again. */
        private volatile int states;

        /** Returns the known results. The encoding depends on the order of the markers. */
        public int toBits() {
            return states;
        }

        /** Adds a result of {@link #toBits} for the same events. */
        public void addBits(int bits) {
            int others = states;
            states = others | bits;
        }

        /** Returns the result of the search, which runs only if the result is not cached. */
        @SuppressWarnings("EnumOrdinal")
        public boolean has(EscapeMarker marker, Predicate<EscapeMarker> search) {
            int shift = 2 * marker.ordinal();
            int state = states >>> shift;
            if ((state & KNOWN) != 0) return (state & PRESENT) != 0;
            boolean possible =
                    marker == BACKSLASH || !marker.text.startsWith("\\") || has(BACKSLASH, search);
            boolean present = possible && search.test(marker);
            int others = states;
            states = others | ((present ? KNOWN | PRESENT : KNOWN) << shift);
            return present;
        }
    }
}
