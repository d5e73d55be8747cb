package io.lynse.objectstore.store;

import io.lynse.memory.MemoryPlan;
import io.lynse.objectstore.store.ObjectStore.ObjectContent;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Buffers the uploads of a store within one memory budget, which also limits the parts in flight.
 * Only the caller's thread reads a source, in order, so a source need not be thread-safe.
 */
final class UploadBuffers {

    static final int PARTS_IN_FLIGHT_MAX =
            MemoryPlan.ofThisProcess().concurrency().uploadPartsMax();

    private static final int BUFFERED_MIB_MAX =
            PARTS_IN_FLIGHT_MAX * (S3ObjectStore.PART_BYTES >> 20);

    private final Semaphore freeMib = new Semaphore(BUFFERED_MIB_MAX, true);
    private final ThreadFactory threads =
            Thread.ofPlatform().name("lynse-s3-part-", 1).daemon().factory();

    /** Reads a whole source, and sends it on the caller's thread. */
    <T> T sendWhole(String location, ObjectContent content, long bytes, Function<byte[], T> send) {
        int mib = reserve(location, bytes);
        try {
            return send.apply(read(location, content, 0, bytes));
        } finally {
            freeMib.release(mib);
        }
    }

    /**
     * Sends the parts of a source in parallel. No part starts after a failure, and no part is in
     * flight when the method ends.
     *
     * @param send receives the number of a part, from 1, and its bytes
     * @return the results in the order of the parts
     */
    <T> List<T> sendParts(
            String location,
            ObjectContent content,
            long bytes,
            long partBytes,
            BiFunction<Integer, byte[], T> send) {
        var results = new ArrayList<Future<T>>();
        var failed = new AtomicBoolean();
        try (ExecutorService senders = Executors.newThreadPerTaskExecutor(threads)) {
            for (long offset = 0; offset < bytes; offset += partBytes) {
                int number = results.size() + 1;
                long length = Math.min(partBytes, bytes - offset);
                int mib = reserve(location, length);
                try {
                    if (failed.get()) break;
                    byte[] part = read(location, content, offset, length);
                    results.add(
                            senders.submit(
                                    () -> sendPart(() -> send.apply(number, part), mib, failed)));
                } finally {
                    boolean submitted = results.size() == number;
                    if (!submitted) freeMib.release(mib);
                }
            }
        }
        return results.stream().map(UploadBuffers::resultOf).toList();
    }

    private <T> T sendPart(Supplier<T> send, int mib, AtomicBoolean failed) {
        try {
            return send.get();
        } catch (RuntimeException failure) {
            failed.set(true);
            throw failure;
        } finally {
            freeMib.release(mib);
        }
    }

    private static <T> T resultOf(Future<T> finished) {
        if (finished.state() == Future.State.SUCCESS) return finished.resultNow();
        if (finished.exceptionNow() instanceof Error error) throw error;
        throw (RuntimeException) finished.exceptionNow();
    }

    /** Waits while other uploads use the budget, and returns the reserved MiB. */
    private int reserve(String location, long bytes) {
        int mib = (int) Math.min(bytes >> 20, BUFFERED_MIB_MAX);
        try {
            // A fair semaphore would queue even a request for no permits.
            if (mib > 0) freeMib.acquire(mib);
            return mib;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new ObjectStoreException(
                    StoreFailure.UNAVAILABLE,
                    "The upload of " + location + " was interrupted.",
                    interrupted);
        }
    }

    private static byte[] read(String location, ObjectContent content, long offset, long bytes) {
        var part = new byte[Math.toIntExact(bytes)];
        try (var source = new ContentReader(location, content, offset)) {
            source.readFully(part, part.length);
        }
        return part;
    }
}
