package io.lynse.http.logs;

import io.lynse.http.codec.IncompleteRequestException;
import io.lynse.query.source.ScanWait;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Writes a streamed result on another thread, one block at a time. A blocked write cannot be
 * cancelled, but the query's wait for it can, so a client that stops reading does not keep the
 * query's memory. Not thread-safe.
 */
final class BackgroundOutput extends OutputStream {
    private final OutputStream out;
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);

    BackgroundOutput(OutputStream out) {
        this.out = out;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        drain();
        byte[] block = Arrays.copyOfRange(bytes, offset, offset + length);
        pending = CompletableFuture.runAsync(() -> send(block), Thread::startVirtualThread);
    }

    private void send(byte[] block) {
        try {
            out.write(block);
        } catch (IOException disconnected) {
            throw new IncompleteRequestException(disconnected);
        }
    }

    /** Waits until the last block is written. Throws if the current query ends first. */
    void awaitReady() {
        ScanWait.await(pending);
    }

    /** Waits until the last block is written. Call this before the response is used otherwise. */
    void drain() {
        try {
            pending.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }
}
