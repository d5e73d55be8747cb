package io.lynse.bench.baseline;

import jdk.incubator.vector.LongVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * A baseline that reads off-heap memory sequentially, with one addition per vector load. No scan of
 * the same size can be faster. Data that fits in a CPU cache is read from there on later passes.
 * Requires the {@code jdk.incubator.vector} module.
 */
public final class MemoryRead implements AutoCloseable {

    private static final VectorSpecies<Long> LONGS = LongVector.SPECIES_PREFERRED;
    // Four accumulators, so that no addition waits for the previous one.
    private static final long STEP = 4L * LONGS.vectorByteSize();

    private final Arena arena = Arena.ofShared();
    private final MemorySegment memory;

    /**
     * @param bytes the size, at least 1. It is rounded up to a whole number of steps.
     */
    public MemoryRead(long bytes) {
        if (bytes < 1) throw new IllegalArgumentException("bytes must be at least 1: " + bytes);
        memory =
                arena.allocate((bytes + STEP - 1) / STEP * STEP, LONGS.vectorByteSize())
                        .fill((byte) 1);
    }

    public long bytes() {
        return memory.byteSize();
    }

    /**
     * Reads all memory once on this thread. Returns a sum, so that the compiler cannot eliminate
     * the reads.
     */
    public long pass() {
        return sum(memory);
    }

    /**
     * Reads all memory several times, split across threads. Returns a sum, so that the compiler
     * cannot eliminate the reads.
     */
    public long passes(int count, int threads) {
        long part = memory.byteSize() / threads / STEP * STEP;
        try (var pool = Executors.newFixedThreadPool(threads)) {
            List<Future<Long>> sums = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                long from = i * part;
                MemorySegment slice =
                        memory.asSlice(from, i == threads - 1 ? memory.byteSize() - from : part);
                sums.add(
                        pool.submit(() -> {
                            long sum = 0;
                            for (int pass = 0; pass < count; pass++) sum += sum(slice);
                            return sum;
                        }));
            }
            long sum = 0;
            for (Future<Long> one : sums) sum += get(one);
            return sum;
        }
    }

    @Override
    public void close() {
        arena.close();
    }

    private static long get(Future<Long> sum) {
        try {
            return sum.get();
        } catch (ExecutionException failed) {
            throw new IllegalStateException("memory read failed", failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(
                    "interrupted while waiting for the memory read", interrupted);
        }
    }

    private static long sum(MemorySegment memory) {
        LongVector a = LongVector.zero(LONGS);
        LongVector b = a;
        LongVector c = a;
        LongVector d = a;
        int width = LONGS.vectorByteSize();
        for (long offset = 0; offset < memory.byteSize(); offset += STEP) {
            a = a.add(LongVector.fromMemorySegment(LONGS, memory, offset, ByteOrder.nativeOrder()));
            b =
                    b.add(
                            LongVector.fromMemorySegment(
                                    LONGS, memory, offset + width, ByteOrder.nativeOrder()));
            c =
                    c.add(
                            LongVector.fromMemorySegment(
                                    LONGS, memory, offset + 2L * width, ByteOrder.nativeOrder()));
            d =
                    d.add(
                            LongVector.fromMemorySegment(
                                    LONGS, memory, offset + 3L * width, ByteOrder.nativeOrder()));
        }
        return a.add(b).add(c.add(d)).reduceLanes(VectorOperators.ADD);
    }
}
