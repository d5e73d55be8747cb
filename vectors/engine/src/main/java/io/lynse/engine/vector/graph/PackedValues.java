package io.lynse.engine.vector.graph;

import org.apache.lucene.index.FloatVectorValues;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Float32 vectors in row order and native byte order. Each thread needs its own {@link #copy}. */
public final class PackedValues extends FloatVectorValues {
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT_UNALIGNED;

    private final MemorySegment memory;
    private final float[] vector;

    PackedValues(MemorySegment memory, int dimension) {
        this.memory = memory;
        vector = new float[dimension];
    }

    public static long bytes(long rows, int dimension) {
        return rows * dimension * Float.BYTES;
    }

    /** Copies consecutive vectors into an arena. */
    public static PackedValues copyOf(FloatVectorValues source, int from, int count, Arena arena)
            throws IOException {
        int dimension = source.dimension();
        MemorySegment memory = arena.allocate(bytes(count, dimension), Float.BYTES);
        for (int row = 0; row < count; row++)
            MemorySegment.copy(
                    source.vectorValue(from + row),
                    0,
                    memory,
                    FLOAT,
                    bytes(row, dimension),
                    dimension);
        return new PackedValues(memory, dimension);
    }

    MemorySegment memory() {
        return memory;
    }

    @Override
    public int dimension() {
        return vector.length;
    }

    @Override
    public int size() {
        return (int) (memory.byteSize() / bytes(1, vector.length));
    }

    @Override
    public float[] vectorValue(int row) {
        MemorySegment.copy(memory, FLOAT, bytes(row, vector.length), vector, 0, vector.length);
        return vector;
    }

    @Override
    public PackedValues copy() {
        return new PackedValues(memory, vector.length);
    }
}
