package io.lynse.http.tomcat;

import io.lynse.error.LynseException;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.memory.MemoryBudget;
import io.lynse.model.filter.Condition;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Collects the query string of one request within a memory budget. After a rejection it discards
 * further bytes.
 */
final class LongQuery implements AutoCloseable {

    /**
     * Fits the longest filter, at up to nine percent-encoded bytes per character, and the other
     * parameters.
     */
    static final int BYTES_MAX = 9 * Condition.CHARS_MAX + 64 * 1024;

    /**
     * Heap bytes per byte of the query: the growing buffer, the string, and the copies made while
     * decoding it.
     */
    static final int HEAP_FACTOR = 4;

    private final MemoryBudget.Share memory;
    private @Nullable ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private @Nullable HttpRejection rejection;
    private long length;

    LongQuery(MemoryBudget budget) {
        memory = budget.share();
    }

    void append(byte[] source, int offset, int count) {
        length += count;
        if (length > BYTES_MAX) {
            reject(
                    new HttpRejection(
                            414,
                            ErrorCodes.URI_TOO_LONG,
                            "The query string is longer than "
                                    + BYTES_MAX
                                    + " bytes. A filter may have at most "
                                    + Condition.CHARS_MAX
                                    + " characters."));
        }
        if (bytes == null) return;
        try {
            memory.grow((long) HEAP_FACTOR * count);
            bytes.write(source, offset, count);
        } catch (LynseException full) {
            reject(
                    new HttpRejection(
                            429,
                            ErrorCodes.OVERLOADED,
                            "Too many requests with long URLs are in progress. Retry."));
        }
    }

    private void reject(HttpRejection cause) {
        rejection = cause;
        close();
    }

    /** Returns the number of bytes received, including discarded bytes. */
    long length() {
        return length;
    }

    /** Returns the query, or null if it was rejected. */
    @Nullable String text() {
        return bytes == null ? null : bytes.toString(StandardCharsets.ISO_8859_1);
    }

    @Nullable HttpRejection rejection() {
        return rejection;
    }

    @Override
    public void close() {
        bytes = null;
        memory.close();
    }
}
