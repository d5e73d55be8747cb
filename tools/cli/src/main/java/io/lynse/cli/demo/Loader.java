package io.lynse.cli.demo;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Retry;
import io.lynse.cli.client.Target;
import io.lynse.cli.dataset.DatasetDirectory;
import io.lynse.cli.dataset.DatasetReader;
import io.lynse.cli.dataset.MetadataLines;
import io.lynse.cli.dataset.PackageText;
import io.lynse.cli.dataset.RowChunk;
import io.lynse.model.field.FieldWriter;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Loads a dataset over several connections. Each connection reads the next batch of rows, sends it
 * and waits for the acknowledgement, so memory use is one batch per connection.
 */
final class Loader {

    static final int BATCH_ROWS = 1000;
    static final int CONNECTIONS = 4;

    private static final byte[] MAGIC = "LDBF1".getBytes(StandardCharsets.US_ASCII);

    private final LynseClient client;
    private final Target target;

    Loader(LynseClient client, Target target) {
        this.client = client;
        this.target = target;
    }

    /**
     * Loads all rows of a dataset.
     *
     * @param acknowledged called after each batch, from several threads, with the number of rows
     *     acknowledged so far
     * @return rows per second, from the first byte read to the last acknowledgement
     */
    double load(DatasetDirectory dataset, LongConsumer acknowledged)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        var rows = new AtomicLong();
        try (DatasetReader reader = dataset.readRows(BATCH_ROWS);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> connections = new ArrayList<>();
            for (int i = 0; i < CONNECTIONS; i++) {
                connections.add(
                        threads.submit(() -> {
                            for (RowChunk chunk = next(reader);
                                    chunk != null;
                                    chunk = next(reader)) {
                                send(dataset.dim(), chunk);
                                acknowledged.accept(rows.addAndGet(chunk.rows()));
                            }
                            return null;
                        }));
            }
            awaitAll(connections);
        }
        return rows.get() * 1e9 / (System.nanoTime() - start);
    }

    /** Inserts or replaces all rows with all their fields, over one connection. */
    void upsert(DatasetDirectory dataset) throws IOException {
        try (DatasetReader reader = dataset.readRows(BATCH_ROWS);
                MetadataLines metadata = dataset.readMetadata()) {
            for (RowChunk chunk = reader.read(); chunk != null; chunk = reader.read()) {
                var records = new FieldWriter();
                for (int i = 0; i < chunk.rows(); i++) records.present(metadata.readFields());
                upsert(dataset.dim(), chunk, payload(chunk.rows(), records));
            }
        }
    }

    private void upsert(int dim, RowChunk chunk, ByteBuffer fields) {
        String path =
                String.format(
                        Locale.ROOT,
                        "/upsert_binary?%s&n_vectors=%d&vector_encoding=float16"
                                + "&ids_encoding=range&ids_start=%d&return_ids=false",
                        LynseClient.query(target, dim),
                        chunk.rows(),
                        chunk.firstId());
        byte[] body =
                ByteBuffer.allocate(chunk.vectors().length + fields.remaining())
                        .put(chunk.vectors())
                        .put(fields)
                        .array();
        Retry.get(
                failure -> failure.isRetryableIfIdempotent() || failure.isBadGateway(),
                () -> client.postBytes(path, body));
    }

    private static @Nullable RowChunk next(DatasetReader reader) throws IOException {
        synchronized (reader) {
            return reader.read();
        }
    }

    // A batch that was rejected with a temporary error was not written, so a retry is safe.
    private void send(int dim, RowChunk chunk) {
        ByteBuffer payload = encodeFields(chunk.texts());
        Retry.get(
                HttpStatusException::isTemporary,
                () -> {
                    client.addHalfFloats(
                            target,
                            dim,
                            chunk.firstId(),
                            chunk.rows(),
                            chunk.vectors(),
                            payload.duplicate());
                    return true;
                });
    }

    /** Encodes the name, section and description of each row as an LDBF1 payload. */
    static ByteBuffer encodeFields(List<PackageText> texts) {
        var records = new FieldWriter();
        for (PackageText text : texts) {
            records.beginPresent();
            int object = records.begin();
            records.name("name");
            records.string(text.name());
            records.name("section");
            records.string(text.section());
            records.name("description");
            records.string(text.description());
            records.end(object, 3);
        }
        return payload(texts.size(), records);
    }

    private static ByteBuffer payload(int rows, FieldWriter records) {
        return ByteBuffer.allocate(MAGIC.length + Integer.BYTES + records.size())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(MAGIC)
                .putInt(rows)
                .put(records.toBuffer())
                .flip();
    }

    private static void awaitAll(List<Future<?>> connections)
            throws IOException, InterruptedException {
        try {
            for (Future<?> connection : connections) connection.get();
        } catch (ExecutionException failed) {
            connections.forEach(connection -> connection.cancel(true));
            switch (failed.getCause()) {
                case RuntimeException cause -> throw cause;
                case IOException cause -> throw cause;
                case null, default -> throw new IllegalStateException(failed);
            }
        }
    }
}
