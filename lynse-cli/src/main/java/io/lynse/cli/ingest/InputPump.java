package io.lynse.cli.ingest;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Feeds an input to a {@link LineBatcher}. A separate thread reads the input, so that pending lines
 * can be flushed while a read of a slow pipe blocks.
 */
final class InputPump {

    private static final Duration FLUSH_DELAY = Duration.ofMillis(200);
    private static final int QUEUED_CHUNKS_MAX = 32;

    private sealed interface ReadOutcome {}

    /** An empty array marks the end of the input. */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    private record BytesRead(byte[] bytes) implements ReadOutcome {}

    private record ReadFailed(IOException cause) implements ReadOutcome {}

    private InputPump() {}

    /**
     * Reads the source to its end, and closes it. The batcher runs on the calling thread.
     *
     * @throws IOException if reading fails, after the complete lines before the failure are flushed
     */
    static void run(InputStream source, LineBatcher batcher)
            throws IOException, InterruptedException {
        var queue = new ArrayBlockingQueue<ReadOutcome>(QUEUED_CHUNKS_MAX);
        Thread reader =
                Thread.ofPlatform().name("lynse-read").daemon().start(() -> read(source, queue));
        try {
            long flushNanos = 0;
            while (true) {
                boolean pending = batcher.hasPendingLines();
                ReadOutcome outcome =
                        pending
                                ? queue.poll(flushNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                                : queue.take();
                if (!pending) flushNanos = System.nanoTime() + FLUSH_DELAY.toNanos();
                switch (outcome) {
                    case null -> batcher.flush();
                    case BytesRead(byte[] bytes) when bytes.length > 0 -> batcher.add(bytes);
                    case BytesRead _ -> {
                        batcher.finish();
                        return;
                    }
                    case ReadFailed(IOException cause) -> {
                        batcher.flush();
                        throw cause;
                    }
                }
            }
        } finally {
            reader.interrupt();
        }
    }

    private static void read(InputStream source, BlockingQueue<ReadOutcome> queue) {
        try {
            try (source;
                    DecodedInput input = DecodedInput.open(source)) {
                byte[] chunk;
                do {
                    chunk = input.read();
                    queue.put(new BytesRead(chunk));
                } while (chunk.length > 0);
            } catch (IOException failure) {
                queue.put(new ReadFailed(failure));
            }
        } catch (InterruptedException abandoned) {
            // The caller has stopped, and needs no more input.
        }
    }
}
