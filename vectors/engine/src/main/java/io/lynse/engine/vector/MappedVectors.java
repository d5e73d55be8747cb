package io.lynse.engine.vector;

import io.lynse.model.row.ElementType;

import org.apache.lucene.codecs.lucene95.HasIndexSlice;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.store.MemorySegmentAccessInput;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/**
 * Direct access to the memory-mapped vectors of a segment.
 *
 * @param elements the storage type of the components
 * @param memory the vectors in row order, valid while the segment is open, or null if the file is
 *     not mapped contiguously
 */
public record MappedVectors(ElementType elements, @Nullable MemorySegment memory) {

    /**
     * Implemented by float32 vector values that are stored as float16. They must not expose their
     * file through {@link HasIndexSlice}, because Lucene's scorers would read it as float32.
     */
    public interface Float16Storage {
        @Nullable MemorySegment halves();
    }

    public static MappedVectors of(FloatVectorValues values) throws IOException {
        if (values instanceof Float16Storage stored) {
            return new MappedVectors(ElementType.FLOAT16, stored.halves());
        }
        return new MappedVectors(
                ElementType.FLOAT32, values instanceof HasIndexSlice file ? memory(file) : null);
    }

    /** Returns the mapped memory of a slice, or null if it is not contiguous. */
    public static @Nullable MemorySegment memory(HasIndexSlice file) throws IOException {
        return file.getSlice() instanceof MemorySegmentAccessInput input
                ? input.segmentSliceOrNull(0, input.length())
                : null;
    }
}
