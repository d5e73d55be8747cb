package io.lynse.engine.derived.container;

import static io.lynse.engine.derived.container.SectionHeader.BLOCK_BYTES;

import io.lynse.model.Checksums;

import org.apache.lucene.store.ByteBuffersDataOutput;
import org.apache.lucene.store.IndexOutput;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.List;

/** Writes one section at the position of a file. The checksums stay on the heap until the end. */
final class SectionOutput extends IndexOutput {

    private final RandomAccessFile file;
    private final long start;
    private final byte[] label;
    private final int labelChecksum;
    private final ByteBuffer buffer = ByteBuffer.allocate(128 * BLOCK_BYTES);
    private final ByteBuffersDataOutput checksums = new ByteBuffersDataOutput();
    private long flushedBytes;

    SectionOutput(RandomAccessFile file, long start, List<String> label) throws IOException {
        super("index section", "section");
        this.file = file;
        this.start = start;
        this.label = IndexLabels.encode(label);
        labelChecksum = Checksums.crc32c(this.label, 0, this.label.length);
        file.seek(start + SectionHeader.BYTES);
    }

    @Override
    public void writeByte(byte value) throws IOException {
        if (!buffer.hasRemaining()) flush();
        buffer.put(value);
    }

    @Override
    public void writeBytes(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (!buffer.hasRemaining()) flush();
            int part = Math.min(length - done, buffer.remaining());
            buffer.put(bytes, offset + done, part);
            done += part;
        }
    }

    /** Writes the header last, so that a killed process leaves no partial section. */
    SectionHeader finish() throws IOException {
        var header =
                new SectionHeader(
                        getFilePointer(), label.length, labelChecksum, /* isRemoved= */ false);
        writeBytes(label, label.length);
        buffer.put(new byte[buffer.remaining() % BLOCK_BYTES]);
        flush();
        for (ByteBuffer part : checksums.toWriteableBufferList())
            file.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
        file.seek(start);
        file.write(header.encode().array());
        return header;
    }

    private void flush() throws IOException {
        for (int offset = 0; offset < buffer.position(); offset += BLOCK_BYTES)
            checksums.writeInt(SectionHeader.blockChecksum(buffer.array(), offset, labelChecksum));
        file.write(buffer.array(), 0, buffer.position());
        flushedBytes += buffer.position();
        buffer.clear();
    }

    @Override
    public long getFilePointer() {
        return flushedBytes + buffer.position();
    }

    @Override
    public long getChecksum() {
        throw new UnsupportedOperationException("a section has only block checksums");
    }

    @Override
    public void close() {}
}
