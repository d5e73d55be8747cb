package io.lynse.files;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Runs the requests or the fsyncs of one transfer concurrently, to hide their latency. */
public final class ParallelTransfers {
    private static final int THREADS = 8;

    private ParallelTransfers() {}

    /**
     * Transfers every item, and returns when no transfer is running. After a failure, no further
     * transfer starts, and the first failure is thrown. No thread is interrupted.
     */
    public static <T> void forEach(List<T> items, Consumer<T> transfer) {
        var next = new AtomicInteger();
        var failure = new AtomicReference<@Nullable Throwable>();
        Runnable worker =
                () -> {
                    try {
                        for (int i = next.getAndIncrement();
                                i < items.size() && failure.get() == null;
                                i = next.getAndIncrement()) transfer.accept(items.get(i));
                    } catch (RuntimeException | Error failed) {
                        failure.compareAndSet(null, failed);
                    }
                };
        // File I/O on virtual threads would block the carriers that serve requests.
        Thread.Builder threads = Thread.ofPlatform().daemon().name("lynse-transfer-", 1);
        var helpers = new ArrayList<CompletableFuture<Void>>();
        try {
            for (int i = 1; i < Math.min(THREADS, items.size()); i++)
                helpers.add(CompletableFuture.runAsync(worker, threads::start));
            worker.run();
        } finally {
            helpers.forEach(CompletableFuture::join);
        }
        if (failure.get() instanceof RuntimeException failed) throw failed;
        if (failure.get() instanceof Error failed) throw failed;
    }
}
