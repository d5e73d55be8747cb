package io.lynse.query.transform;

import io.lynse.query.source.ChunkReader;
import io.lynse.query.syntax.Stage;

import java.util.BitSet;

/** Evaluates a search or where stage on the unmodified events of a chunk. Thread-safe. */
public final class ChunkFilter {
    private ChunkFilter() {}

    public static ChunkFilter of(Stage.Filtering stage) {
        throw new UnsupportedOperationException();
    }

    /** Clears exactly the rows that the stage drops. */
    public void retain(String stream, ChunkReader reader, BitSet rows) {
        throw new UnsupportedOperationException();
    }
}
