package io.lynse.query.aggregate;

import io.lynse.query.expression.Row;
import io.lynse.query.source.ChunkReader;

import java.util.BitSet;

/** A group key that is a function of the stored event, instead of a field. Thread-safe. */
public interface DerivedKey {
    String valueOf(Row row);

    /**
     * Sets a code for each of the given rows. Rows with the same code have the same key.
     *
     * @return the number of codes, which start at 0
     */
    int encode(String stream, ChunkReader reader, BitSet rows, int[] codes);
}
