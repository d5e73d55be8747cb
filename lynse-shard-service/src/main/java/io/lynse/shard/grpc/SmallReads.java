package io.lynse.shard.grpc;

import io.grpc.MethodDescriptor;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.shard.grpc.transport.StaleEpochCounter;
import io.lynse.wire.v1.ReadFence;

import java.util.concurrent.Executor;
import java.util.function.Function;

/** Runs the small reads of one member as {@link LocalCall}s. Thread-safe. */
record SmallReads(OpenCalls calls, StaleEpochCounter staleEpochCounter, InlineReads inline) {

    /**
     * Runs a read, and waits for its result.
     *
     * @param release runs once neither the caller nor the handler uses the read's memory
     */
    <T> T call(
            MethodDescriptor<?, ?> method,
            ReadFence fence,
            Deadline deadline,
            Runnable release,
            Function<Deadline, T> handler) {
        long startNanos = inline.now();
        // Only a client's read allows a lease. A background task can be interrupted, which would
        // close the engine's files.
        int slot = fence.getAllowLease() ? inline.tryBegin(startNanos) : InlineReads.NO_SLOT;
        Executor executor =
                slot == InlineReads.NO_SLOT ? Thread::startVirtualThread : Runnable::run;
        boolean succeeded = false;
        try {
            T result = new LocalCall<T>(calls, deadline, release).run(executor, handler, _ -> {});
            succeeded = true;
            return result;
        } catch (LynseException failed) {
            staleEpochCounter.record(method.getFullMethodName(), failed.error());
            throw failed;
        } finally {
            inline.end(slot, startNanos, succeeded);
        }
    }
}
