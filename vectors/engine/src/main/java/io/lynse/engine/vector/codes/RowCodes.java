package io.lynse.engine.vector.codes;

import io.lynse.engine.vector.kernels.AcceptRows;
import io.lynse.engine.vector.kernels.ScanKernels;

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
    static void write(
            CodeIndexKey key,
            SourceVectors source,
            SlotRows slots,
            CodeOutput out,
            Runnable checkCancelled)
            throws IOException {
        if (key.format() instanceof CodeFormat.BinaryFormat) {
            BinaryCodes.write(source, slots, out, checkCancelled);
        } else {
            new DenseCodesWriter(key.metric(), source, slots, out)
                    .write(key.format(), checkCancelled);
        }
    }

    /** Opens the output of {@link #write}. The result is valid while the file is mapped. */
    static RowCodes read(CodeIndexKey key, int dimension, SlotRows slots, CodeInput in) {
        return key.format() instanceof CodeFormat.BinaryFormat
                ? new BinaryCodes(key.metric(), dimension, slots, in)
                : new DenseCodes(key.format(), key.metric(), slots, in);
    }

    /** Returns the size of the codes in the file. */
    static long fileBytes(CodeFormat format, int dimension, long slots) {
        return format instanceof CodeFormat.BinaryFormat
                ? BinaryCodes.bytes(dimension, slots)
                : DenseCodes.bytes(format, dimension, slots);
    }

    /** Returns an upper bound for the heap that {@link #write} and {@link #read} need. */
    static long buildBytes(CodeFormat format, int dimension, long slots) {
        return format instanceof CodeFormat.BinaryFormat
                ? BinaryCodes.bytes(dimension, slots)
                : DenseCodesWriter.heapBytes(format, dimension);
    }

    /** Starts a search. */
    CodeScan search(
            CodeQuery query, SourceVectors source, AcceptRows accepted, ScanKernels kernels);
}
