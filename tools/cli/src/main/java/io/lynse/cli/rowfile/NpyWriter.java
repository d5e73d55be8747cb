package io.lynse.cli.rowfile;

import io.lynse.model.row.ElementType;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;

/**
 * Writes vectors as a NumPy array. The header contains the row count, so the vectors wait in a
 * temporary file until the last row is known.
 */
public final class NpyWriter implements RowWriter {

    private final OutputStream out;
    private final ElementType type;
    private final FileChannel spool;
    private final OutputStream spoolStream;
    private int dimension;
    private long rows;

    /**
     * Creates a writer.
     *
     * @param dimension the dimension to declare if there are no rows
     */
    public NpyWriter(OutputStream out, ElementType type, int dimension) throws IOException {
        this.out = out;
        this.type = type;
        this.dimension = dimension;
        this.spool = TemporaryFile.open();
        this.spoolStream = new BufferedOutputStream(Channels.newOutputStream(spool), 1 << 16);
    }

    @Override
    public void write(FileRow row) throws IOException {
        if (rows > 0 && row.vector().length != dimension) {
            throw new IOException("the collection's dimension changed during the export");
        }
        dimension = row.vector().length;
        var bytes = ByteBuffer.allocate(dimension * type.bytes()).order(ByteOrder.LITTLE_ENDIAN);
        for (float value : row.vector()) {
            switch (type) {
                case FLOAT16 -> bytes.putShort(Float.floatToFloat16(value));
                case FLOAT32 -> bytes.putFloat(value);
            }
        }
        spoolStream.write(bytes.array());
        rows++;
    }

    @Override
    public void finish() throws IOException {
        spoolStream.flush();
        out.write(
                new NpyHeader(rows, dimension, type.bytes(), ByteOrder.LITTLE_ENDIAN, false)
                        .encode());
        Channels.newInputStream(spool.position(0)).transferTo(out);
        out.flush();
    }

    @Override
    public void close() throws IOException {
        spool.close();
    }
}
