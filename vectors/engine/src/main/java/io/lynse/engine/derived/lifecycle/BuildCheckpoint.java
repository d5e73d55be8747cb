package io.lynse.engine.derived.lifecycle;

import io.lynse.compute.CoreScheduler;
import io.lynse.compute.CoreTicket;

import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * Stops a build when it is cancelled, and runs it on a core from the builds' share. Not
 * thread-safe.
 */
public final class BuildCheckpoint implements Runnable, AutoCloseable {

    private final CoreScheduler scheduler = CoreScheduler.ofThisProcess();
    private final CoreTicket ticket = scheduler.newBuildThread();
    private final BooleanSupplier isCancelled;

    public BuildCheckpoint(BooleanSupplier isCancelled) {
        this.isCancelled = isCancelled;
    }

    public static void cancelIf(boolean cancelled) {
        if (cancelled) throw new CancellationException("the work on an index file was cancelled");
    }

    @Override
    public void run() {
        checkCancelled();
        if (!scheduler.renew(ticket)) scheduler.acquire(ticket, this::checkCancelled);
    }

    private void checkCancelled() {
        cancelIf(isCancelled.getAsBoolean());
    }

    @Override
    public void close() {
        scheduler.release(ticket);
    }
}
