package io.lynse.model.request;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects how a query has read the rows of a collection. The size is bounded, so that the steps
 * fit into a gRPC trailer. Thread-safe.
 */
public final class SearchProfile {
    /** The method of a step that uses no index. */
    public static final String SCAN = "scan";

    public static final String INVERTED_INDEX = "inverted_index";

    static final int STEPS_MAX = 24;
    private static final int TARGET_BYTES_MAX = 120;

    /**
     * The work of one method. The names are strings, so that a coordinator can relay those of a
     * newer shard.
     *
     * @param target the vector, the fields or the filter's indexes. It contains no value of a row
     *     or a query.
     * @param parts the number of times that a segment or a memtable was searched
     * @param rows the rows that the step had to consider
     * @param rowsRead the rows whose vector, code, postings or fields were read
     */
    public record Step(
            String operation, String target, String method, long parts, long rows, long rowsRead) {
        public Step {
            var text = CharBuffer.wrap(target);
            StandardCharsets.UTF_8
                    .newEncoder()
                    .encode(text, ByteBuffer.allocate(TARGET_BYTES_MAX), true);
            target = target.substring(0, text.position());
        }

        private Step plus(Step other) {
            return new Step(
                    operation,
                    target,
                    method,
                    parts + other.parts,
                    rows + other.rows,
                    rowsRead + other.rowsRead);
        }
    }

    private final Map<List<String>, Step> steps = new LinkedHashMap<>();
    private boolean complete = true;

    /** Records the search of one segment or memtable. */
    public void record(String operation, String target, String method, long rows, long rowsRead) {
        if (rows > 0) add(new Step(operation, target, method, 1, rows, rowsRead));
    }

    public synchronized void add(Step step) {
        List<String> key = List.of(step.operation, step.target, step.method);
        if (steps.size() < STEPS_MAX || steps.containsKey(key)) {
            steps.merge(key, step, Step::plus);
        } else {
            complete = false;
        }
    }

    /** Records that the steps lack some of the query's work. */
    public synchronized void markIncomplete() {
        complete = false;
    }

    public synchronized boolean isComplete() {
        return complete;
    }

    /** Returns the steps in the order of their first report. */
    public synchronized List<Step> steps() {
        return List.copyOf(steps.values());
    }
}
