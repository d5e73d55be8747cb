package io.lynse.model.attachment;

import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Converts a multivector to and from its stored form. Numbers are little-endian.
 *
 * <pre>
 * byte size
 *    0    4  the size of an element: 4 for float32, 2 for float16
 *    4    4  the dimension
 *    8    n  the elements, in row-major order
 * </pre>
 */
public final class MultivectorCodec {

    private static final int HEADER_BYTES = 8;

    /** An upper bound for the size of the stored form. */
    public static final int BYTES_MAX =
            HEADER_BYTES + VectorField.MULTIVECTOR_ELEMENTS_MAX * Float.BYTES;

    private MultivectorCodec() {}

    /** Returns the size of the stored form. */
    public static int encodedBytes(Vectors vectors, ElementType stored) {
        return HEADER_BYTES + vectors.count() * vectors.dimension() * stored.bytes();
    }

    /** Encodes a multivector. Conversion to float16 rounds to nearest, with ties to even. */
    public static ByteBuffer encode(Vectors vectors, ElementType stored) {
        ByteBuffer out =
                ByteBuffer.allocate(encodedBytes(vectors, stored)).order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(stored.bytes()).putInt(vectors.dimension());
        if (vectors.encoding() == stored) return out.put(vectors.data().duplicate()).flip();
        var vector = new float[vectors.dimension()];
        for (int row = 0; row < vectors.count(); row++) {
            vectors.copyRow(row, vector);
            EncodedAttachments.putElements(out, vector, stored);
        }
        return out.flip();
    }

    /**
     * Returns a view of the remaining bytes of a buffer.
     *
     * @throws IllegalArgumentException if the bytes are not a multivector
     */
    public static Vectors decode(ByteBuffer encoded) {
        ByteBuffer in = encoded.slice().order(ByteOrder.LITTLE_ENDIAN);
        if (in.remaining() < HEADER_BYTES)
            throw new IllegalArgumentException("a multivector has no header");
        ElementType type =
                switch (in.getInt()) {
                    case Float.BYTES -> ElementType.FLOAT32;
                    case Short.BYTES -> ElementType.FLOAT16;
                    default ->
                            throw new IllegalArgumentException(
                                    "a multivector has an unknown element type");
                };
        return matrix(in.getInt(), type, in);
    }

    /**
     * Returns the remaining bytes of a buffer as vectors of a dimension.
     *
     * @throws IllegalArgumentException if the bytes are not a whole number of such vectors
     */
    public static Vectors matrix(int dimension, ElementType type, ByteBuffer elements) {
        if (dimension < 1) throw new IllegalArgumentException("a multivector has no dimension");
        return new Vectors(
                elements.remaining() / type.bytes() / dimension, dimension, type, elements);
    }
}
