package io.lynse.shard.entry;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.storage.entry.ApplyResult;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Waits for an appended entry to be applied. An appended entry may still take effect after the wait
 * fails, so a failed wait is reported as an unknown outcome.
 */
public final class ApplyWaiter {

    private ApplyWaiter() {}

    /**
     * Submits an entry whose bytes are in request memory, and retains that memory until the engine
     * no longer needs it.
     *
     * @return the future of the submitted entry
     */
    static CompletableFuture<ApplyResult> submitRetaining(
            RequestMemory memory, Supplier<CompletableFuture<ApplyResult>> submit) {
        memory.retain();
        CompletableFuture<ApplyResult> applied;
        try {
            applied = submit.get();
        } catch (RuntimeException | Error rejected) {
            memory.release();
            throw rejected;
        }
        return applied.whenComplete((done, failed) -> memory.release());
    }

    /**
     * Waits for the result of an entry.
     *
     * @throws LynseException the engine's error, or OutcomeUnknown if the deadline passes or the
     *     wait is interrupted
     */
    public static ApplyResult await(CompletableFuture<ApplyResult> applied, Deadline deadline) {
        try {
            return applied.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException timeout) {
            throw new LynseException(
                    new LynseError.OutcomeUnknown(
                            "the write was not confirmed before its deadline; it may still be"
                                    + " applied"),
                    timeout);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new LynseException(
                    new LynseError.OutcomeUnknown(
                            "the node stopped before the write was confirmed"),
                    interrupted);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof LynseException known) throw known;
            throw new LynseException(
                    new LynseError.OutcomeUnknown(
                            "the write was not confirmed: " + failed.getCause()),
                    failed);
        }
    }
}
