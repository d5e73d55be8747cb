package io.lynse.query.transform;

import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.RequiredText;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Searches a chunk for ASCII text in the readable form of its events. The chunk searches the stored
 * bytes. That result can be wrong only in a row with an escape that affects this text, so only such
 * rows are decoded. For example, the line break at the end of each of Docker's lines affects no
 * word. Thread-safe.
 */
final class AsciiTextFilter {
    /** With these, the stored bytes can contain any text that a person does not see. */
    private static final List<EscapeMarker> ADDING =
            List.of(EscapeMarker.ESC, EscapeMarker.RSYSLOG_ESC, EscapeMarker.UNICODE);

    private final String text;

    /** With these, a person can see the text although the stored bytes do not contain it. */
    private final List<EscapeMarker> hiding =
            new ArrayList<>(List.of(EscapeMarker.ESC, EscapeMarker.RSYSLOG_ESC));

    /**
     * @param text not empty, and without upper-case letters
     */
    AsciiTextFilter(String text) {
        this.text = text;
        if (text.chars().anyMatch(each -> each == '\\' || each < ' ')) {
            hiding.add(EscapeMarker.BACKSLASH);
            return;
        }
        hiding.add(EscapeMarker.LOW_UNICODE);
        hiding.add(EscapeMarker.HEX_BYTE);
        if (text.contains("/")) hiding.add(EscapeMarker.SLASH);
        if (text.contains("\"")) hiding.add(EscapeMarker.QUOTE);
    }

    RequiredText requiredText() {
        return new RequiredText(text.getBytes(StandardCharsets.US_ASCII), hiding);
    }

    /** Clears rows that do not contain the text. Other such rows may remain. */
    void retainPossible(ChunkReader reader, BitSet rows) {
        rows.or(retainStored(reader, rows));
    }

    /**
     * Clears exactly the rows that do not contain the text.
     *
     * @param exactTest does the same by decoding each row
     */
    void retain(ChunkReader reader, BitSet rows, Consumer<BitSet> exactTest) {
        BitSet uncertain = retainStored(reader, rows);
        uncertain.or(rowsWithAny(ADDING, reader, rows));
        boolean canStartInEscape = "bfnrt".indexOf(text.charAt(0)) >= 0;
        if (canStartInEscape && !rows.isEmpty() && reader.has(EscapeMarker.BACKSLASH))
            uncertain.or(rowsWith("\\" + text, reader, rows));
        rows.andNot(uncertain);
        exactTest.accept(uncertain);
        rows.or(uncertain);
    }

    /** Keeps the rows that store the text, and returns the other rows in which it may be hidden. */
    private BitSet retainStored(ChunkReader reader, BitSet rows) {
        var others = (BitSet) rows.clone();
        reader.retainContaining(text, rows);
        others.andNot(rows);
        return rowsWithAny(hiding, reader, others);
    }

    private static BitSet rowsWithAny(List<EscapeMarker> markers, ChunkReader reader, BitSet rows) {
        var found = new BitSet();
        for (EscapeMarker marker : markers) {
            if (!rows.isEmpty() && reader.has(marker))
                found.or(rowsWith(marker.text(), reader, rows));
        }
        return found;
    }

    private static BitSet rowsWith(String text, ChunkReader reader, BitSet rows) {
        var found = (BitSet) rows.clone();
        reader.retainContaining(text, found);
        return found;
    }
}
