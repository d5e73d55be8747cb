package io.lynse.query.source;

import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads one chunk by column. Data is decoded on first use and kept by this reader, so a query pays
 * only for what it uses. Rows are numbered from 0. Every method throws Unavailable if the data is
 * corrupt. Not thread-safe.
 */
public interface ChunkReader extends AutoCloseable {
    /** Returns the identity of the events, without reading them. */
    ChunkKey key();

    /** Returns the time of each row. The caller must not modify the array. */
    long[] timesNanos();

    long sequence(int row);

    String raw(int row);

    /** Returns the template of a row's line, or null if the chunk stores whole lines. */
    default @Nullable LineTemplate template(int row) {
        return null;
    }

    /** Returns the values of a stored field, or null if no row has it. */
    @Nullable FieldColumn column(String field);

    /**
     * Returns the number of stored values of a field if that needs no read of the column, or else
     * 0.
     */
    default int valueCount(String field) {
        return 0;
    }

    /** Returns all stored fields of one row, in a new map. */
    Map<String, Object> fields(int row);

    /**
     * Returns the stored fields of one row whose text is not a slice of its line, except the
     * built-in fields. Examples are OTLP attributes, and JSON strings that had escapes. A slice
     * that overlaps another one may be included. The caller must not modify the map.
     */
    Map<String, Object> attributes(int row);

    /** Returns the number of rows for each combination of a field name and a type. */
    List<FieldSummary> fieldSummaries();

    /** Returns at least the names of all stored fields. Reads no column and no event. */
    default Set<String> fieldNames() {
        var names = new HashSet<String>();
        for (FieldSummary field : fieldSummaries()) names.add(field.name());
        return names;
    }

    /**
     * Returns false only if no row has a value of this field whose stored text equals {@code
     * asciiText}, ignoring ASCII case. This is much cheaper than reading the column. The stored
     * text of a double can be any of its JSON spellings.
     */
    boolean mayHaveValue(String field, String asciiText);

    /**
     * Clears rows whose value of the field equals none of the texts, as {@link #mayHaveValue}
     * defines equality. Other rows may remain, so the caller must still test each remaining row.
     */
    default void retainPossiblyEqual(String field, List<String> asciiTexts, BitSet rows) {
        if (asciiTexts.stream().noneMatch(text -> mayHaveValue(field, text))) rows.clear();
    }

    /**
     * Clears exactly the rows in which neither the raw line nor a searchable {@linkplain
     * #attributes attribute} contains the text, ignoring ASCII case. Escapes are not decoded.
     *
     * @param asciiText not empty, and without upper-case letters
     */
    void retainContaining(String asciiText, BitSet rows);

    /**
     * Returns whether {@link #retainContaining} would keep any row for the text of the marker. Only
     * the first call for a chunk reads data, also across readers.
     */
    boolean has(EscapeMarker marker);

    /**
     * Returns true only if every row has the field, and no value has an ANSI escape sequence. This
     * is cheaper than a search of the lines.
     */
    default boolean isUncolouredInEveryRow(String field) {
        return false;
    }

    /** Returns whether Lynse defines this field. A search for text skips these fields. */
    static boolean isBuiltIn(String field) {
        return switch (field) {
            case LogEvent.TIME,
                    LogEvent.RAW,
                    LogEvent.INDEX,
                    LogEvent.HOST,
                    LogEvent.SOURCE,
                    LogEvent.SOURCE_TYPE,
                    PushedLabels.LABELS,
                    PushedLabels.METADATA ->
                    true;
            default -> false;
        };
    }

    /**
     * Returns whether a search for text reads the value. Doubles and times have no fixed spelling.
     */
    static boolean isSearchable(Object value) {
        return !(value instanceof Double || value instanceof Instant);
    }

    /** Releases the chunk's segment, so that a cache can evict it. */
    @Override
    default void close() {}
}
