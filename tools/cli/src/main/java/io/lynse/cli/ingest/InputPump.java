package io.lynse.cli.ingest;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * An input as UTF-8. A separate thread reads the source, so that the calling thread can flush
 * pending batches while a slow pipe sends nothing.
 */
final class InputPump extends InputStream {

    private static final int SAMPLE_BYTES = 256 << 10;
    private static final Duration SAMPLE_DELAY = Duration.ofMillis(500);
    private static final int QUEUED_CHUNKS_MAX = 32;

    /** An empty array marks the end of the input, or its failure. */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    private record Chunk(byte[] bytes, @Nullable IOException failure) {}

    private final BlockingQueue<Chunk> queue = new ArrayBlockingQueue<>(QUEUED_CHUNKS_MAX);
    private final Batches batches;
    private final Utf8Fallback fallback;
    private final Thread reader;
    private ByteBuffer unread = ByteBuffer.allocate(0);
    private @Nullable Chunk last;

    /**
     * Starts to read the source, and closes the source at its end.
     *
     * @param encoding replaces the detected encoding
     * @param warnings receives a message if the text is not valid in its encoding
     */
    InputPump(
            InputStream source,
            @Nullable Charset encoding,
            Batches batches,
            Consumer<String> warnings) {
        this.batches = batches;
        fallback = new Utf8Fallback(encoding == null, warnings);
        reader =
                Thread.ofPlatform()
                        .name("lynse-read")
                        .daemon()
                        .start(() -> pump(source, encoding, queue));
    }

    /**
     * Returns the start of the input without consuming it. The sample of a slow pipe is what has
     * arrived shortly after the first bytes. Call this method before any other.
     */
    byte[] sample() throws IOException {
        var sample = new ByteArrayOutputStream();
        byte[] chunk = poll(Long.MAX_VALUE);
        long deadlineNanos = System.nanoTime() + SAMPLE_DELAY.toNanos();
        while (chunk != null) {
            sample.writeBytes(chunk);
            if (last != null || sample.size() >= SAMPLE_BYTES) break;
            chunk = poll(deadlineNanos - System.nanoTime());
        }
        unread = ByteBuffer.wrap(sample.toByteArray());
        return sample.toByteArray();
    }

    /** Returns whether the sample is the whole input. */
    boolean hasEnded() {
        return last != null;
    }

    /** Returns the bytes that are available, waiting for at least one. Empty means end of input. */
    byte[] nextChunk() throws IOException {
        awaitBytes();
        byte[] chunk = new byte[unread.remaining()];
        unread.get(chunk);
        return chunk;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        awaitBytes();
        if (!unread.hasRemaining()) return -1;
        int count = Math.min(length, unread.remaining());
        unread.get(target, offset, count);
        return count;
    }

    @Override
    public int read() throws IOException {
        awaitBytes();
        return unread.hasRemaining() ? unread.get() & 0xFF : -1;
    }

    @Override
    public void close() {
        reader.interrupt();
    }

    private void awaitBytes() throws IOException {
        while (!unread.hasRemaining()) {
            if (last != null) {
                if (last.failure() != null) throw last.failure();
                return;
            }
            byte[] chunk = poll(0);
            while (chunk == null) chunk = poll(batches.flushDue(System.nanoTime()));
            unread = ByteBuffer.wrap(chunk);
        }
    }

    private byte @Nullable [] poll(long timeoutNanos) throws InterruptedIOException {
        try {
            Chunk chunk = queue.poll(timeoutNanos, TimeUnit.NANOSECONDS);
            if (chunk == null) return null;
            if (chunk.bytes().length == 0) last = chunk;
            return fallback.convert(chunk.bytes(), last != null);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private static void pump(
            InputStream source, @Nullable Charset encoding, BlockingQueue<Chunk> queue) {
        try {
            try (source;
                    DecodedInput input = DecodedInput.open(source, encoding)) {
                byte[] chunk;
                do {
                    chunk = input.read();
                    queue.put(new Chunk(chunk, null));
                } while (chunk.length > 0);
            } catch (IOException failure) {
                queue.put(new Chunk(new byte[0], failure));
            }
        } catch (InterruptedException abandoned) {
            // The caller has stopped, and needs no more input.
        }
    }
}
