package io.lynse.engine.vector.hnsw;

import io.lynse.engine.vector.graph.scoring.GraphCodes;
import io.lynse.engine.vector.graph.scoring.TransposedCodes;
import io.lynse.engine.vector.graph.scoring.TransposedWarmUp;

import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.function.LongConsumer;

/** A copy of a graph's codes for the rows that match a filter, in the layout for fast scans. */
public record FilterCodes(TransposedCodes transposed) implements Accountable {

    /**
     * Returns null if the graph is closed or has no codes.
     *
     * @param reserve receives the bytes of each allocation, and throws to cancel the work
     */
    public static @Nullable FilterCodes of(
            SegmentGraph graph, FixedBitSet rows, LongConsumer reserve) {
        try (GraphHandle handle = graph.acquire()) {
            GraphCodes codes = handle == null ? null : handle.graph().vectors().codes();
            if (codes == null) return null;
            TransposedWarmUp.await(() -> reserve.accept(0));
            return new FilterCodes(new TransposedCodes(codes, rows, reserve));
        }
    }

    @Override
    public long ramBytesUsed() {
        return transposed.ramBytesUsed();
    }
}
