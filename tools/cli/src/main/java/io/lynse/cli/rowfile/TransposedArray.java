package io.lynse.cli.rowfile;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;

/**
 * Reads an array in Fortran order row by row. The input may be compressed, so it is copied to a
 * temporary file, and transposed in blocks of bounded size.
 */
final class TransposedArray extends InputStream {

    private static final int BLOCK_BYTES = 8 << 20;

    private final FileChannel columns;
    private final NpyHeader header;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private long nextRow;

    private TransposedArray(FileChannel columns, NpyHeader header) {
        this.columns = columns;
        this.header = header;
    }

    /** Consumes and closes the data that follows the header. */
    static InputStream open(InputStream data, NpyHeader header, String name) throws IOException {
        FileChannel copy = TemporaryFile.open();
        try (data) {
            long bytes = data.transferTo(Channels.newOutputStream(copy));
            int rowBytes = header.dimension() * header.elementBytes();
            if (bytes / rowBytes < header.rows()) {
                throw new RowFileException(name, "the file is truncated. Copy the file again.");
            }
            if (bytes > header.rows() * rowBytes) {
                throw new RowFileException(
                        name, "more data follows the array. Save one array per file.");
            }
            return new TransposedArray(copy, header);
        } catch (IOException failure) {
            copy.close();
            throw failure;
        }
    }

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(block.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (!fill()) return -1;
        int count = Math.min(length, block.remaining());
        block.get(target, offset, count);
        return count;
    }

    @Override
    public void close() throws IOException {
        columns.close();
    }

    private boolean fill() throws IOException {
        if (block.hasRemaining()) return true;
        if (nextRow == header.rows()) return false;
        int size = header.elementBytes();
        int rowBytes = header.dimension() * size;
        int rows = (int) Math.min(BLOCK_BYTES / rowBytes, header.rows() - nextRow);
        block = ByteBuffer.allocate(rows * rowBytes);
        for (int column = 0; column < header.dimension(); column++) {
            columns.position((column * header.rows() + nextRow) * size);
            byte[] values = Channels.newInputStream(columns).readNBytes(rows * size);
            for (int row = 0; row < rows; row++) {
                block.put(row * rowBytes + column * size, values, row * size, size);
            }
        }
        nextRow += rows;
        return true;
    }
}
