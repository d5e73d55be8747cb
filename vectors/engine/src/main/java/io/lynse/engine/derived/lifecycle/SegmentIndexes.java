package io.lynse.engine.derived.lifecycle;

import java.io.IOException;
import java.util.function.LongConsumer;

/**
 * The indexes of one kind in one segment. {@link DerivedIndexes} runs at most one call of {@link
 * #open} or {@link #build} at a time, and repeats both until the indexes are current. After an
 * exception, the next call follows a backoff, unless the wanted indexes have changed.
 */
public interface SegmentIndexes {

    /** Returns whether exactly the wanted indexes are ready. Does no I/O, and does not block. */
    boolean isCurrent();

    /**
     * Loads the wanted indexes that have an intact file. This method or the build also deletes the
     * unwanted ones.
     *
     * @throws IOException if such a file cannot be loaded at the moment. No build replaces the
     *     file.
     */
    void open(IndexWork work) throws IOException;

    /** Builds the missing indexes. In the background, it may return after some of them. */
    void build(IndexWork work) throws IOException;

    /**
     * Verifies the files in use, and stops using the corrupt ones. Any thread can call this at any
     * time.
     *
     * @param progress receives the size of each read, and may block or throw
     */
    void verify(LongConsumer progress) throws IOException;

    /**
     * Frees memory and mappings after the last reader of the segment has closed. The files stay.
     */
    void close();
}
