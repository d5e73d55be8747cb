package io.lynse.engine.flush;

/** Receives events from background flushes. Tests use it to pause a flush. */
public interface FlushObserver {

    FlushObserver NONE = new FlushObserver() {};

    /** Called on the flush thread, with no lock held. */
    default void onPhase(FlushPhase phase) {}

    /**
     * Called when a thread starts to wait for a running or queued flush. The collection lock may be
     * held, so this must not block.
     */
    default void onWait() {}
}
