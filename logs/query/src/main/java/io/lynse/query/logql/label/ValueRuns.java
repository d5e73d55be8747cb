package io.lynse.query.logql.label;

import io.lynse.query.source.ChunkCache;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A text for each row of a chunk, run-length encoded. Shippers send the entries of a label set
 * together, so a label has few runs. Immutable.
 */
final class ValueRuns implements ChunkCache.Entry {
    /** With more values or runs, this form is neither much smaller nor faster than the column. */
    static final int RUNS_MAX = 2_048;

    /** Records that a chunk has too many runs, so that no later query encodes them again. */
    static final ValueRuns TOO_MANY = new ValueRuns(List.of(), new int[0], new char[0]);

    /** The heap of the arrays' headers and of a cache key. */
    private static final int FIXED_BYTES = 256;

    private final List<String> values;
    private final int[] ends;
    private final char[] codes;

    private ValueRuns(List<String> values, int[] ends, char[] codes) {
        this.values = values;
        this.ends = ends;
        this.codes = codes;
    }

    static ValueRuns ofConstant(String value, int rows) {
        return new ValueRuns(List.of(value), new int[] {rows}, new char[1]);
    }

    /** Encodes the code of each row. The codes are from 0 to before {@code codeCount}. */
    static ValueRuns of(int[] rowCodes, int codeCount, IntFunction<String> valueOfCode) {
        if (codeCount > RUNS_MAX) return TOO_MANY;
        var ends = new int[Math.min(RUNS_MAX, rowCodes.length)];
        int runs = 0;
        for (int row = 0; row < rowCodes.length; ends[runs++] = row) {
            if (runs == RUNS_MAX) return TOO_MANY;
            int last = rowCodes.length - 1;
            int repeats = Arrays.mismatch(rowCodes, row, last, rowCodes, row + 1, last + 1);
            row = repeats < 0 ? rowCodes.length : row + repeats + 1;
        }
        var codes = new char[runs];
        for (int run = 0; run < runs; run++) codes[run] = (char) rowCodes[ends[run] - 1];
        var values = new String[codeCount];
        Arrays.setAll(values, valueOfCode);
        return new ValueRuns(List.of(values), Arrays.copyOf(ends, runs), codes);
    }

    /** Returns false for {@link #TOO_MANY}, which has no rows. */
    boolean isComplete() {
        return ends.length > 0;
    }

    int runOf(int row) {
        int found = Arrays.binarySearch(ends, row);
        return found >= 0 ? found + 1 : -found - 1;
    }

    int start(int run) {
        return run == 0 ? 0 : ends[run - 1];
    }

    /** Returns the row after the run. */
    int end(int run) {
        return ends[run];
    }

    String value(int run) {
        return values.get(codes[run]);
    }

    @Override
    public long heapBytes() {
        return FIXED_BYTES
                + ChunkCache.heapBytes(values)
                + (long) (Integer.BYTES + Character.BYTES) * ends.length;
    }
}
