package io.lynse.engine.derived.codes;

import io.lynse.engine.derived.cache.BuildMemory;
import io.lynse.engine.derived.cache.SegmentIndexKey;
import io.lynse.engine.vector.codes.CodeFormat;
import io.lynse.engine.vector.codes.RowCodes;
import io.lynse.engine.vector.codes.SourceVectors;
import io.lynse.engine.vector.codes.VectorMath;
import io.lynse.engine.vector.ivf.InvertedLists;
import io.lynse.engine.vector.ivf.ListSpec;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.VectorPart;
import io.lynse.model.index.Metric;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Identifies a {@link CodeIndex}. The number of probes is not part of it, so it needs no build. */
public record CodeIndexKey(
        IndexedVectors vectors, Metric metric, CodeFormat format, @Nullable ListSpec lists)
        implements SegmentIndexKey<CodeIndex> {

    public static CodeIndexKey of(IndexedVectors vectors, CodeIndexSpec spec) {
        return new CodeIndexKey(vectors, spec.metric(), spec.format(), spec.lists());
    }

    /** Returns null if there are too few vectors, or if float32 cannot score one of them. */
    @Override
    public @Nullable CodeIndex build(SegmentView segment, BuildMemory memory) throws IOException {
        VectorPart part = vectors.open(segment, memory);
        if (part.size() < CodeIndex.ROWS_MIN) return null;
        int dimension = part.rows().vector(0).length;
        var source = new SourceVectors(part.size(), dimension, part.rows()::vector);
        Runnable checkCancelled = () -> memory.reserve(0);
        // Reserve the maximum first, so that an index that cannot fit costs no training.
        long slotsMax = source.size() * (lists == null ? 1L : 1L + lists.replicas());
        memory.reserve(
                RowCodes.buildBytes(format, dimension, slotsMax)
                        + (lists == null
                                ? 0
                                : InvertedLists.buildBytes(lists, source.size(), dimension))
                        + (long) Float.BYTES * source.size());
        var norms = new float[source.size()];
        for (int row = 0; row < norms.length; row++) {
            double norm = VectorMath.norm(source.vector(row));
            if (!VectorMath.isSafeNorm(norm)) return null;
            norms[row] = (float) norm;
        }
        InvertedLists inverted = null;
        var slots = new RowCodes.SlotRows(source.size(), null);
        if (lists != null) {
            inverted = new InvertedLists(lists, metric, source, norms, checkCancelled);
            slots = inverted.slots();
        }
        return new CodeIndex(
                RowCodes.build(format, metric, source, slots, checkCancelled),
                inverted,
                source.size());
    }
}
