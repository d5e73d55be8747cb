package io.lynse.http.codec;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Collects float32 vectors in one buffer as they are parsed. The first row determines the
 * dimension.
 */
final class VectorRows {

    private final long bodyBytes;
    private final String dimensionMismatchMessage;
    private int count;
    private int dimension;
    private final RequestMemory memory;
    private ByteBuffer data;

    /**
     * Creates an empty collector.
     *
     * @param bodyBytes the length of the whole body, used to size the buffer, or -1 if unknown
     * @param dimensionMismatchMessage the error message for rows of different dimensions
     * @param memory the memory in which the buffer is allocated
     */
    VectorRows(long bodyBytes, String dimensionMismatchMessage, RequestMemory memory) {
        this.memory = memory;
        this.data = memory.allocate(0);
        this.bodyBytes = bodyBytes;
        this.dimensionMismatchMessage = dimensionMismatchMessage;
    }

    /**
     * Adds a row.
     *
     * @param textBytes a lower bound of the row's size in the body
     */
    void add(float[] elements, int length, int textBytes) {
        if (count == 0) {
            dimension = length;
            data = memory.grow(data, expectedBytes(textBytes, length * (long) Float.BYTES));
        } else if (length != dimension) {
            throw new LynseException(
                    new LynseError.InvalidArgument("vectors", dimensionMismatchMessage));
        }
        int rowBytes = length * Float.BYTES;
        if (data.remaining() < rowBytes) {
            long needed = data.position() + (long) rowBytes;
            data =
                    memory.grow(
                            data,
                            Math.max(
                                    needed,
                                    Math.min(
                                            data.capacity() * 3L / 2,
                                            RequestMemory.BLOCK_BYTES_MAX)));
        }
        data.slice(data.position(), rowBytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .asFloatBuffer()
                .put(elements, 0, length);
        data.position(data.position() + rowBytes);
        count++;
    }

    Vectors toVectors() {
        return new Vectors(count, dimension, ElementType.FLOAT32, data.flip());
    }

    /**
     * Estimates the buffer size, assuming that all rows take about as much text as the first. A
     * large estimate is capped at the size of the body.
     */
    private long expectedBytes(int textBytes, long rowBytes) {
        if (bodyBytes < 0) return 16 * rowBytes;
        long rows = Math.max(1, bodyBytes / Math.max(1, textBytes - textBytes / 32));
        return Math.max(
                rowBytes,
                Math.min(rows * rowBytes, Math.max(bodyBytes, RequestMemory.HEAP_BLOCK_BYTES_MAX)));
    }
}
