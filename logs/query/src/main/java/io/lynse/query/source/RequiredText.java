package io.lynse.query.source;

import java.util.List;

/**
 * A text that every row of a result contains, as {@link ChunkReader#retainContaining} defines it,
 * unless the row has one of the markers.
 *
 * @param text ASCII in lower case, which is not empty and must not be modified
 * @param hiding the markers with which a row can match although it does not store the text
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record RequiredText(byte[] text, List<EscapeMarker> hiding) {

    /** Returns whether the chunk has a marker that can hide the text. */
    public boolean mayBeHiddenIn(ChunkReader reader) {
        for (int i = 0; i < hiding.size(); i++) if (reader.has(hiding.get(i))) return true;
        return false;
    }
}
