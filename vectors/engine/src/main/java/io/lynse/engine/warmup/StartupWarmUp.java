package io.lynse.engine.warmup;

import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Warms up the exact search kernels at the first idle moment after a start, because a replica may
 * receive no search until it is promoted. That warm-up does not stop for real work, so on a busy
 * machine it would delay the start and the first log events.
 *
 * <p>Nothing begins after the deadline. A node that was busy until then has compiled the code that
 * its work needs, and a later warm-up would only use the CPU of an idle node.
 */
public final class StartupWarmUp implements AutoCloseable {

    /** The time after a start in which the warm-up can begin. */
    public static final Duration WINDOW = Duration.ofMinutes(1);

    private static final long POLL_MILLIS = 1_000;

    private final Deadline deadline;
    private final IdleCpuDetector cpu;
    private final Runnable kernelWarmUp;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Thread thread =
            Thread.ofPlatform().daemon().name("lynse-warm-up").unstarted(this::run);

    /**
     * Creates a warm-up that is not started yet.
     *
     * @param kernelWarmUp starts the warm-up of the kernels, and must not block
     */
    public StartupWarmUp(Deadline deadline, IdleCpuDetector cpu, Runnable kernelWarmUp) {
        this.deadline = deadline;
        this.cpu = cpu;
        this.kernelWarmUp = kernelWarmUp;
    }

    public void start() {
        thread.start();
    }

    public boolean isRunning() {
        return thread.isAlive();
    }

    /** Cancels the wait for an idle moment. Does not block. */
    public void cancel() {
        stop.countDown();
    }

    /** Cancels the wait for an idle moment, and waits for the thread. */
    @Override
    public void close() {
        cancel();
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException deferred) {
                interrupted = true;
            }
        }
        if (interrupted) Thread.currentThread().interrupt();
    }

    private void run() {
        try {
            while (!deadline.passed() && !stop.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                if (cpu.isIdle()) {
                    kernelWarmUp.run();
                    return;
                }
            }
        } catch (InterruptedException interrupted) {
            // An interrupt has the same effect as a close.
        }
    }
}
