package io.lynse.engine.filter.evaluation;

import io.lynse.compute.ComputePool;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;

/**
 * Evaluates a filter on a thread with a large stack. RE2/J recurses once per instruction of a
 * pattern, which can overflow the default stack of a thread that applies or replays the log.
 */
public final class DeepStack {

    /** Smaller patterns need less than a quarter of the default stack. */
    public static final int PATTERN_STEPS_MIN = 1_500;

    /** Each caller waits for its result, so there is at most one busy thread per apply thread. */
    private static final Executor THREADS =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform()
                            .daemon()
                            .stackSize(ComputePool.STACK_BYTES)
                            .name("lynse-pattern-", 0)
                            .factory());

    private DeepStack() {}

    public static boolean test(BooleanSupplier evaluation) {
        return CompletableFuture.supplyAsync(evaluation::getAsBoolean, THREADS).join();
    }
}
