package io.lynse.query.source;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads ahead in one segment of the object store, for one request. Read-ahead affects only the
 * speed, because a reader fetches any bytes that it does not find. Thread-safe.
 */
public interface RemoteChunks {
    /** What to fetch for some chunks. */
    sealed interface Part {
        /**
         * The end of the segment, if a summary has listed its chunks. The wait fails if the segment
         * is lost.
         */
        record Tail() implements Part {}

        record LabelTable() implements Part {}

        /** The directories, if the chunks are large enough to read them in parts. */
        record Directories(Part next) implements Part {}

        /**
         * The filters of the chunks whose directories are available.
         *
         * @param onlyIfKept whether to fetch nothing unless the cache keeps it for later lookups
         */
        record Filters(boolean onlyIfKept) implements Part {}

        /**
         * Some fields, which can include {@code _time}, or the whole chunk if its directory is not
         * available.
         */
        record Columns(Set<String> fields) implements Part {}

        record Whole() implements Part {}
    }

    /**
     * Starts to fetch the bytes that are not cached, and does not wait for the store. Readers find
     * the bytes until the result is closed. The result is whether any bytes were missing.
     */
    Pending<Boolean> prefetch(List<EventChunk> chunks, Part part);

    int storedBytes(EventChunk chunk);

    /**
     * Runs a test on the directory, the filters and the small columns of a chunk, including its
     * deleted events. Sends no request, and returns false if the test needs other bytes.
     */
    boolean testIndex(EventChunk chunk, Predicate<EventChunk> test);

    /** Returns whether a reader has needed bytes that were neither cached nor prefetched. */
    boolean hasMissedReadAhead(EventChunk chunk);
}
