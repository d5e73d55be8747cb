package io.lynse.query.source;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * Reads one chunk by column. Data is decoded on first use and kept by this reader, so a query pays
 * only for what it uses. Rows are numbered from 0. Every method throws Unavailable if the data is
 * corrupt. Not thread-safe.
 */
public interface ChunkReader extends AutoCloseable {
    /** Returns the time of each row. The caller must not modify the array. */
    long[] timesNanos();

    long sequence(int row);

    String raw(int row);

    /** Returns the values of a stored field, or null if no row has it. */
    @Nullable FieldColumn column(String field);

    /** Returns all stored fields of one row, in a new map. */
    Map<String, Object> fields(int row);

    /** Returns the number of rows for each combination of a field name and a type. */
    List<FieldSummary> fieldSummaries();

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
     * Clears exactly the rows whose raw line does not contain the text, ignoring ASCII case.
     *
     * @param asciiText not empty, and without upper-case letters
     */
    void retainContaining(String asciiText, BitSet rows);

    /** Releases the chunk's segment, so that a cache can evict it. */
    @Override
    default void close() {}
}
