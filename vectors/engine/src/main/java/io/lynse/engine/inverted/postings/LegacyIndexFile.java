package io.lynse.engine.inverted.postings;

import io.lynse.engine.derived.container.IndexLabels;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.InputStreamDataInput;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.zip.CRC32;

/**
 * An index file of release 0.6.0. It has the layout of one {@link IndexFile}, with the label before
 * the trailer, and ends with the CRC-32 of all earlier bytes.
 */
public final class LegacyIndexFile {

    private static final int READ_BYTES = 64 << 10;

    private final Path path;
    private final long length;
    private final IndexFile.Trailer trailer;
    private final List<String> label;

    /**
     * Verifies a file, and reads its label.
     *
     * @param progress receives the size of each read, and may block or throw
     */
    public LegacyIndexFile(Path path, LongConsumer progress) throws IOException {
        this.path = path;
        length = Files.size(path);
        read((_, _) -> {}, progress);
        try (FileChannel channel = FileChannel.open(path)) {
            var in = new InputStreamDataInput(Channels.newInputStream(channel));
            long trailerOffset = length - Integer.BYTES - IndexFile.Trailer.BYTES;
            channel.position(trailerOffset);
            trailer = IndexFile.Trailer.read(in);
            var bytes = new byte[Math.toIntExact(trailerOffset - trailer.tableEnd())];
            channel.position(trailer.tableEnd());
            in.readBytes(bytes, 0, bytes.length);
            label = IndexLabels.decode(bytes);
        }
    }

    public List<String> label() {
        return label;
    }

    /** Writes the content of a section. The bytes get new checksums, so they are verified again. */
    public void copyTo(IndexOutput out, LongConsumer progress) throws IOException {
        read(
                (bytes, count) ->
                        out.writeBytes(
                                bytes,
                                (int) Math.min(count, trailer.tableEnd() - out.getFilePointer())),
                progress);
        trailer.write(out);
    }

    private interface ByteSink {
        void accept(byte[] bytes, int count) throws IOException;
    }

    private void read(ByteSink sink, LongConsumer progress) throws IOException {
        try (var in = new InputStreamDataInput(Files.newInputStream(path))) {
            var checksum = new CRC32();
            var buffer = new byte[READ_BYTES];
            for (long left = length - Integer.BYTES; left > 0; left -= READ_BYTES) {
                int count = (int) Math.min(READ_BYTES, left);
                progress.accept(count);
                in.readBytes(buffer, 0, count);
                checksum.update(buffer, 0, count);
                sink.accept(buffer, count);
            }
            if (in.readInt() != (int) checksum.getValue())
                throw new CorruptIndexException("the checksum does not match", path.toString());
        }
    }
}
