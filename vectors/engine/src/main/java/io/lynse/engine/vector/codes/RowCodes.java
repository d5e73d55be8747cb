package io.lynse.engine.vector.codes;

import io.lynse.engine.vector.kernels.AcceptRows;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.model.index.Metric;

import org.apache.lucene.util.Accountable;
import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * The codes of a sequence of <em>slots</em>. Each slot holds one row, and a row may be in several
 * slots. Immutable.
 */
public interface RowCodes extends Accountable {

    /**
     * The rows of the slots.
     *
     * @param rows the row of each slot, or null if slots and rows have the same numbers
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
    record SlotRows(int size, int @Nullable [] rows) {
        public int row(int slot) {
            return rows == null ? slot : rows[slot];
        }
    }

    /** The search of one query. Not thread-safe. */
    interface CodeScan {
        /** Considers the slots from {@code from} up to, but not including, {@code to}. */
        void scan(int from, int to) throws IOException;

        /**
         * Returns the k-th best score so far, or negative infinity if there is none yet. Higher is
         * better. For inner product, the score is the inner product itself.
         */
        double kthBest();

        /** Returns the rows that may be among the best k, in ascending order. */
        int[] finish() throws IOException;
    }

    /**
     * Encodes the rows of the slots.
     *
     * @param checkCancelled called periodically, and may throw to stop the build
     */
    static RowCodes build(
            CodeFormat format,
            Metric metric,
            SourceVectors source,
            SlotRows slots,
            Runnable checkCancelled)
            throws IOException {
        return format instanceof CodeFormat.BinaryFormat
                ? new BinaryCodes(metric, source, slots, checkCancelled)
                : new DenseCodes(format, metric, source, slots, checkCancelled);
    }

    /** Returns an upper bound for the heap that {@link #build} needs. */
    static long buildBytes(CodeFormat format, int dimension, long slots) {
        return format instanceof CodeFormat.BinaryFormat
                ? BinaryCodes.bytes(dimension, slots)
                : DenseCodes.buildBytes(format, dimension, slots);
    }

    /** Starts a search. */
    CodeScan search(
            CodeQuery query, SourceVectors source, AcceptRows accepted, ScanKernels kernels);
}
