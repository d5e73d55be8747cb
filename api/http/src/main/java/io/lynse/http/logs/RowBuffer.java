package io.lynse.http.logs;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.RowSink;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects the rows of one response, and charges them to the request's memory. */
public final class RowBuffer implements RowSink {

    // Approximate heap sizes.
    private static final int ROW_BYTES = 128;
    private static final int VALUE_BYTES = 72;
    private static final int NAME_BYTES = 96;

    private final RequestMemory memory;
    private final String suggestion;
    private final List<Map<String, Object>> rows = new ArrayList<>();

    /** The latest string of each field name. Rows that share a string are charged for it once. */
    private final Map<String, String> names = new HashMap<>();

    /**
     * Creates an empty buffer.
     *
     * @param suggestion what the user can do if the rows exceed the memory budget
     */
    public RowBuffer(RequestMemory memory, String suggestion) {
        this.memory = memory;
        this.suggestion = suggestion;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // an equal string is another object on the heap
    public void accept(Map<String, Object> row) {
        long bytes = ROW_BYTES;
        for (Object value : row.values()) bytes += heapBytes(value);
        for (String name : row.keySet()) {
            if (names.put(name, name) != name) bytes += NAME_BYTES + 2L * name.length();
        }
        try {
            memory.countHeap(bytes);
        } catch (LynseException exhausted) {
            throw rejection(exhausted.error());
        }
        rows.add(row);
    }

    private QueryException rejection(LynseError error) {
        if (error instanceof LynseError.Overloaded) {
            return new QueryException(QueryException.Code.TOO_MANY_REQUESTS, error.message(), null);
        }
        return new QueryException(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "the response exceeds this node's memory for requests after "
                        + rows.size()
                        + " rows",
                suggestion);
    }

    private static long heapBytes(@Nullable Object value) {
        return VALUE_BYTES
                + switch (value) {
                    case String text -> (isLatin1(text) ? 1L : 2L) * text.length();
                    case List<?> list -> list.stream().mapToLong(RowBuffer::heapBytes).sum();
                    case null, default -> 0;
                };
    }

    private static boolean isLatin1(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xFF) return false;
        }
        return true;
    }

    public List<Map<String, Object>> rows() {
        return rows;
    }
}
