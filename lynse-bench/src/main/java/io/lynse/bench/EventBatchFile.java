package io.lynse.bench;

import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Request bodies that were written to a file in advance, so that generating them is not measured.
 *
 * @param offsets the start of each body, followed by the length of the file
 */
record EventBatchFile(Path file, List<Long> offsets) {

    static final int BATCH_EVENTS = 5_000;

    static EventBatchFile write(Path file, GeneratedEvents events) throws IOException {
        var offsets = new ArrayList<>(List.of(0L));
        var body = new ByteArrayOutputStream();
        try (var out = new FileOutputStream(file.toFile())) {
            while (events.hasNext()) {
                body.reset();
                for (int i = 0; i < BATCH_EVENTS && events.hasNext(); i++) {
                    body.writeBytes(events.next().getBytes(StandardCharsets.US_ASCII));
                    body.write('\n');
                }
                body.writeTo(out);
                offsets.add(offsets.getLast() + body.size());
            }
            out.getFD().sync(); // otherwise the writeback would compete with the node's fsyncs
        }
        return new EventBatchFile(file, List.copyOf(offsets));
    }

    int batches() {
        return offsets.size() - 1;
    }

    long bytes() {
        return offsets.getLast();
    }

    byte[] read(int batch) throws IOException {
        byte[] body = new byte[Math.toIntExact(offsets.get(batch + 1) - offsets.get(batch))];
        try (var in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(offsets.get(batch));
            in.readFully(body);
        }
        return body;
    }
}
