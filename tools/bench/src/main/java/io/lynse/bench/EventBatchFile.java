package io.lynse.bench;

import io.airlift.compress.v3.lz4.Lz4JavaCompressor;
import io.airlift.compress.v3.lz4.Lz4JavaDecompressor;

import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Request bodies that were written to a file in advance, so that generating them is not measured.
 *
 * @param compressed whether each body is stored as an LZ4 block
 */
record EventBatchFile(Path file, boolean compressed, List<StoredBody> bodies) {
    static final int BATCH_EVENTS = 5_000;

    record StoredBody(long offset, int storedBytes, int bytes) {}

    static EventBatchFile write(Path file, GeneratedEvents events, boolean compressed)
            throws IOException {
        var bodies = new ArrayList<StoredBody>();
        var body = new ByteArrayOutputStream();
        try (var out = new FileOutputStream(file.toFile())) {
            while (events.hasNext()) {
                body.reset();
                for (int i = 0; i < BATCH_EVENTS && events.hasNext(); i++) {
                    body.writeBytes(events.next().getBytes(StandardCharsets.US_ASCII));
                    body.write('\n');
                }
                byte[] stored = compressed ? compress(body.toByteArray()) : body.toByteArray();
                bodies.add(new StoredBody(out.getChannel().position(), stored.length, body.size()));
                out.write(stored);
            }
            out.getFD().sync(); // otherwise the writeback would compete with the node's fsyncs
        }
        return new EventBatchFile(file, compressed, List.copyOf(bodies));
    }

    private static byte[] compress(byte[] body) {
        var lz4 = new Lz4JavaCompressor();
        var block = new byte[lz4.maxCompressedLength(body.length)];
        return Arrays.copyOf(block, lz4.compress(body, 0, body.length, block, 0, block.length));
    }

    int batches() {
        return bodies.size();
    }

    /** Returns the size of the bodies before compression. */
    long bytes() {
        return bodies.stream().mapToLong(StoredBody::bytes).sum();
    }

    byte[] read(int batch) throws IOException {
        StoredBody entry = bodies.get(batch);
        var stored = new byte[entry.storedBytes];
        try (var in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(entry.offset);
            in.readFully(stored);
        }
        if (!compressed) return stored;
        var body = new byte[entry.bytes];
        new Lz4JavaDecompressor().decompress(stored, 0, stored.length, body, 0, body.length);
        return body;
    }
}
