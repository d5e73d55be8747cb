package io.lynse.engine.index.graph;

import io.lynse.model.index.Metric;

import org.apache.lucene.store.DataInput;
import org.apache.lucene.store.DataOutput;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * The parts of a loaded graph that take a pass over all vectors to compute, and their encoding.
 *
 * <pre>
 * float64  the beam factor
 * float32  each component of the center
 * bytes    the memory of {@link GraphCodes}, in native byte order
 * </pre>
 *
 * @param beamFactor see {@link LoadedGraph#beamFactor}
 */
public record CalibratedCodes(GraphCodes codes, double beamFactor) {

    /** The version of the encoding and of the calibration. */
    public static final int VERSION = GraphCodes.LAYOUT;

    private static final int BUFFER_BYTES = 256 << 10;

    /** Reads codes of a known shape. The caller must verify the input, and close the codes. */
    public static CalibratedCodes readFrom(DataInput in, int rows, int dimension, Metric metric)
            throws IOException {
        double beamFactor = Double.longBitsToDouble(in.readLong());
        var center = new float[dimension];
        in.readFloats(center, 0, dimension);
        Arena arena = Arena.ofShared();
        try {
            var codes = new GraphCodes(arena, metric, center, rows);
            MemorySegment memory = codes.memory();
            var buffer = new byte[BUFFER_BYTES];
            for (long at = 0; at < memory.byteSize(); at += buffer.length) {
                int length = (int) Math.min(buffer.length, memory.byteSize() - at);
                in.readBytes(buffer, 0, length);
                MemorySegment.copy(buffer, 0, memory, ValueLayout.JAVA_BYTE, at, length);
            }
            return new CalibratedCodes(codes, beamFactor);
        } catch (IOException | RuntimeException | Error failure) {
            arena.close();
            throw failure;
        }
    }

    /** Returns whether the beam is wider than the number of rows alone requires. */
    public boolean isWidened(int rows) {
        return beamFactor > BeamCalibration.sizeFactor(rows);
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeLong(Double.doubleToLongBits(beamFactor));
        for (float component : codes.center()) out.writeInt(Float.floatToRawIntBits(component));
        MemorySegment memory = codes.memory();
        var buffer = new byte[BUFFER_BYTES];
        for (long at = 0; at < memory.byteSize(); at += buffer.length) {
            int length = (int) Math.min(buffer.length, memory.byteSize() - at);
            MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, at, buffer, 0, length);
            out.writeBytes(buffer, length);
        }
    }
}
