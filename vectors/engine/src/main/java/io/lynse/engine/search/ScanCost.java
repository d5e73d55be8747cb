package io.lynse.engine.search;

import io.lynse.engine.vector.kernels.SegmentVectors;
import io.lynse.engine.vector.quantized.VectorQuantizer;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;

/**
 * The amount of data that an exact search of a collection currently reads.
 *
 * @param bytes the size of the quantized vectors, plus the full vectors of parts that are not
 *     quantized. Rescoring is not counted.
 * @param waiting the number of segments on this node that are waiting for quantization. Later
 *     searches will read less.
 */
public record ScanCost(long bytes, long waiting) {

    /**
     * Returns how much data one exact search reads. Like a search, this requests any missing
     * quantization.
     */
    public static ScanCost of(ReadView view, VectorQuantizer quantizer) {
        long read = 0;
        for (SegmentView segment : view.segments()) {
            SegmentVectors quantized =
                    quantizer.find(segment.reader(), segment.vectors(), segment.dimension());
            read +=
                    quantized != null
                            ? quantized.quantizedBytes()
                            : (long) segment.size()
                                    * segment.dimension()
                                    * segment.elements().bytes();
        }
        for (MemtableView memtable : view.memtables()) {
            read += (long) memtable.size() * view.dimension() * memtable.elements().bytes();
        }
        return new ScanCost(read, quantizer.pending());
    }
}
